package client

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Association is an association that takes part in the ledger, or that has left it.
type Association struct {
	ledger.Member
	Left uint64           // ledger time; 0 for a member
	Keys []sign.PublicKey // its live governance keys, oldest first
}

// Association finds an association by its name, or by the text of its party id. If a present and a former
// association have the same name, it returns the present one.
func (m Members) Association(text string) (Association, bool) {
	for _, a := range m.Associations {
		if a.Name == text || strings.EqualFold(a.ID.String(), text) {
			return a, true
		}
	}
	return Association{}, false
}

// Name returns the name of an association. For any other party, it returns the id as text.
func (m Members) Name(party ledger.PartyID) string {
	a, _ := m.Association(party.String())
	return cmp.Or(a.Name, party.String())
}

// Succeeds reports whether m is newer than earlier, and continues the same history.
func (m Members) Succeeds(earlier Members) bool {
	return m.Proof != nil && m.Revision().After(earlier.Revision()) && m.continues(&earlier)
}

// ReadMembers verifies a saved [Members.Proof] against the genesis file, without a network. If proof is nil, it
// returns the founding members.
func ReadMembers(genesis, proof []byte) (Members, error) {
	c, err := New(Config{Genesis: genesis, Members: proof})
	if err != nil {
		return Members{}, err
	}
	return c.Members(), c.Close()
}

// FindMembers is like [Client.AskMembers], for a caller that has no client. It starts from proof, which may be nil.
// It asks the given addresses or, if there are none, all known nodes.
func FindMembers(ctx context.Context, genesis, proof []byte, addresses ...string) (Members, error) {
	c, err := New(Config{Genesis: genesis, Members: proof, Addresses: addresses})
	if err != nil {
		return Members{}, err
	}
	defer c.Close()
	return c.AskMembers(ctx)
}

func foundersOf(genesis *ledger.Genesis) (founders []Association) {
	for _, founder := range genesis.Associations {
		a := Association{Member: ledger.Member{Name: founder.Name, ID: founder.AssociationID()}}
		for _, text := range founder.GovernanceKeys {
			key, _ := ledger.ParseKeyText(text) // the genesis is validated
			a.Keys = append(a.Keys, key)
		}
		founders = append(founders, a)
	}
	return founders
}

// listAssociations joins the records, which have key ids only, with the keys in the proof.
func (m *Members) listAssociations(genesis *ledger.Genesis) {
	keys := map[sign.KeyID]sign.PublicKey{}
	for _, founder := range foundersOf(genesis) {
		for _, key := range founder.Keys {
			keys[key.ID()] = key
		}
	}
	for _, entry := range m.entries {
		if key, err := sign.ParsePublicKey(addedGovernanceKey(entry)); err == nil {
			keys[key.ID()] = key
		}
	}
	for _, p := range m.Parties {
		if !p.Association {
			continue
		}
		a := Association{Member: ledger.Member{Name: p.Name, ID: p.ID}, Left: p.Left}
		for _, id := range p.Keys {
			if key, ok := keys[id]; ok {
				a.Keys = append(a.Keys, key)
			}
		}
		m.Associations = append(m.Associations, a)
	}
	slices.SortFunc(m.Associations, func(a, b Association) int { return cmp.Or(cmp.Compare(a.Left, b.Left), cmp.Compare(a.Name, b.Name)) })
}

func addedGovernanceKey(entry []byte) []byte {
	switch body := bodyIn(entry).(type) {
	case *custodyv1.GovernanceKeys:
		return body.Add
	case *custodyv1.MembersPropose:
		return body.AddAssociation.GetGovernanceKey()
	}
	return nil
}
