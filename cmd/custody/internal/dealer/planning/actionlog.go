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
// Without it, each call of Execute is an action. The requests must not run concurrently.
func NewAction(ctx context.Context) (context.Context, *book.Action) {
	a := &book.Action{ID: strings.ToLower(rand.Text()[:8])}
	return context.WithValue(ctx, actionKey{}, a), a
}

// BeginAction returns the context's action, or else a new one. The first call gives it its kind and title.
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

// verb returns what the plan's event does, and the kind of action that it makes. Both are empty if it has no undo.
func (p *Plan) verb() (book.Verb, book.ActionKind) {
	if p.work != nil {
		return book.Worked, book.BenchAction
	}
	switch body := p.body.(type) {
	case *custodyv1.ItemRegister:
		if len(p.then) > 0 { // with its past; the import of a list logs its own rows
			return book.Registered, ""
		}
	case *custodyv1.Release:
		if p.change.Trade != nil && !p.reserved { // any sync may record a sale that has waited
			return book.Sold, book.SaleAction
		}
		if p.change.Outgoing != nil {
			return book.Released, book.ReleaseAction
		}
	case *custodyv1.Attest:
		if body.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION {
			return book.Filed, book.AnswerAction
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

// JoinAction makes a batch part of the context's action, or of a new one, and notes if undoing would leave some of it.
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
		// These log their own rows, and their preview names each one that stays.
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

// logSteps has a request add its events to the context's action once they are recorded. It takes each event's plan.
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
		step := book.Step{Verb: verb, Item: e.Item, Event: e.Event.ID(), Edits: p.undoEdits}
		switch {
		case verb == "", verb == book.TookBack && a.Kind != book.OrdersAction, verb == book.Worked && a.Kind != book.BenchAction:
			continue
		case verb == book.Parted && a.Kind != book.AssemblyAction && !suppliesWork(p, plans):
			continue
		case verb == book.Worked:
			step = p.workStep(made, step.Event)
		case verb == book.Registered && a.Kind != book.ImportAction, verb == book.Filed && a.Kind == book.ImportAction:
			continue
		case verb == book.Filed:
			step.Item = wire.ItemID(p.body.(*custodyv1.Attest).Item)
		case verb == book.Parted:
			step.Outputs = len(p.body.(*custodyv1.Transform).Outputs)
		case verb == book.Assembled:
			step.Item = ledger.NewItemID(step.Event, 0)
			step.Edits = []book.Edit{{Slot: book.StockSlot(step.Item), Now: p.change.Label.Stock}}
		}
		e.Step = &step
	}
}

// LogWork makes the plan a task at the bench, which can be undone. Items may be placeholders. The edits are of the item.
func (p *Plan) LogWork(item ledger.ItemID, w book.Work, edits ...book.Edit) {
	p.work = &book.Step{Verb: book.Worked, Item: item, Work: &w, Edits: edits}
}

// workStep returns the step of LogWork without placeholders.
func (p *Plan) workStep(made chain, event ledger.EventID) book.Step {
	step, w := *p.work, *p.work.Work
	resolved := func(items []ledger.ItemID) (all []ledger.ItemID) {
		for _, item := range items {
			all = append(all, made.resolve(item))
		}
		return all
	}
	w.In, w.Out = resolved(w.In), resolved(w.Out)
	step.Item, step.Event, step.Work, step.Edits = made.resolve(step.Item), event, &w, slices.Clone(step.Edits)
	for i := range step.Edits {
		step.Edits[i].Subject = step.Item.String()
	}
	return step
}

// suppliesWork reports whether a split takes out what a task at the bench sets in.
func suppliesWork(split *Plan, plans []*Plan) bool {
	taken := ledger.NewItemID(split.placeholder, TakenOutput)
	return slices.ContainsFunc(plans, func(p *Plan) bool { return p.work != nil && slices.Contains(p.work.Work.In, taken) })
}

// Steps returns what logSteps has noted, with the entries.
func (r *Request) Steps(receipts []ledger.Receipt) (steps []book.Step) {
	for i, e := range r.Events {
		if e.Step != nil {
			e.Step.Entry = receipts[i].Index
			steps = append(steps, *e.Step)
		}
	}
	return steps
}

// NoteUntilUndone writes a note with the plan's event. Undoing the action gives the note another value.
func (p *Plan) NoteUntilUndone(n book.Note, undone string) {
	p.change.Notes = append(p.change.Notes, n)
	p.undoEdits = append(p.undoEdits, book.Edit{Slot: book.Slot{Kind: n.Kind, Subject: n.Subject}, Was: undone, Now: n.Value})
}
