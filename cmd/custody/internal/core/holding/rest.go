package holding

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// A split uses its lot up, and makes two new items. The one that keeps the stock number is the rest.

// IsRest reports whether an item is the rest of a lot.
func (f *Finder) IsRest(item ledger.ItemID) (bool, error) { return book.Rest.Get(f.Book, item) }

// Rests maps each lot that was split to the item that continues it. It reads all splits of the book.
func (f *Finder) Rests() (map[ledger.ItemID]ledger.ItemID, error) {
	splits, err := f.Book.Splits()
	if err != nil {
		return nil, err
	}
	isRest, err := book.Rest.All(f.Book)
	if err != nil {
		return nil, err
	}
	restOf := map[ledger.ItemID]ledger.ItemID{}
	for item, split := range splits {
		if isRest.Of(item) && split.Entry > splits[split.From].Entry {
			restOf[split.From] = item
		}
	}
	return restOf, nil
}
