package planning

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type actionKey struct{}

// NewAction returns a context in which all requests are one action of the book's log, and are undone together.
// Without it, each call of outbox.Outbox.Execute is an action. The requests must not run concurrently.
func NewAction(ctx context.Context) (context.Context, *book.Action) {
	a := &book.Action{ID: strings.ToLower(rand.Text()[:8])}
	return context.WithValue(ctx, actionKey{}, a), a
}

// BeginAction returns the context's action, or else a new action. It sets the kind and title if the action has no kind.
func (s *Planner) BeginAction(ctx context.Context, kind book.ActionKind, title string) (context.Context, *book.Action) {
	a, ok := ctx.Value(actionKey{}).(*book.Action)
	if !ok {
		ctx, a = NewAction(ctx)
	}
	if a.Kind == "" {
		a.Kind = kind
		a.At = s.Now()
		a.Title = words.OneLine(title)
	}
	return ctx, a
}

// verb returns how the log names the plan's event, and the kind of action that the event starts. The kind is empty if
// the event can only be a step of another action. Both are empty if the event cannot be undone.
func (p *Plan) verb() (book.Verb, book.ActionKind) {
	if p.work != nil {
		return book.Worked, book.BenchAction
	}
	switch body := p.body.(type) {
	case *custodyv1.ItemRegister:
		if len(p.then) > 0 { // goods registered with their history; the import of a list logs its rows itself
			return book.Registered, ""
		}
	case *custodyv1.Release:
		if p.change.Reduces != nil { // it only completes a return
			return "", ""
		}
		if p.change.Trade != nil && !p.reserved { // a queued sale is not an action, because any sync may record it
			return book.Sold, book.SaleAction
		}
		if p.change.Outgoing != nil {
			return book.Released, book.ReleaseAction
		}
	case *custodyv1.Attest:
		if body.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION {
			return book.Filed, book.AnswerAction
		}
	case *custodyv1.Amend:
		if body.Revision != nil && !wire.IsUndo(body) {
			return book.Restated, book.RestateAction
		}
	case *custodyv1.Reenter:
		return book.TookBack, ""
	case *custodyv1.Transform:
		switch body.Process {
		case custodyv1.Process_PROCESS_ASSEMBLE:
			if !p.change.IsRest { // a spool that is prepared for cutting is no new piece
				return book.Assembled, book.AssemblyAction
			}
		case custodyv1.Process_PROCESS_SPLIT:
			return book.Parted, ""
		}
	}
	return "", ""
}

// actionKind returns the kind of the first event that makes an action. An answer that only follows another event, as
// when a fix files it again, makes none: withdrawing that answer would not reverse what the person did.
func (b *Batch) actionKind() book.ActionKind {
	for _, p := range eventPlans(b.Plans) {
		_, kind := p.verb()
		onlyFollows := kind == book.AnswerAction && !slices.Contains(b.Plans, p)
		if kind != "" && !onlyFollows {
			return kind
		}
	}
	return ""
}

// JoinAction makes a batch part of the context's action, or of a new action. It marks the action as incomplete if
// undoing it would not reverse the whole batch.
func (s *Planner) JoinAction(ctx context.Context, b *Batch) context.Context {
	ctx, action := s.BeginAction(ctx, b.actionKind(), "")
	for _, p := range b.Plans {
		if !p.isReversedBy(action.Kind) {
			action.Incomplete = true
		}
	}
	return ctx
}

// isReversedBy reports whether undoing an action of a kind deals with all events of a plan.
func (p *Plan) isReversedBy(kind book.ActionKind) bool {
	switch kind {
	case "":
		return false
	case book.ImportAction, book.OrdersAction, book.AnswerAction:
		// These actions log their rows themselves, and the preview of their undo names each row that stays.
		return true
	case book.BenchAction:
		return p.work != nil
	}
	for _, event := range slices.Concat(p.before, []*Plan{p}, p.then) {
		verb, itsKind := event.verb()
		onlyDivides := verb == book.Parted || event.change.IsRest
		if itsKind != kind && !onlyDivides {
			return false
		}
	}
	return true
}

