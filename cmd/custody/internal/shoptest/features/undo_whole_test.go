package features

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// asOneStep carries out a batch as the page does, and returns the action that the page could offer to undo.
func (b *bench) asOneStep(plan func() (*planning.Batch, error)) *book.Action {
	ctx, action := planning.NewAction(b.t.Context())
	Must(b.Outbox.Execute(ctx, outbox.Operation{Plan: plan, Decide: outbox.AcceptAll}))
	return action
}

// calculatedGold gets heavier when a fix makes the stones of its piece lighter. The fix then files its answer again.
func calculatedGold(weight string) string {
	return "gold 18k form=part mass=" + weight + " basis=calculated"
}

func TestSignedFixIsNotUndoneAsAnAnswer(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	b := newBench(t)
	ring := b.buy("R", Castings, "form=piece mass=5g", calculatedGold("4g"), diamond+"mass=5ct origin=CA")
	b.answersOfGold()
	answer := Must(b.Undo.Recent(1))[0].ID

	action := b.asOneStep(func() (*planning.Batch, error) {
		return b.Registry.PlanFix(t.Context(), b.item("R"), set("2.weight=4 ct"))
	})
	WantEqual(t, "filings, with the copy", len(Must(b.Book.FiledAnswers())), 2)
	WantEqual(t, "the fix can be undone", b.Undo.Has(action.ID), false)
	latest := Must(b.Undo.Recent(1))[0]
	WantEqual(t, "the latest action is the fix, and final", latest.ID == action.ID && latest.Final != "", true)
	WantEqual(t, "answers", len(Must(b.Undo.Answers())), 1)

	// Undoing the answer itself still withdraws its copy.
	b.undo(answer)
	WantEqual(t, "origin", originsOf(b.summaryOf(ring.Item)), "[CA unknown]")
}

func TestUndoIsOfferedOnlyForAWholeStep(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	b := newBench(t)
	ctx := t.Context()
	isOffered := func(p *planning.Plan, err error) bool {
		return b.Undo.Reverses(b.asOneStep(func() (*planning.Batch, error) { return planning.One(p, err) }))
	}
	ring := b.enter("R", "form=piece", shank)
	WantEqual(t, "bench work", isOffered(b.Workshop.PlanAddition(ctx, ring, b.pick("MEL=3"))), true)
	WantEqual(t, "sale", isOffered(b.Retail.PlanSale(ctx, b.item("R"), Order)), true)
	WantEqual(t, "assembly from lots", isOffered(b.run(1, "P", "G=4g", "MEL=21")), true)

	// Undoing would take the new piece apart, but not send its parts out again.
	mounting := b.enter("M", "form=piece", shank)
	stone := b.enter("S", diamond+"mass=1ct")
	setter := retail.Sale{Customer: "Example Setters", Country: "US"}
	b.do(b.Retail.PlanOutwork(ctx, mounting, []ledger.ItemID{stone.Item}, setter))
	asOnePiece := retail.TakingIn{With: []ledger.ItemID{stone.Item}}
	WantEqual(t, "return as one piece", isOffered(b.Returns.PlanTakeBack(ctx, b.item("M"), asOnePiece)), false)
	WantEqual(t, "what the list offers", Must(b.Undo.Recent(1))[0].Kind, book.AssemblyAction)
}
