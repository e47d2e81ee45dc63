package report

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// changesOf compares the members and rules before and after an entry that wrote the policy.
// A proposal or a vote changes nothing until its handover.
func changesOf(genesis *ledger.Genesis, before rules.PolicyState, e *rules.Sequenced, wrote rules.Changes) (changes []Change) {
	add := func(c Change) {
		c.At, c.Entry = ledgerTime(e.Entry.RecordedAt), e.Entry.Index
		changes = append(changes, c)
	}
	after := *wrote.Policy
	old, next := genesis.Members(before.InForce), genesis.Members(after.InForce)
	if e.Entry.Kind == ledger.KindRecovery {
		add(Change{Kind: Recovery, LostEntries: bundle.RecoveryOf(e.Entry).Lost})
	}

	// Associations. The activation of rules version 2 gives each of them a recovery key, which is part of those rules.
	for _, member := range next.Associations {
		wasWritten := slices.ContainsFunc(wrote.Parties, func(p rules.Party) bool { return p.ID == member.ID })
		switch {
		case !slices.Contains(old.Associations, member):
			add(Change{Kind: AssociationJoined, Association: member.Name})
		case wasWritten && e.Entry.Kind != ledger.KindActivation:
			add(Change{Kind: AssociationKeys, Association: member.Name})
		}
	}
	for _, member := range old.Associations {
		if !slices.Contains(next.Associations, member) {
			add(Change{Kind: AssociationLeft, Association: member.Name})
		}
	}

	// Nodes.
	for _, node := range old.Nodes {
		if _, stays := next.Node(node.ID); !stays {
			add(Change{Kind: NodeRemoved, Association: node.Association})
		}
	}
	for _, node := range next.Nodes {
		was, existed := old.Node(node.ID)
		if !existed {
			add(Change{Kind: NodeAdded, Association: node.Association})
			continue
		}
		if !slices.Equal(was.Keys(), node.Keys()) {
			add(Change{Kind: NodeKeys, Association: node.Association})
		}
		if was.Endpoint != node.Endpoint {
			add(Change{Kind: NodeMoved, Association: node.Association})
		}
	}

	// Rules.
	if old.Quorum != next.Quorum {
		add(Change{Kind: Quorum, Number: next.Quorum})
	}
	if before.RulesVersion() != after.RulesVersion() {
		add(Change{Kind: RulesVersion, Number: after.RulesVersion()})
	}
	if before.ConfidentialFrom() != after.ConfidentialFrom() {
		add(Change{Kind: Confidential})
	}
	return changes
}
