package advisories

import (
	"bytes"
	"slices"
	"sort"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lineSet is a set of bill lines, which count from 1.
type lineSet [ledger.BillLinesMax / 8]byte

var allLines = lineSet(bytes.Repeat([]byte{0xff}, len(lineSet{})))

func oneLine(line uint32) (s lineSet) {
	s[(line-1)/8] = 1 << ((line - 1) % 8)
	return s
}

func (s lineSet) has(line uint32) bool { return s[(line-1)/8]>>((line-1)%8)&1 != 0 }

func (s lineSet) union(other lineSet) lineSet {
	for i := range s {
		s[i] |= other[i]
	}
	return s
}

func (s lineSet) overlaps(other lineSet) bool {
	for i := range s {
		if s[i]&other[i] != 0 {
			return true
		}
	}
	return false
}

// selection is the part of an item that is asked about.
type selection struct {
	lines lineSet
	// whole includes what is set in the item. Lines that it lacks were removed later.
	whole bool
}

var everything = selection{allLines, true}

// revision is an amendment, or the removal of a whole line.
type revision struct {
	Index   uint64
	Removed uint32  // the line; 0 for an amendment
	Kept    lineSet // lines that are as before
	Changed lineSet // earlier lines that were changed or dropped
	Heirs   lineSet // lines that inherit from Changed

	// Only the amendments of rules version 5 have the fields below. Their Kept has the earlier lines that keep their origin.
	Kind    custodyv1.RevisionKind
	Dropped []uint32 // ascending
	Lines   uint32   // of the earlier bill
	OfLot   bool     // the lot's maker made it on goods that never had another owner
	Stated  uint64   // the entry that stated the bill before it
}

func (r *revision) fields(c *codec) {
	numbers(c, &r.Index)
	numbers(c, &r.Removed)
	c.fixed(r.Kept[:], r.Changed[:], r.Heirs[:])
	numbers(c, &r.Kind)
	list(c, &r.Dropped, func(line *uint32) { numbers(c, line) })
	numbers(c, &r.Lines)
	c.flags(&r.OfLot)
	numbers(c, &r.Stated)
}

func (r revision) isUndo() bool { return r.Kind == custodyv1.RevisionKind_REVISION_KIND_UNDO }

// oldNumber returns the number that a line would have if the revision had taken no line off the bill.
func (r revision) oldNumber(line uint32) uint32 {
	if r.Removed != 0 && line >= r.Removed {
		return line + 1
	}
	for _, dropped := range r.Dropped {
		if line >= dropped {
			line++
		}
	}
	return line
}

// after returns the lines that some lines became by a restatement, with all lines that it added.
func (r revision) after(lines lineSet) (later lineSet) {
	for line := uint32(1); line <= ledger.BillLinesMax; line++ {
		if old := r.oldNumber(line); old > r.Lines || lines.has(old) {
			later = later.union(oneLine(line))
		}
	}
	return later
}

// withoutUndone returns revisions without the undos, and without the restatements that those took back.
func withoutUndone(revisions []revision) (standing []revision) {
	for _, r := range revisions {
		if r.isUndo() && len(standing) > 0 {
			standing = standing[:len(standing)-1]
		} else {
			standing = append(standing, r)
		}
	}
	return standing
}

// before returns the earlier lines that some lines come from.
func (r revision) before(lines lineSet) (earlier lineSet) {
	if r.Removed == 0 {
		renumbered := lines
		if len(r.Dropped) > 0 {
			renumbered = lineSet{}
			for line := uint32(1); r.oldNumber(line) <= r.Lines; line++ {
				if lines.has(line) {
					renumbered = renumbered.union(oneLine(r.oldNumber(line)))
				}
			}
		}
		for i := range earlier {
			earlier[i] = renumbered[i] & r.Kept[i]
		}
		if lines.overlaps(r.Heirs) {
			earlier = earlier.union(r.Changed)
		}
		return earlier
	}
	for line := uint32(1); line <= ledger.BillLinesMax; line++ {
		if line < r.Removed && lines.has(line) || line > r.Removed && lines.has(line-1) {
			earlier = earlier.union(oneLine(line))
		}
	}
	return earlier
}

// rewinder follows lines of an item back through its revisions.
type rewinder struct {
	lines     lineSet
	revisions []revision // not yet passed
}

// rewind begins at lines as they were numbered after an entry.
func (v *View) rewind(item ledger.ItemID, lines lineSet, at uint64) *rewinder {
	revisions := v.revisionsOf(item)
	end := sort.Search(len(revisions), func(i int) bool { return revisions[i].Index > at })
	return &rewinder{lines, revisions[:end]}
}

func (v *View) revisionsOf(item ledger.ItemID) []revision {
	return v.revisions.get(item, func(item ledger.ItemID) []revision {
		return all[revision](v.tables, key(keyRevision, item[:]), 0)
	})
}

// revisedAfter reports whether a revision after an entry is still to be passed.
func (r *rewinder) revisedAfter(index uint64) bool {
	return len(r.revisions) > 0 && r.revisions[len(r.revisions)-1].Index > index
}

// to returns the lines as they were numbered after an entry. It never moves forward.
func (r *rewinder) to(index uint64) lineSet {
	for r.revisedAfter(index) {
		last := len(r.revisions) - 1
		if r.revisions[last].isUndo() && last > 0 { // it cancels the restatement before it
			if undone := r.revisions[last-1]; undone.Index <= index {
				return undone.after(r.lines)
			}
			r.revisions = r.revisions[:last-1]
			continue
		}
		r.lines = r.revisions[last].before(r.lines)
		r.revisions = r.revisions[:last]
	}
	return r.lines
}

// parcelLines returns the line of the document at an entry as the first item of its parcel first numbered it.
func (v *View) parcelLines(index uint64) lineSet {
	d := v.reviewed(index)
	if v.err != nil {
		return lineSet{}
	}
	for item, lines := d.Subjects[0], oneLine(d.Line); ; {
		lines = v.rewind(item, lines, index).to(0)
		b := v.birth(item)
		inputs := v.change(b.Index).Inputs
		if b.Parcel == item || len(inputs) == 0 {
			return lines
		}
		item = inputs[0]
		index = b.Index
	}
}

// repeatsClaim reports whether an item has made a claim before, for the same goods.
func (v *View) repeatsClaim(item ledger.ItemID, f fact, earlier []fact) bool {
	return slices.ContainsFunc(earlier, func(e fact) bool {
		if !repeats(e.Claim, f.Claim) {
			return false
		}
		r := v.rewind(item, oneLine(max(f.Line, 1)), f.Index)
		switch {
		case f.Claim.Single && !e.Claim.Single && r.revisedAfter(e.Index):
			return false
		case f.Line == 0 || e.Line == 0:
			return f.Line == e.Line
		}
		return r.to(e.Index).has(e.Line)
	})
}