// logSteps prepares the steps that the request's events add to the context's action once they are recorded. plans has
// the plan of each event.
func (r *Request) logSteps(ctx context.Context, plans []*Plan) {
	a, _ := ctx.Value(actionKey{}).(*book.Action)
	if a == nil || a.Kind == "" {
		return
	}
	r.Action = a
	made := chain{}
	for i, p := range plans {
		e := &r.Events[i]
		made.bindOutputs(p, e.Event.ID())
		verb, _ := p.verb()
		if !isLogged(verb, a.Kind, p, plans) {
			continue
		}
		step := book.Step{Verb: verb, Item: e.Item, Event: e.Event.ID(), Edits: p.undoEdits}
		switch verb {
		case book.Worked:
			step = p.workStep(made, step.Event)
		case book.Restated:
			step.Recount = slices.ContainsFunc(p.then, func(next *Plan) bool {
				_, isCounting := next.body.(*custodyv1.Reweigh)
				return isCounting
			})
		case book.Filed:
			step.Item = wire.ItemID(p.body.(*custodyv1.Attest).Item)
		case book.Parted:
			step.Outputs = len(p.body.(*custodyv1.Transform).Outputs)
		case book.Assembled:
			step.Item = ledger.NewItemID(step.Event, 0)
			step.Edits = []book.Edit{{Slot: book.StockSlot(step.Item), Now: p.change.Label.Stock}}
		}
		e.Step = &step
	}
}

// isLogged reports whether the event of p, which is one of plans, is a step of an action of a kind.
func isLogged(verb book.Verb, kind book.ActionKind, p *Plan, plans []*Plan) bool {
	switch verb {
	case "":
		return false
	case book.Restated:
		return kind == book.RestateAction
	case book.TookBack:
		return kind == book.OrdersAction
	case book.Worked:
		return kind == book.BenchAction
	case book.Parted:
		return kind == book.AssemblyAction || suppliesWork(p, plans)
	case book.Registered:
		return kind == book.ImportAction
	case book.Filed:
		return kind != book.ImportAction
	}
	return true
}

// LogWork makes the plan a task at the bench, which can be undone. Items may be placeholders; see Output. The edits
// are the task's changes to what the book says of item.
func (p *Plan) LogWork(item ledger.ItemID, w book.Work, edits ...book.Edit) {
	p.work = &book.Step{Verb: book.Worked, Item: item, Work: &w, Edits: edits}
}

// workStep returns the step of LogWork, with its placeholders replaced by the items that they stand for.
func (p *Plan) workStep(made chain, event ledger.EventID) book.Step {
	step := *p.work
	w := *p.work.Work
	resolved := func(items []ledger.ItemID) (all []ledger.ItemID) {
		for _, item := range items {
			all = append(all, made.resolve(item))
		}
		return all
	}
	w.In = resolved(w.In)
	w.Out = resolved(w.Out)
	step.Item = made.resolve(step.Item)
	step.Event = event
	step.Work = &w
	step.Edits = slices.Clone(step.Edits)
	for i := range step.Edits {
		step.Edits[i].Subject = step.Item.String()
	}
	return step
}

// suppliesWork reports whether a split takes out the goods that a task at the bench sets into a piece.
func suppliesWork(split *Plan, plans []*Plan) bool {
	taken := ledger.NewItemID(split.placeholder, TakenOutput)
	return slices.ContainsFunc(plans, func(p *Plan) bool { return p.work != nil && slices.Contains(p.work.Work.In, taken) })
}

// Steps returns the steps of a recorded request for the log of actions, each with the index of its entry.
func (r *Request) Steps(receipts []ledger.Receipt) (steps []book.Step) {
	for i, e := range r.Events {
		if e.Step != nil {
			e.Step.Entry = receipts[i].Index
			steps = append(steps, *e.Step)
		}
	}
	return steps
}

// UndoEdits returns the notes of NoteUntilUndone, for an action that logs its steps itself.
func (p *Plan) UndoEdits() []book.Edit { return p.undoEdits }

// NoteUntilUndone writes a note with the plan's event. Undoing the action gives the note another value.
func (p *Plan) NoteUntilUndone(n book.Note, undone string) {
	p.change.Notes = append(p.change.Notes, n)
	p.undoEdits = append(p.undoEdits, book.Edit{Slot: n.Slot(), Was: undone, Now: n.Value})
}
