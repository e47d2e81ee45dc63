package undo

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// groupRefsMax bounds the items that one group of events names, which keeps it within the ledger's limit of bytes.
const groupRefsMax = 250

// Commit carries out the lines that a preview has to undo, and updates their outcomes. neverLeft is the person's
// statement NeverLeft. After an error or a crash, a new Plan has the rest.
func (s *Service) Commit(ctx context.Context, r *Reversal, neverLeft bool) error {
	isFinished := false
	defer func() {
		if isFinished && r.Count(Undone) > 0 { // a repeat could mean the action before this one
			finality.Of(ctx).NoteRecorded()
		} else {
			finality.Of(ctx).NoteResumable()
		}
	}()
	if s.core.DryRun {
		return nil
	}
	if r.VoidsSales && !neverLeft {
		return fault.New(NeedsNeverLeft, "", "a sale is voided only if the goods never left the shop; if they did, buy them back")
	}
	if slices.ContainsFunc(r.Lines, func(l *Line) bool { return l.plan != nil }) {
		if _, err := s.core.Signer(); err != nil { // before the lock: it may wait for a person
			return err
		}
	}
	unlock, err := s.book.LockImports(ctx, func() {})
	if err != nil {
		return err
	}
	defer unlock()
	defer s.core.Syncer.BackUp(ctx)
	for again := true; again; {
		open, err := s.replan(ctx, r)
		if err != nil {
			return err
		}
		if len(open) > 0 && r.Action.logged {
			r.Action.Partly = true
			if err := book.Undone.Set(s.book, r.Action.BegunMark(), true); err != nil {
				return err
			}
		}
		if err := s.record(ctx, open); err != nil {
			return err
		}
		// Parts go back once their pieces are apart, and many take several rounds.
		again = slices.ContainsFunc(open, func(l *Line) bool { return l.Was == book.Parted }) &&
			slices.ContainsFunc(open, func(l *Line) bool { return l.plan != nil })
		again = again || slices.ContainsFunc(open, (*Line).isHalfDone)
	}
	s.core.Step("reversed")
	if err := s.book.Update(func(tx *book.Tx) error { return r.restore(tx, s.core.Now()) }); err != nil {
		return err
	}
	isFinished = true
	for _, l := range r.Lines {
		if l.Outcome == ToUndo {
			l.Outcome = Undone
		}
	}
	r.Action.Undone = r.Count(Stays) == 0
	r.Action.Partly = r.Action.Partly && !r.Action.Undone
	return s.core.Sync(ctx)
}

func (l *Line) isHalfDone() bool { return l.hasNextRound && l.Outcome == Undone }

var errChanged = fault.New(business.StockChanged, "", "it has changed since this was shown; undo it again")

// replan checks the lines again, since the person may have taken long, and returns those that are left to do.
func (s *Service) replan(ctx context.Context, r *Reversal) (open []*Line, err error) {
	if err := s.core.Sync(ctx); err != nil {
		return nil, err
	}
	now, err := s.plan(ctx, r.Action)
	if err != nil {
		return nil, err
	}
	byMark := map[string]*Line{}
	for _, l := range now.Lines {
		byMark[l.mark] = l
	}
	r.bookkeeping = now.bookkeeping
	for _, l := range r.Lines {
		switch fresh := byMark[l.mark]; {
		case l.isHalfDone() && fresh != nil && fresh.Outcome == ToUndo: // the person has agreed to all of its rounds
			fresh.Text, fresh.Caveat = l.Text, cmp.Or(l.Caveat, fresh.Caveat)
			*l = *fresh
			open = append(open, l)
		case l.isHalfDone() && fresh != nil:
			*l = *fresh
		case l.Outcome != ToUndo && (l.Outcome != Undone || l.Was != book.Parted):
		case fresh == nil || fresh.Outcome == UndoneBefore:
			if l.Outcome == ToUndo {
				l.Outcome = UndoneBefore
			}
		case fresh.Outcome == Stays:
			*l = *fresh
		case fresh.Text != l.Text || fresh.Caveat != l.Caveat:
			l.fail(errChanged)
		default:
			*l = *fresh
			open = append(open, l)
		}
	}
	return open, nil
}

// record signs the plans of lines, in groups.
func (s *Service) record(ctx context.Context, lines []*Line) error {
	lines = slices.DeleteFunc(slices.Clone(lines), func(l *Line) bool { return l.plan == nil })
	progress := meter.Begin(ctx, "Undoing", len(lines))
	defer progress.End()
	for len(lines) > 0 {
		size := 0
		for refs := 0; size < len(lines) && refs < groupRefsMax; size++ {
			work, _ := lines[size].plan.Body().(*custodyv1.Transform)
			refs += 1 + len(work.GetInputs()) + len(work.GetRemoved())
		}
		if err := s.recordGroup(ctx, lines[:size]); err != nil {
			return err
		}
		progress.Add(size)
		lines = lines[size:]
	}
	return nil
}

// recordGroup records lines together. After a refusal it halves them, so that only the line at fault stays.
func (s *Service) recordGroup(ctx context.Context, lines []*Line) error {
	var plans []*planning.Plan
	for _, l := range lines {
		plans = append(plans, l.plan)
	}
	_, err := s.core.Outbox.Execute(ctx, outbox.Operation{Plan: planning.Planned(plans...), Decide: outbox.AcceptAll})
	switch {
	case err == nil:
		for _, l := range lines {
			l.Outcome = Undone
		}
		return nil
	case !errors.Is(err, client.ErrRefused) || errors.Is(err, client.ErrOutcomeUnknown):
		return err
	case len(lines) == 1:
		return lines[0].stay(s.core.Reader(), err)
	}
	if err := s.recordGroup(ctx, lines[:len(lines)/2]); err != nil {
		return err
	}
	return s.recordGroup(ctx, lines[len(lines)/2:])
}

// restore makes the changes to the book that no event has carried.
func (r *Reversal) restore(tx *book.Tx, at time.Time) error {
	var steps []book.Step
	for _, l := range slices.Concat(r.Lines, r.bookkeeping) {
		if l.Outcome == ToUndo && l.waits {
			l.fail(errChanged)
		}
		if l.Outcome != ToUndo && l.Outcome != Undone {
			continue
		}
		for _, n := range l.notes {
			n.Write(tx, at)
		}
		if l.Was == book.Corrected {
			tx.ForgetListings(l.Item, r.Action.Action)
		}
		if steps = append(steps, l.step); len(l.step.Edits) > 0 && r.Action.logged {
			book.Undone.Put(tx, l.mark, true) // or a repeat would undo the same edit, made again on purpose
		}
	}
	tx.Restore(steps)
	if r.Count(Stays) == 0 && r.Action.logged {
		book.Undone.Put(tx, r.Action.ID, true)
	}
	return nil
}
