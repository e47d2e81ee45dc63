package format

import (
	"fmt"

	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// members words the events that rules version 2 added.
func (word wording) members(body any) string {
	switch b := body.(type) {
	case *custodyv1.MembersPropose:
		return "proposed to " + clauses(
			clause{b.AddAssociation != nil, "admit the association " + b.AddAssociation.GetName()},
			clause{b.RemoveAssociation != "", "remove the association " + b.RemoveAssociation},
			clause{b.AddNode != nil, "add the node " + b.AddNode.GetId()},
			clause{b.RemoveNode != "", "remove the node " + b.RemoveNode},
			clause{b.Quorum > 0, fmt.Sprint("set the quorum to ", b.Quorum)},
			clause{b.Rules != nil, fmt.Sprint("move to rules version ", b.Rules.GetVersion())},
			clause{b.Confidential, "make trade confidential"},
			clause{len(b.RecoveryKey) > 0, "replace its own recovery key"})
	case *custodyv1.ProposalWithdraw:
		return fmt.Sprintf("withdrew its support for the proposal %x", b.Proposal)
	case *custodyv1.NodeEndpoint:
		return "changed the addresses or the TLS key of its node, which answers at " + b.ClientAddress
	case *custodyv1.GovernanceKeys:
		return clauses(
			clause{len(b.Add) > 0, "added a governance key"},
			clause{len(b.Revoke) > 0, fmt.Sprintf("revoked %d of its governance keys", len(b.Revoke))},
			clause{len(b.RecoveryKey) > 0, "replaced its recovery key"})
	case *custodyv1.Vote:
		return fmt.Sprintf("voted for the motion %x", b.Motion)
	case *custodyv1.PartyRecover:
		keys := "all keys of " + word.party(b.Party)
		if s := b.Succession; s != nil {
			keys += " for its successor " + word.party(s.Successor) + " (" + word.choice(s.Ground) + ")"
		}
		if b.Complete {
			return "replaced " + keys
		}
		return "gave notice that it will replace " + keys + ", unless somebody objects"
	case *custodyv1.PartyObject:
		return "objected to replacing the keys of " + word.party(b.Party)
	}
	return fmt.Sprintf("did something this program has no words for (%T)", body)
}

type clause struct {
	applies bool
	text    string
}

func clauses(all ...clause) string { return telling.List(applying(all...), "and") }

func applying(all ...clause) (texts []string) {
	for _, c := range all {
		if c.applies {
			texts = append(texts, c.text)
		}
	}
	return texts
}

// OtherLedger is the advice on a party that the ledger does not know.
const OtherLedger = "Ask whether that business uses another ledger. If so, sell to it as a non-member, and give it a declaration to import."
