package contract

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AdvisorySubjectsMax is the number of lists that one request may ask for.
const AdvisorySubjectsMax = 1000

// SignedAdvisories converts a list as nodes send it to its form in a file. It demands that a quorum of the policy's
// nodes is named, each once, but does not verify their signatures.
func SignedAdvisories(policy ledger.Policy, stated *custodyv1.FinalStatement) (advisory.Signed, error) {
	list, err := advisory.ParseList(stated.GetPayload())
	if err != nil {
		return advisory.Signed{}, err
	}
	signatures, err := QuorumSignatures(policy, stated)
	if err != nil {
		return advisory.Signed{}, err
	}
	return advisory.Signed{List: list, Signatures: signatures}, nil
}

// QuorumSignatures orders the signatures of a quorum by the nodes of a policy. It does not verify them.
func QuorumSignatures(policy ledger.Policy, stated *custodyv1.FinalStatement) (signed []bundle.Signature, err error) {
	for at, node := range policy.Nodes {
		i := slices.IndexFunc(stated.Signatures, func(s *custodyv1.NodeSignature) bool { return s.NodeId == node.ID })
		if i >= 0 && len(stated.Signatures[i].Signature) == len(bundle.Signature{}.Bytes) {
			signed = append(signed, bundle.Signature{Node: uint8(at), Bytes: [64]byte(stated.Signatures[i].Signature)})
		}
	}
	if len(signed) < int(policy.Quorum) {
		return nil, fmt.Errorf("%d associations signed it, the policy asks for %d", len(signed), policy.Quorum)
	}
	return signed, nil
}
