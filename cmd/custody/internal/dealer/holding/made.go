package holding

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
)

// MadeLinks returns the item that goods were made from alone, as a stone is from its rough, and the items that were
// made from the goods in that way. The rest of a lot also has what was made from parts of the lot. Each list has only
// items that the book has a copy of.
func (f *Finder) MadeLinks(item ledger.ItemID) (from, into []ledger.ItemID, _ error) {
	splits, splitsErr := f.Book.Splits()
	descents, descentsErr := f.Book.Descents()
	isRest, err := f.IsRest(item)
	if err := cmp.Or(splitsErr, descentsErr, err); err != nil {
		return nil, nil, err
	}
	lot := splits.LotOf(item)
	if source, wasMade := descents[lot]; wasMade {
		from = append(from, source.From)
	}
	for product, source := range descents {
		if _, isPart := splits[product]; isPart {
			continue
		}
		if source.From == item || isRest && splits.LotOf(source.From) == lot {
			into = append(into, product)
		}
	}
	rows, err := f.Book.RowsByID(slices.Concat(from, into))
	isUnknown := func(id ledger.ItemID) bool { return rows[id] == nil }
	return slices.DeleteFunc(from, isUnknown), slices.DeleteFunc(into, isUnknown), err
}
