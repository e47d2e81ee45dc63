package lineage

import (
	"cmp"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// PurchaseCache holds the purchases of the items that a search has come across. It is safe for concurrent use.
type PurchaseCache struct {
	book      *book.Book
	ancestors book.Splits

	mu     sync.Mutex
	byItem map[ledger.ItemID][]book.Trade // guarded by mu
}

// NewPurchaseCache returns an empty cache, which loads the ancestors of an item together with the item.
func (s *Tracer) NewPurchaseCache(ancestors book.Splits) *PurchaseCache {
	return &PurchaseCache{book: s.Book, ancestors: ancestors, byItem: map[ledger.ItemID][]book.Trade{}}
}

// Load reads what the cache lacks of some items and their ancestors, in one query.
func (c *PurchaseCache) Load(items ...ledger.ItemID) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	isLoaded := func(item ledger.ItemID) bool {
		_, has := c.byItem[item]
		return has
	}
	var missing []ledger.ItemID
	for _, item := range items {
		for ; !isLoaded(item); item = cmp.Or(c.ancestors[item].From, item) {
			c.byItem[item], missing = nil, append(missing, item)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	trades, err := c.book.TradesAbout(missing, book.Purchases)
	for _, t := range trades {
		c.byItem[t.Item] = append(c.byItem[t.Item], t)
	}
	return err
}

// Of returns the purchases of an item that was loaded, in the order of the ledger.
func (c *PurchaseCache) Of(item ledger.ItemID) []book.Trade {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byItem[item]
}
