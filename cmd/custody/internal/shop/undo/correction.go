package undo

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// correctBack plans the fix that gives an item the values that it had before a list corrected them.
func (r *planner) correctBack(ctx context.Context, l *Line) error {
	if l.step.Event != (ledger.EventID{}) {
		// A true undo also gives the documents back. Older rules have none, and filling in has none either.
		if err := r.undoRestatement(ctx, l); fault.CodeOf(err) != UsedSince {
			return err
		}
	}
	if l.step.Before == nil {
		return fault.New(NoReversal, "", "the list changed its description or weight on the ledger; import the right list, or correct the item")
	}
	item := stock.Target{Item: l.Item}
	now, err := r.registry.Values(ctx, item)
	if err != nil {
		return err
	}
	values := maps.Clone(l.step.Before)
	for name := range now {
		if _, had := values[name]; !had && strings.HasSuffix(name, ".material") {
			values[name] = ""
		}
	}
	b, err := r.registry.PlanFix(ctx, item, registry.Fix{Values: values})
	switch {
	case fault.CodeOf(err) == registry.NothingToFix:
		return nil
	case err != nil:
		return err
	case b.Plans[0].Goods.Entry != l.step.Entry:
		return fault.New(UsedSince, "", "its record has changed since; correct the item instead")
	}
	p := b.Plans[0]
	p.Change().Notes = nil // the list's values are open again, not known to be wrong
	l.will("correct the record back", p)
	l.Caveat = "Its history keeps both corrections."
	for _, w := range b.Warnings {
		if w.Code != planning.Irreversible {
			l.Caveat += " " + w.Message
		}
	}
	return p.Obstacle
}

// undoRestatement plans the undo of a fix under rules version 5.
func (r *planner) undoRestatement(ctx context.Context, l *Line) error {
	p, err := r.registry.PlanUndo(ctx, l.Item, l.step)
	if errors.Is(err, registry.ErrChangedSinceFix) {
		return fault.New(UsedSince, "", "%w", err)
	}
	if err != nil || p == nil {
		return err
	}
	l.will("restore its earlier record", p)
	l.Caveat = "Papers leave the fix out, but screening still counts any country or name that it gave."
	for _, w := range p.Warnings {
		if w.Code == registry.TheftReported {
			l.StolenNumbers = append(l.StolenNumbers, w.Values["number"])
			l.Caveat = w.Message + " " + l.Caveat
		}
	}
	return nil
}

var (
	errFixWithAnswer = fault.New(NoReversal, "", "the supplier's answer was filed with this fix, so the fix cannot be undone. "+
		"If the answer is wrong, undo it in the list of suppliers' answers, and then fix the value again")
	errFixesInOnePiece = fault.New(NoReversal, "",
		"several parts of one piece were fixed together, which cannot be undone; fix the values again instead")
	errRecount = fault.New(NoReversal, "", "a recount is recorded as a new count, which no undo takes back; fix the count again instead")
)

// finalSteps returns, by event, why steps of a fix stay because the ledger could take back only some of them.
func (s *Service) finalSteps(steps []book.Step) (map[ledger.EventID]error, error) {
	hasAnswer := slices.ContainsFunc(steps, func(step book.Step) bool { return step.Verb == book.Filed })
	final := map[ledger.EventID]error{}
	lastIn := map[ledger.ItemID]ledger.EventID{} // by piece
	for _, step := range steps {
		if hasAnswer {
			final[step.Event] = errFixWithAnswer
			continue
		}
		if step.Recount {
			final[step.Event] = errRecount
			continue
		}
		_, piece, err := s.core.Unrecorded.LastRecord(step.Item)
		if err != nil {
			return nil, err
		}
		if piece == nil || step.Verb != book.Restated {
			continue
		}
		if earlier, isShared := lastIn[piece.ID]; isShared {
			final[earlier], final[step.Event] = errFixesInOnePiece, errFixesInOnePiece
		}
		lastIn[piece.ID] = step.Event
	}
	return final, nil
}

// addChangedSince adds to final the restatements whose goods have changed since, as far as the book's copy shows.
func (s *Service) addChangedSince(final map[ledger.EventID]error, steps []book.Step) error {
	var items []ledger.ItemID
	for _, step := range steps {
		items = append(items, step.Item)
	}
	rows, err := s.book.RowsByID(items)
	if err != nil {
		return err
	}
	for _, step := range steps {
		row := rows[step.Item]
		isCopied := row != nil && row.View.GetLastIndex() >= step.Entry
		if step.Verb == book.Restated && final[step.Event] == nil && isCopied && !registry.IsUndoable(row.View, step.Event) {
			final[step.Event] = registry.ErrChangedSinceFix
		}
	}
	return nil
}

// whyFinal says why no step of an action could ever be undone. It returns "" for any other action.
func (s *Service) whyFinal(a *Action) (string, error) {
	if work := workOf(a.steps).Work; work != nil && work.Final != "" {
		return finalWork(work).Error(), nil
	}
	if a.Kind != book.RestateAction || len(a.steps) == 0 {
		return "", nil
	}
	final, err := s.finalSteps(a.steps)
	if err == nil && !a.Undone && !a.Partly { // an undo is a change too
		err = s.addChangedSince(final, a.steps)
	}
	if err != nil || slices.ContainsFunc(a.steps, func(step book.Step) bool { return final[step.Event] == nil }) {
		return "", err
	}
	return final[a.steps[0].Event].Error(), nil
}

// LastFix returns the action of the last fix that restated an item, or anything that is set in it. That action may be
// undone already, so that a repeat never reaches an earlier fix.
func (s *Service) LastFix(item ledger.ItemID) (*Action, error) {
	rows, err := s.book.Rows(book.WithID(item))
	if err != nil {
		return nil, err
	}
	items := []ledger.ItemID{item}
	if len(rows) > 0 {
		whole, err := s.core.Records.WithParts(rows[0].Copy, 0)
		if err != nil {
			return nil, err
		}
		items = whole.Items()
	}
	var last *Action
	var lastEntry uint64
	for _, id := range items {
		heads, err := s.book.ActionsOn(book.RestateAction, id)
		if err != nil {
			return nil, err
		}
		if len(heads) == 0 {
			continue
		}
		a, err := s.load(heads[0])
		if err != nil {
			return nil, err
		}
		for _, step := range a.steps {
			if step.Entry >= lastEntry {
				last, lastEntry = a, step.Entry
			}
		}
	}
	if last == nil {
		return nil, fault.New(UnknownAction, "", "your book has no fix of %s that can be undone; fix the value again instead",
			s.core.ItemName(item))
	}
	return last, nil
}
