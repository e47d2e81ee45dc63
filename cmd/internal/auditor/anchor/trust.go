// Package anchor holds what a reader trusts when it verifies a file without a node: a genesis or a policy file, and the
// changes of members that follow from it.
package anchor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Trust is what somebody verifies with: a policy file or the genesis, and perhaps
// how the policy changed.
type Trust struct {
	policy  *checkpoint.Policy
	genesis []byte             // nil with a policy file that no bundle leads from
	changes *bundle.Report     // of a bundle, or of the members that this computer knows; else nil
	outside *checkpoint.Policy // witnesses that the policy file demands; else nil
	since   uint64             // ledger time at which policy came into force; 0 if not known
	local   Local
}

// Local is what the verifying computer knows by itself.
type Local struct {
	Now func() time.Time
	// Members returns the newest proof of a ledger's members that the computer keeps, or nil.
	Members func(genesis []byte) []byte
}

// FromPolicyFile trusts the policy in a file, and demands the outside witnesses that the file names.
func FromPolicyFile(path string, local Local) (Trust, error) {
	policy, err := ReadPolicy(path)
	if err != nil {
		return Trust{}, err
	}
	_, outside := policy.Split(ledger.QuorumGroup)
	return Trust{policy: policy, outside: outside, local: local}, nil
}

// FromGenesis trusts a genesis, which was decoded from file, and the later members that the computer knows.
func FromGenesis(file []byte, genesis *ledger.Genesis, local Local) Trust {
	return Trust{policy: genesis.Policy().Checkpoint(), genesis: file, changes: local.storedMembers(file), since: genesis.CreatedMs, local: local}
}

// ReadPolicy reads a policy file that names a log.
func ReadPolicy(policyPath string) (*checkpoint.Policy, error) {
	b, err := keyfile.ReadText(policyPath, checkpoint.PolicyBytesMax)
	if err != nil {
		return nil, fmt.Errorf("policy: %w", err)
	}
	policy, err := checkpoint.ParsePolicy(b)
	if err != nil {
		return nil, fmt.Errorf("policy %s: %w", policyPath, err)
	}
	if policy.Origin() == "" {
		return nil, fmt.Errorf("policy %s names no log, and would trust any; ask an association for its policy file", policyPath)
	}
	return policy, nil
}

// Extend also trusts the policies that a verified bundle leads to.
func (t Trust) Extend(given *bundle.Report) (_ Trust, err error) {
	if t.changes == nil || !t.changes.Governance.Revision().After(given.Governance.Revision()) {
		t.changes = given
	}
	t.genesis, err = t.changes.Genesis.Encode()
	return t, err
}

// KnownSize returns the ledger size up to which changes of members are known, or 0.
func (t Trust) KnownSize() uint64 {
	if t.changes == nil {
		return 0
	}
	return t.changes.Checkpoint.Size
}

// Judge gives the policy that finds a note final or not.
func (t Trust) Judge(rawNote []byte) (*checkpoint.Policy, error) {
	note, err := checkpoint.ParseNote(rawNote)
	if err != nil {
		return nil, err
	}
	if err := t.checkOrigin(note.Origin); err != nil {
		return nil, err
	}
	if t.changes == nil {
		return t.policy, nil
	}
	policy, err := t.policyOf(note)
	return policy, cmp.Or(err, bundle.Witnessed(note, t.outside))
}

// Witnesses returns a note's valid signatures by the outside witnesses of the policy file, if the policy that Judge
// gives does not list them. That is so once the changes of members are known.
func (t Trust) Witnesses(rawNote []byte) (cosigned []checkpoint.Cosigned) {
	note, err := checkpoint.ParseNote(rawNote)
	if err != nil || t.changes == nil || t.outside == nil {
		return nil
	}
	for _, w := range t.outside.Witnesses {
		if at, err := w.Key.Verify(note); err == nil && !t.wasNode(w.Key) {
			cosigned = append(cosigned, checkpoint.Cosigned{Witness: w.Name, Key: w.Key, At: at})
		}
	}
	return cosigned
}

// wasNode reports whether a key is that of a node under any known policy.
func (t Trust) wasNode(key checkpoint.Key) bool {
	for _, p := range t.changes.Policies {
		if slices.ContainsFunc(p.Policy.Nodes, func(n ledger.PolicyNode) bool { return p.Policy.CosignerKey(n) == key }) {
			return true
		}
	}
	return false
}

// Bundle gives what bundles are checked against.
func (t Trust) Bundle() (bundle.Trust, error) {
	if t.genesis != nil {
		return bundle.TrustGenesis(t.genesis)
	}
	return bundle.TrustPolicy(t.policy)
}

// EvidenceTrust trusts a genesis and every later policy that a bundle proves.
func EvidenceTrust(genesis []byte, report *bundle.Report) (*evidence.Trust, error) {
	var later []ledger.Policy
	for _, p := range report.Policies[1:] {
		later = append(later, p.Policy)
	}
	trust, err := evidence.FromGenesis(genesis, later...)
	if err != nil {
		return nil, err
	}
	for _, recovery := range report.Recoveries {
		trust.AddRecovery(recovery.Index, recovery.At)
	}
	return trust, nil
}

// Evidence gives what evidence is checked against. A recovery after the newest members that are known may excuse a signer.
func (t Trust) Evidence() (*evidence.Trust, error) {
	trust, err := t.evidenceKeys()
	if err != nil {
		return nil, err
	}
	if t.genesis == nil || t.changes == nil || len(t.changes.Cosigned) == 0 {
		trust.KnowsRecoveriesUntil(0, 0)
		return trust, nil
	}
	// The earliest time counts, so that one cosigner cannot date the members ahead.
	earliest := slices.MinFunc(t.changes.Cosigned, func(a, b bundle.Cosigned) int { return cmp.Compare(a.At, b.At) })
	trust.KnowsRecoveriesUntil(t.KnownSize(), earliest.At)
	return trust, nil
}

func (t Trust) evidenceKeys() (*evidence.Trust, error) {
	if t.genesis == nil {
		return evidence.FromPolicy(t.policy), nil
	}
	if t.changes == nil {
		return evidence.FromGenesis(t.genesis)
	}
	trust, err := EvidenceTrust(t.genesis, t.changes)
	if err == nil {
		trust.SetAssociations(t.changes.Parties, t.changes.Keys)
	}
	return trust, err
}
