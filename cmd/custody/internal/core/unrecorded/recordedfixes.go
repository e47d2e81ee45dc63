package unrecorded

import (
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// recordedFix is a fix that has put the book's corrections of an item on the ledger; see book.CorrectionsRecorded.
type recordedFix struct {
	item ledger.ItemID
	size uint64 // of the ledger before the fix
	// mixed says that the goods at hand were made of the fixed item and perhaps of others, as in a melt.
	mixed bool
}

// recordedFixes returns the fixes that are in the record of each item: its own, and the earlier fixes of the goods that
// it was made of.
func (s *Finder) recordedFixes(splits book.Splits) (map[ledger.ItemID][]recordedFix, error) {
	notes, err := book.CorrectionsRecorded.All(s.Book)
	if err != nil || len(notes) == 0 {
		return nil, err
	}
	sizes := map[ledger.ItemID]uint64{}
	for subject, size := range notes {
		if item, err := ledger.ParseItemID(subject); err == nil {
			sizes[item] = size
		}
	}
	heirs, err := s.lineage.HeirsOf(slices.Collect(maps.Keys(sizes)))
	if err != nil {
		return nil, err
	}
	rows, err := s.Book.RowsByID(slices.Concat(slices.Collect(maps.Values(heirs))...))
	if err != nil {
		return nil, err
	}
	all := map[ledger.ItemID][]recordedFix{}
	for item, size := range sizes {
		all[item] = append(all[item], recordedFix{item: item, size: size})
		for _, heir := range heirs[item] {
			if row := rows[heir]; row != nil && row.View.GetRegisteredIndex() >= size {
				isSplitOff := slices.ContainsFunc(splits.Of(heir), func(split book.Split) bool { return split.From == item })
				all[heir] = append(all[heir], recordedFix{item: item, size: size, mixed: !isSplitOff})
			}
		}
	}
	return all, nil
}

// isRecorded reports whether one of some fixes has put a correction, which was noted on source, on the ledger. A mixture
// may also have other parts of a corrected lot, so there only a fix of the source itself counts.
func isRecorded(fixes []recordedFix, source ledger.ItemID, c book.Correction) bool {
	return slices.ContainsFunc(fixes, func(fix recordedFix) bool {
		return c.Size <= fix.size && (!fix.mixed || fix.item == source)
	})
}
