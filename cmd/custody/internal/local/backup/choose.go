package backup

import (
	"context"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
)

// Choice is what a restore leaves aside.
type Choice struct {
	// Others are the lines that the chosen backup does not descend from.
	Others []Line
	// Unread are the files that may be later than the chosen backup, but are damaged or do not open with the sheet.
	Unread []Generation
	// Offloaded are the files that may be later than a named file, but are only in the cloud.
	Offloaded []string
}

// Choose settles which backup Unpack takes. For a folder, it fails with the code Offloaded if a later backup may be
// in the cloud only.
func (s *Source) Choose(ctx context.Context, a *account.Account, scratch string) (choice Choice, err error) {
	lines, err := s.Lines(scratch)
	if err != nil {
		return choice, err
	}
	at := 0
	if s.isFolder {
		at = preferred(lines)
	} else if len(lines) == 0 || !s.isNamed(lines[0]) {
		return choice, nil // Unpack reports what is wrong with the file
	}
	if at < 0 {
		return choice, s.whyNone()
	}
	chosen := lines[at]
	choice.Others = slices.Delete(lines, at, at+1)
	s.MarkDatedAhead(ctx, a, scratch, choice.Others)

	for _, g := range s.all {
		if g.Damaged && s.mayBeOwn(g) && !chosen.follows(g.Made) {
			choice.Unread = append(choice.Unread, g)
		}
	}
	for _, path := range s.offloaded {
		if made, dated := dateInName(path); !dated || !chosen.follows(made) {
			choice.Offloaded = append(choice.Offloaded, path)
		}
	}
	if s.isFolder {
		if len(choice.Offloaded) > 0 {
			return choice, offloadedError(choice.Offloaded)
		}
		if err := s.check(chosen.File); err != nil {
			return choice, err
		}
	}
	s.accepted = s.acceptedBeside(chosen, choice)
	s.notesOthers = chosen.notesOthers
	return choice, nil
}

// PassOver gives up the chosen backup, because its ledger has entries from the future. The next Choose takes another
// one. If there is none, or the file was named, the result is the given reason.
func (s *Source) PassOver(reason error) error {
	if !s.isFolder {
		return reason
	}
	s.datedAhead[s.Path] = true
	s.passedOver = reason
	return nil
}

// whyNone returns the error for a folder without a backup that can be restored.
func (s *Source) whyNone() error {
	switch {
	case len(s.offloaded) > 0:
		return offloadedError(s.offloaded)
	case s.passedOver != nil:
		return s.passedOver
	}
	return errDamaged
}

// preferred returns the index of the latest line, unless another has all of its sales and more. It passes over lines
// that are dated ahead, and returns -1 if none is left.
func preferred(lines []Line) int {
	best := -1
	for i, l := range lines {
		if l.DatedAhead {
			continue
		}
		if best < 0 || len(l.Sales) > len(lines[best].Sales) && len(lines[best].Sales.without(l.Sales)) == 0 {
			best = i
		}
	}
	return best
}

// acceptedBeside returns the dates of the backups that will not stop the restored book, although it does not descend from them.
func (s *Source) acceptedBeside(chosen Line, choice Choice) (accepted []time.Time) {
	// The restore of a folder has weighed all of the folder's files, and says what it leaves aside.
	if s.isFolder {
		for _, g := range s.all {
			if !chosen.follows(g.Made) {
				accepted = append(accepted, g.Made)
			}
		}
		return accepted
	}
	// A person may have named a file by mistake. So its descendants stop the book, as does a later line with more sales.
	// A line that is dated ahead does not, because it could not be restored instead.
	for _, l := range choice.Others {
		mayBeBetter := l.SalesCount > chosen.SalesCount && l.Made.After(chosen.Made)
		if l.DatedAhead || !l.has(chosen.Made) && !mayBeBetter {
			accepted = append(accepted, l.members...)
		}
	}
	return accepted
}
