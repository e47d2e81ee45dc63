package undo

import (
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const looksReturned = "Its history shows a sale and a return, so it looks pre-owned."

// namedLinesMax is how many lines of an invoice a caveat names.
const namedLinesMax = 5

func isRelease(step book.Step) bool { return step.Verb == book.Sold || step.Verb == book.Released }

// voidSale reverses a sale, or a memo or return to a non-member.
func (r *planner) voidSale(ctx context.Context, l *Line, p *planning.Plan) error {
	sale, voided, err := r.book.Sale(l.Event)
	if err != nil {
		return err
	}
	sale.Event = l.Event // its row may not have arrived from another computer yet
	text := words.Join(": ", "void the sale", retail.DescribeSale(r.core.Signs(), sale))
	what := "sale"
	trace := looksReturned
	if l.Was == book.Released {
		what = "sending"
		text = "void the sending"
		trace = "Its history shows that it left and came back."
	}
	history := p.Record().History
	at := slices.IndexFunc(history, func(e client.Entry) bool { return e.Event.ID == l.Event })
	if at < 0 {
		return fault.New(NoReversal, "", "the ledger does not show this sale; if it was lost and recorded again, void it from your sales")
	}
	for _, e := range history[at+1:] {
		switch e.Event.Body.(type) {
		case *custodyv1.Repair:
			return fault.New(UsedSince, "", "the customer has brought it in for repair, so it did leave; buy it back instead")
		case *custodyv1.Release:
			return fault.New(UsedSince, "", "it was sold from this memo, so it did leave; once it is yours, buy it back")
		case *custodyv1.Reenter:
			if !voided {
				l.will(text, nil)
				l.notes = sale.VoidNotes()
				l.Caveat = "It was taken back already, so only your book changes. " + trace
			}
			return nil
		}
	}
	isShare := func(e client.Entry) bool {
		_, ok := e.Event.Body.(*custodyv1.Share)
		return ok
	}
	if p.Goods.Raw().View.NeverLeftUntilMs == 0 || slices.ContainsFunc(history, isShare) { // a return would give the business the partners' shares
		return fault.New(NoReversal, "", "it had left the shop before the sale, or had co-owners; once it is yours, buy it back")
	}
	err = r.returns.CheckNeverLeft(p.Goods.Raw().View)
	if err != nil {
		l.Caveat = "The ledger records a return. " + trace + " " + telling.Capital(err.Error()) + "."
	}
	p.SetBody(&custodyv1.Reenter{Item: p.Ref(), Identity: custodyv1.Identity_IDENTITY_STATED, NeverLeft: err == nil})
	p.Say("Void the "+what+" of", "Voided the "+what+" of")
	p.Change().Notes = sale.VoidNotes()
	l.will(text, p)
	if err := r.numberReturned(l, p); err != nil {
		return err
	}
	if err := r.mentionOtherLines(l, p.Goods.Outgoing); err != nil {
		return err
	}
	return r.mentionOtherParts(l, sale)
}

// hasStep reports whether the action that is undone includes an event.
func (r *planner) hasStep(event ledger.EventID) bool {
	return slices.ContainsFunc(r.steps, func(step book.Step) bool { return step.Event == event })
}

// mentionOtherLines says, once for a sale, which lines of its invoice to a non-member stay sold.
func (r *planner) mentionOtherLines(l *Line, own *book.Outgoing) error {
	if own == nil || r.action.Kind != book.SaleAction || l.Event != r.steps[0].Event {
		return nil
	}
	lines, err := r.book.OutgoingLines(own.Shipment)
	if err != nil {
		return err
	}
	var staying []string
	for _, line := range lines {
		if line.End == "" && !r.hasStep(line.Event) {
			staying = append(staying, r.label(book.Step{Item: line.Item}))
		}
	}
	if staying != nil {
		l.Caveat = words.Join(" ", l.Caveat, "Other lines of the same invoice stay sold: "+words.Some(staying, namedLinesMax, "and")+".")
	}
	return nil
}

// mentionOtherParts names the parts of a sale that stay sold, because the action that is undone lacks them.
func (r *planner) mentionOtherParts(l *Line, sale book.Trade) error {
	parts, err := r.trades.OtherParts(sale)
	if err != nil {
		return err
	}
	var staying []string
	for _, part := range parts {
		if !r.hasStep(part.Event) {
			staying = append(staying, r.label(book.Step{Item: part.Item}))
		}
	}
	if staying == nil {
		return nil
	}
	l.Caveat = words.Join(" ", l.Caveat, "The rest of the same sale stays sold: "+telling.List(staying, "and")+".")
	if len(sale.Payments) > 0 {
		l.Caveat += " This part's share of the payments leaves your book and your cash totals. " +
			"Refund that share, or note it again for the rest of the sale."
	}
	return nil
}

// numberReturned says under which stock number goods come back, unless that is the one that they were sold under.
func (r *planner) numberReturned(l *Line, p *planning.Plan) error {
	if v := p.Goods.Raw().View; v.Output != nil && v.RegisteredIndex+1 == l.step.Entry && len(v.Matter.GetChildren()) == 0 {
		l.Caveat = words.Join(" ", l.Caveat, "It returns to stock under this number, beside the rest of its lot.")
	}
	err := r.core.CheckLabel(l.Item, business.Label{Stock: p.Goods.Stock})
	if fault.CodeOf(err) != fault.Invalid {
		return err
	}
	p.Change().Label.Stock = p.Goods.Stock + "-" + r.core.ShortID(l.Item)
	l.Caveat = words.Join(" ", l.Caveat, "Other goods have its number, so it becomes "+p.Change().Label.Stock+".")
	return nil
}

// forgetReturn handles a refund of an order file. It goes with its sale, if the same file recorded that.
func (r *planner) forgetReturn(l *Line) error {
	if !slices.ContainsFunc(r.action.steps, func(s book.Step) bool {
		return s.Verb == book.Sold && s.Item == l.Item && s.Entry < l.step.Entry
	}) {
		return fault.New(NoReversal, "", "the ledger keeps its return; if the customer still has it, sell it to them again without a payment")
	}
	l.will("take the refund out of your book", nil)
	return nil
}

func (r *planner) removePayment(l *Line) error {
	sale, _, err := r.book.Sale(l.Event)
	for _, p := range sale.Payments {
		if p.ID == l.step.Payment {
			l.will(fmt.Sprintf("remove the payment of %s (%s)", r.core.Signs().Price(p.Amount), p.Means), nil)
			l.notes = []book.Note{p.RemovalNote()}
		}
	}
	return err
}
