package readlog

import (
	"cmp"
	"slices"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The bounds of one day. Past a bound the record becomes less exact and says so, but it never drops what it has.
const (
	// SubjectsMax is the number of subjects that a row names.
	SubjectsMax = 20
	rangesMax   = 8
	readersMax  = 100
)

type row = custodyv1.PrivilegedRead

// day has the rows of one day, in the order of their first reads.
type day struct{ rows []*row }

// rowFor returns the row of a reader and a kind of read, and adds the row if it is missing.
func (d *day) rowFor(reader Reader, what string) *row {
	for _, r := range d.rows {
		if r.What == what && r.ReaderKind == reader.Kind && r.Reader == reader.ID {
			return r
		}
	}
	readers := map[Reader]bool{{Kind: reader.Kind, ID: reader.ID}: true}
	for _, r := range d.rows {
		if r.ReaderKind != others {
			readers[Reader{Kind: r.ReaderKind, ID: r.Reader}] = true
		}
	}
	if len(readers) > readersMax && reader.Kind != others {
		return d.rowFor(Reader{Kind: others}, what)
	}
	added := &row{ReaderKind: reader.Kind, Reader: reader.ID, ReaderName: reader.Name, What: what}
	d.rows = append(d.rows, added)
	return added
}

// merge adds the reads of another day value, and shares no memory with that value afterward.
func (d *day) merge(later *day) {
	for _, from := range later.rows {
		to := d.rowFor(Reader{Kind: from.ReaderKind, ID: from.Reader, Name: from.ReaderName}, from.What)
		addAnswers(to, from.Answers, from.FirstMs, from.LastMs)
		addSubjects(to, from.Subjects)
		for _, r := range from.Ranges {
			addRange(to, r.From, r.To)
		}
		to.RangesJoined = to.RangesJoined || from.RangesJoined
		to.MoreSubjects = to.MoreSubjects || from.MoreSubjects
	}
}

func addAnswers(r *row, answers, firstMs, lastMs uint64) {
	if r.Answers == 0 || firstMs < r.FirstMs {
		r.FirstMs = firstMs
	}
	r.LastMs = max(r.LastMs, lastMs)
	r.Answers += answers
}

func addSubjects(r *row, subjects []string) {
	for _, subject := range subjects {
		if slices.Contains(r.Subjects, subject) {
			continue
		}
		if len(r.Subjects) >= SubjectsMax {
			r.MoreSubjects = true
			return
		}
		r.Subjects = append(r.Subjects, subject)
	}
}

// addRange makes the row's ranges cover the entries [from, to).
func addRange(r *row, from, to uint64) {
	if from >= to {
		return
	}
	// The new range absorbs the ranges that it touches.
	r.Ranges = slices.DeleteFunc(r.Ranges, func(old *custodyv1.EntryRange) bool {
		touches := old.From <= to && from <= old.To
		if touches {
			from = min(from, old.From)
			to = max(to, old.To)
		}
		return touches
	})
	r.Ranges = append(r.Ranges, &custodyv1.EntryRange{From: from, To: to})
	slices.SortFunc(r.Ranges, func(a, b *custodyv1.EntryRange) int { return cmp.Compare(a.From, b.From) })
	if len(r.Ranges) <= rangesMax {
		return
	}

	// There is one range too many, so close the smallest gap.
	gapBefore := func(i int) uint64 { return r.Ranges[i].From - r.Ranges[i-1].To }
	closest := 1
	for i := 2; i < len(r.Ranges); i++ {
		if gapBefore(i) < gapBefore(closest) {
			closest = i
		}
	}
	r.Ranges[closest-1].To = r.Ranges[closest].To
	r.Ranges = slices.Delete(r.Ranges, closest, closest+1)
	r.RangesJoined = true
}
