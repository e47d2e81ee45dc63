package undo

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// planner works out what is left of an action, from the ledger and the book as they are now.
type planner struct {
	*Service
	action    *Action
	steps     []book.Step // the action's, then those of addRefiled
	refiled   map[ledger.EventID]bool
	copies    map[ledger.ItemID]*stock.Item // with the concerns of the last sync
	marks     map[string]bool
	heirs     map[ledger.ItemID][]ledger.ItemID
	withdrawn map[ledger.EventID]bool
	others    map[ledger.EventID]string // by filing, a caveat about the supplier's other answers
	final     map[ledger.EventID]error  // see finalSteps
}

// Plan returns what undoing an action would do. It signs nothing.
func (s *Service) Plan(ctx context.Context, id string) (*Reversal, error) {
	if err := s.core.Sync(ctx); err != nil {
		return nil, err
	}
	a, err := s.find(id)
	if err != nil {
		return nil, err
	}
	return s.plan(ctx, a)
}

func (s *Service) plan(ctx context.Context, a *Action) (*Reversal, error) {
	r := &planner{Service: s, action: a, steps: slices.Clip(a.steps)}
	if err := r.addRefiled(); err != nil {
		return nil, err
	}
	changed, err := s.book.ChangedSince(r.steps)
	if err != nil {
		return nil, err
	}
	if err := r.loadBook(ctx); err != nil {
		return nil, err
	}
	lines := make([]*Line, len(r.steps))
	err = meter.Each(ctx, "Checking what can be undone", len(lines), func(ctx context.Context, i int) error {
		step := r.steps[i]
		lines[i] = &Line{
			Item: step.Item, Stock: s.label(step), Was: step.Verb, Event: step.Event, Outcome: UndoneBefore,
			step: step, mark: a.ID + " " + step.Key(),
		}
		return lines[i].stay(r.core.Reader(), r.planLine(ctx, lines[i], changed[i]))
	})
	if err == nil {
		lines, err = r.planPutBacks(ctx, lines)
	}
	if err != nil {
		return nil, err
	}
	reversal := &Reversal{Action: a, Lines: []*Line{}}
	registered := map[ledger.ItemID]bool{}
	for _, l := range lines {
		registered[l.Item] = registered[l.Item] || l.Was == book.Registered
	}
	var plans []*planning.Plan
	for _, l := range lines {
		switch {
		case l.Was == book.Edited && registered[l.Item]: // the purchase goes or stays with the goods
		case l.Item == ledger.ItemID{} && !isWorthShowing(l.step):
			reversal.bookkeeping = append(reversal.bookkeeping, l)
		default:
			reversal.Lines = append(reversal.Lines, l)
		}
		if l.plan != nil {
			plans = append(plans, l.plan)
		}
		reversal.VoidsSales = reversal.VoidsSales || isRelease(l.step) && l.Outcome == ToUndo && l.Text != restoreBook
	}
	return reversal, outbox.Operation{}.Approve(s.core.Outbox, &planning.Batch{Plans: plans})
}

func (r *planner) loadBook(ctx context.Context) (err error) {
	if r.marks, err = book.Undone.All(r.book); err != nil {
		return err
	}
	var items []ledger.ItemID
	for _, step := range r.steps {
		items = append(items, step.Item)
	}
	switch r.action.Kind {
	case book.RestateAction:
		r.final, err = r.finalSteps(r.steps)
		return err
	case book.AnswerAction:
		return r.loadAnswers(items)
	case book.ImportAction, book.AssemblyAction:
		rows, rowsErr := r.book.RowsByID(items)
		plans, err := r.core.Planner.PlansFromCopy(ctx, slices.Collect(maps.Keys(rows)))
		r.copies = map[ledger.ItemID]*stock.Item{}
		for _, p := range plans {
			r.copies[p.Item] = p.Goods
		}
		return cmp.Or(rowsErr, err)
	}
	return nil
}

const restoreBook = "restore your book"

// planLine leaves a line as it is if nothing is left to do.
func (r *planner) planLine(ctx context.Context, l *Line, changed bool) (err error) {
	if r.marks[l.mark] {
		return nil
	}
	if err := r.final[l.step.Event]; err != nil {
		return err
	}
	switch l.Was {
	case book.Edited:
		return r.restoreValues(l, changed)
	case book.Parted: // see planPutBacks
	case book.Paid:
		err = r.removePayment(l)
	case book.TookBack:
		err = r.forgetReturn(l)
	case book.Worked:
		if err := r.reverseWork(ctx, l); err != nil {
			return err
		}
	case book.Restated:
		err = r.undoRestatement(ctx, l)
	case book.Corrected:
		err = r.correctBack(ctx, l)
	case book.Registered, book.Filed, book.Sold, book.Released, book.Assembled:
		err = r.planEvent(ctx, l)
	default:
		err = fault.New(NoReversal, "", "a newer version of this program did this; update the program")
	}
	if l.Outcome == UndoneBefore && len(l.step.Edits) > 0 {
		l.will(restoreBook, nil)
	}
	return err
}

