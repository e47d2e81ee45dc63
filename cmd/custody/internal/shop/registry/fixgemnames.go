package registry

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file keeps the shop's names of the gems that the ledger calls "other" in step with a fix.

var gemNamesNote = book.DetailNote(format.GemNamesKey)

// carryGemNames has the item's plan store the names that its gems have after the fix.
func (r *record) carryGemNames(d *draft) {
	before, after := r.gemNames(d)
	stored := format.GemNamesIn(r.Goods.Details)
	wouldInherit := stored.In(d.goods).String() != after // a new gem must not get the name of one that was removed
	if before != after || wouldInherit {
		r.NoteUntilUndone(gemNamesNote.Note(r.Item, after), stored.String())
	}
}

// renameGems has the book keep a fix that changes nothing on the record, and reports whether that fix renames a gem.
func (r *record) renameGems(d *draft) bool {
	before, after := r.gemNames(d)
	if before == after || after == "" {
		return false
	}
	r.kept = []book.Note{gemNamesNote.Note(r.Item, after)}
	r.change = "your book's name for its gems was " + cmp.Or(before, "not given") + ", now " + after
	return true
}

// gemNames returns the names before and after a fix, as the book stores them. A line keeps its name unless the fix gives
// it another material.
func (r *record) gemNames(d *draft) (before, after string) {
	stored := format.GemNamesIn(r.Goods.Details)
	changed := d.values.Against(typedgoods.ValuesOf(r.goods))
	renamed := format.NameGems(d.goods, func(line int) string {
		line = lineBeforeFix(line, d.dropped)
		value := "material"
		if line > 0 {
			value = typedgoods.LinePrefix(line) + value
		}
		if stones := parse.Stones(changed[value]); len(stones) > 0 {
			return parse.OtherGem(stones[0].Name).Name
		}
		return stored.OfLine(r.goods, line)
	})
	return stored.In(r.goods).String(), renamed.String()
}

// lineBeforeFix returns the number by which a fix has named a line of the fixed goods, or 0 for 0.
func lineBeforeFix(line int, dropped []*custodyv1.DroppedLine) int {
	var removed book.RemovedLines
	for _, d := range dropped {
		removed = append(removed, d.Line)
	}
	return int(removed.Stable(uint32(line)))
}
