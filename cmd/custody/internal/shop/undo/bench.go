package undo

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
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

// reverseWork plans the events that undo a task at the bench. The restatements of weights come first, each in a round of
// its own, because buyers get no warning only if the restatement directly follows the loss of metal.
func (r *planner) reverseWork(ctx context.Context, l *Line) error {
	done := book.Undone.Note(l.mark+" work", true)
	restated := func(item ledger.ItemID) book.Note { return book.Undone.Note(l.mark+" weight "+item.String(), true) }
	w := l.step.Work
	switch {
	case r.marks[done.Subject]:
		return nil
	case w.Final != "":
		return finalWork(w)
	}
	rework, weights, err := r.workshop.PlanReversal(ctx, l.Item, *w, r.marks[restated(l.Item).Subject])
	if errors.Is(err, workshop.ErrWorkedSince) {
		return fault.New(UsedSince, "", "%s", err.Error())
	} else if err != nil {
		return err
	}
	if rework != nil && rework.Obstacle != nil {
		return rework.Obstacle
	}
	weights = slices.DeleteFunc(weights, func(f book.Figure) bool { return r.marks[restated(f.Item).Subject] })
	text := l.describeReversal(*w, rework != nil, len(weights) > 0)

	restatement, err := r.restateWeights(ctx, l, weights)
	if err != nil {
		return err
	}
	if restatement != nil {
		l.hasNextRound = rework != nil || slices.ContainsFunc(weights, func(f book.Figure) bool { return f.Item != restatement.Item })
		mark := done
		if l.hasNextRound {
			mark = restated(restatement.Item)
		}
		restatement.Change().Notes = append(restatement.Change().Notes, mark)
		l.will(text, restatement)
		return restatement.Obstacle
	}

	notes := []book.Note{done}
	l.will(text, rework)
	if rework == nil {
		l.notes = notes
	} else {
		rework.Change().Notes = append(rework.Change().Notes, notes...)
	}
	return nil
}

// describeReversal returns what undoing a task does, and gives the line the caveats of the task itself.
func (l *Line) describeReversal(w book.Work, reworks, restoresWeight bool) string {
	var events, weight string
	switch {
	case w.Apart:
		events = "make the piece of its parts again"
		l.Caveat = "It gets a new record with the same stock number. Print its papers again."
	case len(w.Out) > 0:
		events = "put back what came out, and take out what went in"
	case reworks:
		events = "take out what went in"
	}
	if restoresWeight {
		weight = "give it its earlier weight"
	}
	if w.Weighed {
		l.Caveat = words.Join(" ", l.Caveat, "The weight that you gave stays; if it is wrong, weigh the piece again.")
	}
	return cmp.Or(words.Join(", and ", events, weight), restoreBook)
}

// restateWeights plans the restatement of the first item that has some of the weights. It adds the caveats of all items
// to the line, because the person agrees to all rounds at once. It returns nil if the records have
// those weights already. If a record cannot take its weight, the error says what must happen first.
func (r *planner) restateWeights(ctx context.Context, l *Line, weights []book.Figure) (first *planning.Plan, _ error) {
	var caveats []string
	for len(weights) > 0 {
		earlier := registry.EarlierWeights{Item: weights[0].Item}
		var others []book.Figure
		for _, f := range weights {
			if f.Item == earlier.Item {
				earlier.Weights = append(earlier.Weights, f)
			} else {
				others = append(others, f)
			}
		}
		weights = others

		b, mark, err := earlier.Plan(ctx, r.registry)
		if code := fault.CodeOf(err); code == registry.NothingToFix {
			continue
		} else if code == registry.NotFixable || code == fault.Invalid {
			return nil, fault.New(NoReversal, "", "its record cannot get the earlier weight back: %v", err)
		}
		if err != nil {
			return nil, err
		}
		first = cmp.Or(first, b.Plans[0])
		caveats = words.AppendOnce(caveats, "Its history keeps both the work and the corrected weight.")
		for _, w := range b.Warnings {
			if w.Code == registry.LastingWarning || w.Code == registry.TellBuyer {
				caveats = words.AppendOnce(caveats, telling.Capital(strings.TrimSuffix(w.Message, "."))+".")
			}
		}
		caveats = words.AppendOnce(caveats, mark)
		if mark != "" || slices.ContainsFunc(b.Warnings, func(w business.Warning) bool { return w.Code == registry.LastingWarning }) {
			caveats = words.AppendOnce(caveats, "To avoid that, do not undo this, and leave the record as it is. You can still change the size in your book.")
		}
	}
	l.Caveat = words.Join(" ", l.Caveat, words.Join(" ", caveats...))
	return first, nil
}