// planEvent plans the reversal of a step that the ledger has.
func (r *planner) planEvent(ctx context.Context, l *Line) error {
	p, err := r.core.StartPlan(ctx, stock.Target{Item: l.Item})
	switch {
	case l.Was == book.Registered && r.copies[l.Item] == nil && wire.RefusedFor(err, client.ReasonNotFound):
		return nil // an import logs a row before it sends it
	case err != nil:
		return err
	case l.Was == book.Registered:
		err = r.voidRegistration(l, p)
	case l.Was == book.Filed:
		err = r.withdrawAnswer(l, p)
	case isRelease(l.step):
		err = r.voidSale(ctx, l, p)
	default:
		err = r.takeApart(ctx, l, p)
	}
	if err != nil || l.plan == nil {
		return err
	}
	if reason := records.Blocked(p.Goods.Raw().View, l.plan.Use()); reason != "" {
		return r.core.Stock.Explain(ctx, l.Item, &client.Refused{Reason: reason})
	}
	return l.plan.Obstacle
}

// checkEnd returns an error unless the record of goods may end: they are the business's alone, and have no concern.
func (r *planner) checkEnd(l *stock.Item) error {
	copied := r.copies[l.ID]
	switch {
	case len(l.Raw().View.GetTitle().GetShares()) > 1:
		return fault.New(WithMember, "", "another member owns a share of it; agree on the correction with them")
	case copied == nil || copied.Entry != l.Entry:
		return fault.New(planning.GoodsNotChecked, "", "the goods have just changed; try again")
	}
	err := r.registry.CheckVoid(copied)
	if fault.CodeOf(err) == planning.GoodsInDoubt {
		if len(l.Raw().View.GetMatter().GetChildren()) > 0 {
			return fmt.Errorf("%w. Take the piece apart instead, which keeps its history", err)
		}
		return fmt.Errorf("%w. Settle that first, or correct the item, which keeps its history", err)
	}
	return err
}

func (r *planner) voidRegistration(l *Line, p *planning.Plan) error {
	if p.Goods.Raw().View.Status == custodyv1.ItemStatus_ITEM_STATUS_VOID {
		return nil
	}
	if p.Goods.State != stock.InStock || slices.ContainsFunc(p.Record().History, records.EndsVoiding) {
		return fault.New(UsedSince, "", "it was sent, sold, weighed or worked on since, so its record stays; correct the item instead")
	}
	purchases, err := r.book.TradesOf(l.Item, book.Purchases)
	if err != nil {
		return err
	}
	if err := r.checkEnd(p.Goods); err != nil {
		return err
	}
	for _, purchase := range purchases {
		p.Change().Notes = append(p.Change().Notes, purchase.VoidNotes()...)
	}
	p.Say("Take back the registration of", "Took back the registration of")
	p.SetBody(&custodyv1.ItemVoid{Item: p.Ref(), Reason: custodyv1.VoidReason_VOID_REASON_MISTAKE})
	l.will("cancel the registration", p)
	return nil
}

func (r *planner) restoreValues(l *Line, changed bool) error {
	switch {
	case len(l.step.Edits) == 0:
		return fault.New(NoReversal, "", "its earlier values were erased with a name; enter the right ones")
	case changed && l.Item == ledger.ItemID{}: // a later action has replaced it
		return nil
	case changed && restored(l.step) == "":
		return fault.New(EditedSince, "", "it was changed again since; undo that first")
	case changed:
		return fault.New(EditedSince, "", "it was edited again since; undo that first, or enter the right values (before: %s)",
			restored(l.step))
	}
	for _, e := range l.step.Edits {
		isOnRecord, err := r.book.IsOnRecord(e)
		if err != nil {
			return err
		}
		if isOnRecord {
			return fault.New(UsedSince, "", "a later fix has settled this correction; undo that fix first, or fix the value again")
		}
		if e.Slot == book.StockSlot(l.Item) {
			if err := r.core.CheckLabel(l.Item, business.Label{Stock: e.Was}); err != nil {
				return err
			}
		}
	}
	l.will(words.Join(": ", restoreBook, restored(l.step)), nil)
	const ended = "A buyer that has accepted goods with this warning keeps it, but your papers and screening no longer have it: "
	l.Caveat = words.After(ended, strings.Join(endedWarnings(l.step), "; "))
	return nil
}

// restored describes the values that a step replaced.
func restored(step book.Step) string {
	var values []string
	for _, e := range step.Edits {
		values = append(values, e.Restored())
	}
	return words.Join(", ", values...)
}
