package undo

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// nextSteps has what to do about a task that cannot be undone.
var nextSteps = map[book.Finality]string{
	book.Melted: "a melt is final. Its metal is in your stock with its origin: make a piece of it, or sell it to a refiner. " +
		"If the wrong goods are on record, add those that you still have to your stock again",
	book.CutOff:     "a cut is final. The length is in your stock with its origin: sell it, or make a piece of both lengths",
	book.WrittenOff: "the old stone has no record in your stock. If it is still there, replace the stone again and type the old one in",
	book.GivenAway:  "stock went into a customer's piece. Take it off the piece at the bench, and buy it back",
	book.Unlisted:   "its record did not list all its parts. Make a piece of the parts, and type in the others",
}

// finalWork returns the refusal to undo a task that is final.
func finalWork(w *book.Work) error {
	return fault.New(NoReversal, "", "%s", cmp.Or(nextSteps[w.Final], "a newer version of this program did this; update the program"))
}

// workOf returns the step of an action that is a task at the bench, or a zero step.
func workOf(steps []book.Step) book.Step {
	if at := slices.IndexFunc(steps, func(step book.Step) bool { return step.Work != nil }); at >= 0 {
		return steps[at]
	}
	return book.Step{}
}

// LastWork returns the last task at the bench on an item that is not undone, or nil.
func (s *Service) LastWork(item ledger.ItemID) (*Action, error) {
	heads, err := s.book.ActionsOn(book.BenchAction, item)
	for _, head := range heads {
		if a, err := s.load(head); err != nil || !a.Undone && workOf(a.steps).Item == item {
			return a, err
		}
	}
	return nil, err
}

// reverseWork plans the events and corrections that undo a task at the bench.
func (r *planner) reverseWork(ctx context.Context, l *Line) error {
	done := book.Undone.Note(l.mark+" work", true)
	w := l.step.Work
	switch {
	case r.marks[done.Subject]:
		return nil
	case w.Final != "":
		return finalWork(w)
	}
	p, notes, err := r.workshop.PlanReversal(ctx, l.Item, *w)
	if errors.Is(err, workshop.ErrWorkedSince) {
		return fault.New(UsedSince, "", "%s", err.Error())
	} else if err != nil {
		return err
	}
	var events, kept string
	switch {
	case w.Apart:
		events = "make the piece of its parts again"
		l.Caveat = "It gets a new record with the same stock number. Print its papers again."
	case len(w.Out) > 0:
		events = "put back what came out, and take out what went in"
	case p != nil:
		events = "take out what went in"
	}
	if notes != nil {
		kept = "give it its earlier weight"
		l.Caveat = "The ledger cannot erase bench work, so only your private book gets the earlier weight back. Your papers give that weight as your own statement; " +
			"links and QR codes still show the record."
		if r.core.KnownOnVersion5() {
			l.Caveat = "At first only your private book gets the earlier weight back. Your inbox then offers to correct the record too, and says which documents would stop counting."
		}
	}
	if w.Weighed {
		l.Caveat = words.Join(" ", l.Caveat, "The weight that you gave stays; if it is wrong, weigh the piece again.")
	}
	l.will(cmp.Or(words.Join(", and ", events, kept), restoreBook), p)
	if notes = append(notes, done); p == nil {
		l.notes = notes
		return nil
	}
	p.Change().Notes = append(p.Change().Notes, notes...)
	return p.Obstacle
}
