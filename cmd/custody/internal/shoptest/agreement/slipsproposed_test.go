package agreement

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/proposals"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// soldToMember has the partner buy the goods and sell them back, so that the seller is not their first recorder.
// A first recorder's declaration would outlast the undo.
var soldToMember = situation{name: "sold to a member", isProposed: true, isAtHand: true, story: []string{
	"shipment send {%}=900EUR --to {partner} --number I-% --yes", "as partner", "shipment accept I-% --yes",
	"shipment send {%}=950EUR --to {owner} --number J-% --yes", "as owner", "shipment accept J-% --yes",
}}

// propose has the seller make the fix, and returns the buyer's command that adopts it.
func (c *cell) propose() string {
	c.step("as partner")
	c.step(c.fixCommand())
	c.step("as owner")
	return "proposals --yes --adopt " + c.proposalID(proposals.Open)
}

// withdraw has the seller take back a proposal whose adoption was undone, which ends the buyer's warning.
func (c *cell) withdraw(t *testing.T) {
	c.proposalID(proposals.Declined)
	if declared := c.step("declare " + c.shown() + " --out {out}"); !strings.Contains(declared, string(summary.AnswerUnrecorded)) {
		t.Error("after the undo, the declaration lacks the seller's proposal")
	}
	c.step("as partner")
	c.step("proposals --yes --withdraw " + c.proposalID(proposals.Delivered))
	c.step("as owner")
	c.step("inbox")
}

// proposalID returns the id of the proposal on the cell's goods, which must be in a state.
func (c *cell) proposalID(state proposals.State) string {
	type list struct {
		Proposals []struct {
			ID     string
			State  proposals.State
			Values []proposals.ProposedValue
		}
	}
	listed := c.json("proposals")
	for _, p := range decode[list](listed).Proposals {
		if p.State == state && p.Values[0].Item == c.shown() {
			return p.ID
		}
	}
	panic(fmt.Sprintf("no proposal is %s: %s", state, listed))
}
