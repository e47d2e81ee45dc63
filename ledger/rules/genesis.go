package rules

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Genesis returns the state that a validated genesis founds: its associations, their
// governance and recovery keys, the keys of their nodes and the first policy.
func Genesis(g *ledger.Genesis) Changes {
	var changes Changes
	parties := map[string]ledger.PartyID{}
	for _, a := range g.Associations {
		party := Party{ID: a.AssociationID(), Association: true, Name: a.Name, Country: a.Country}
		for _, key := range foundingKeys(a) {
			party.Keys = append(party.Keys, key.Public.ID())
			changes.Keys = append(changes.Keys, key)
		}
		changes.Parties = append(changes.Parties, party)
		parties[a.Name] = party.ID
	}
	state := Founding(g)
	for _, n := range state.InForce.Nodes {
		for _, key := range n.Keys() {
			changes.Keys = append(changes.Keys, nodeKey(key, parties[n.Association], 0))
		}
	}
	changes.Policy = &state
	return changes
}

// Founding returns the state of governance after entry 0. In a genesis of later rules than
// version 1, that entry counts as the activation, and names no release.
func Founding(g *ledger.Genesis) PolicyState {
	state := PolicyState{InForce: g.Policy()}
	if g.RulesVersion > ledger.RulesVersion1 {
		state.Council = &Council{Rules: Release{Version: g.RulesVersion}, Cluster: 1}
	}
	if g.Format == ledger.GenesisFormat3 {
		state.Council.ConfidentialFrom = 1
	}
	return state
}

func foundingKeys(a ledger.Association) (keys []Key) {
	id := a.AssociationID()
	for _, text := range a.GovernanceKeys {
		keys = append(keys, governanceKey(foundingKey(text), id, 0))
	}
	if a.RecoveryKey != "" {
		keys = append(keys, associationRecoveryKey(foundingKey(a.RecoveryKey), id, 0))
	}
	return keys
}

func foundingKey(text string) sign.PublicKey {
	key, err := ledger.ParseKeyText(text)
	if err != nil {
		panic("rules: the genesis was not validated")
	}
	return key
}
