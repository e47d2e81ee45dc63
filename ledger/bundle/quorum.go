package bundle

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// quorum judges what nodes sign with their statement keys.
type quorum struct {
	policy ledger.Policy
	file   *checkpoint.Policy // a trusted policy file that the entries do not lead to, or nil
	verify func(key sign.PublicKey, message []byte, signature sign.Signature) error
}

func (v *verifier) quorum() quorum {
	q := quorum{policy: v.policy, verify: v.signatures.Verify}
	if v.byFile {
		q.file, _ = v.trust.policy.Split(ledger.QuorumGroup) // outside witnesses sign only checkpoints
	}
	return q
}

// statementKeys keeps the few keys that sign thousands of summaries.
var statementKeys = sign.NewVerifier(sign.PreparedKeysDefault)

// CheckQuorum verifies the signatures of a payload that travels beside the bundle, as those of a statement in it are
// verified: under the policy in force and the trust that was given to Verify.
func (r *Report) CheckQuorum(payloadType string, payload []byte, signatures []Signature) error {
	return quorum{r.Policy, r.policyFile, statementKeys.Verify}.check("its signatures", payloadType, Statement{Payload: payload, Signatures: signatures})
}

// AllHaveQuorum reports whether CheckQuorum accepts every statement. It verifies their signatures in a batch, which
// is faster for many. If it returns false, CheckQuorum tells which statement fails and why.
func (r *Report) AllHaveQuorum(payloadType string, statements []Statement) bool {
	batch := statementKeys.NewBatch()
	defer batch.Release()
	addToBatch := func(key sign.PublicKey, message []byte, signature sign.Signature) error {
		batch.Add(key, message, signature)
		return nil
	}
	q := quorum{r.Policy, r.policyFile, addToBatch}
	hasWrongSigners := slices.ContainsFunc(statements, func(s Statement) bool {
		return q.check("its signatures", payloadType, s) != nil
	})
	signaturesHold, _ := batch.Verify()
	return signaturesHold && !hasWrongSigners
}

// check demands the signatures of as many associations as the policy asks for, each once, in the order of the policy.
func (q quorum) check(where, payloadType string, s Statement) error {
	signed := sign.PAE(payloadType, s.Payload)
	var cosigners []checkpoint.Key
	for n, signature := range s.Signatures {
		if int(signature.Node) >= len(q.policy.Nodes) {
			return fail(where, "signature %d is of node %d, the policy has %d", n, signature.Node, len(q.policy.Nodes))
		}
		node := q.policy.Nodes[signature.Node]
		if n > 0 && signature.Node <= s.Signatures[n-1].Node {
			return fail(where, "signature %d, of %s, stands twice or out of order", n, node.Association)
		}
		if err := q.verify(node.Statement, signed, signature.Bytes[:]); err != nil {
			return failed(where, err, "the signature of %s does not hold", node.Association)
		}
		cosigners = append(cosigners, q.policy.CosignerKey(node))
	}
	if len(s.Signatures) < int(q.policy.Quorum) {
		return fail(where, "%d associations signed it, the policy asks for %d", len(s.Signatures), q.policy.Quorum)
	}
	if q.file != nil && !q.file.Filled(cosigners) {
		return fail(where, "those who signed it do not fill the quorum of the policy file")
	}
	return nil
}
