package cosign

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Members says who the nodes are today; *roster.Roster does. It may know more than the
// node's own ledger.
type Members interface {
	State() rules.PolicyState
}

// members gives the state of governance now.
func (s *Cosigner) members() rules.PolicyState {
	if s.config.Members == nil {
		return rules.Founding(s.config.Genesis)
	}
	return s.config.Members.State().At(uint64(s.clock().UnixMilli()))
}

// otherIDs lists the other nodes in force.
func (s *Cosigner) otherIDs() (ids []string) {
	for _, n := range s.others(s.members().InForce) {
		ids = append(ids, n.ID)
	}
	return ids
}

// adopted gives the policy whose nodes sign beside those in force, so that its handover can
// be final under both. Under rules version 1 there is none.
func (s *Cosigner) adopted() (ledger.Policy, bool) {
	state := s.members()
	next, ok := state.Next()
	return next, ok && state.Council != nil
}

// signers gives the keys that this node signs heads with: those in force, and then other ones
// that an adopted policy has for it.
func (s *Cosigner) signers() (all []signer, err error) {
	inForce, err := s.signer()
	if err == nil {
		all = append(all, inForce)
	}
	if next, ok := s.adopted(); ok {
		if keys, err := s.signerUnder(next); err == nil && keys.node.Cosigner != inForce.node.Cosigner {
			return append(all, keys), nil
		}
	}
	return all, err
}

// newcomers lists the other nodes that an adopted policy adds, or gives new keys.
func (s *Cosigner) newcomers(inForce ledger.Policy) []ledger.PolicyNode {
	next, ok := s.adopted()
	return slices.DeleteFunc(s.others(next), func(n ledger.PolicyNode) bool {
		old, _ := inForce.Node(n.ID)
		return !ok || old.Cosigner == n.Cosigner
	})
}
