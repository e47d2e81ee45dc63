package api

import (
	"net/http"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/ledger"
)

// attemptsMax limits how often one request is tried while other programs take parts of its lots.
const attemptsMax = 3

// lookup is a stock number that a request has used, with the item that had the number then.
type lookup struct {
	number string
	prefer []stock.State
	item   ledger.ItemID
}

// followLots runs a write, and runs it again if it failed and one of its stock numbers has passed to another item.
// That happens whenever another program takes a part of a lot, because the rest of the lot gets a new id.
func (c *call) followLots(run func() error) error {
	for range attemptsMax {
		c.lookups = nil
		c.leftOut = nil
		err := run()
		if err == nil || len(c.lookups) == 0 || c.problemOf(err).Status >= http.StatusInternalServerError {
			return err
		}
		if !c.hasStaleLookup() {
			return err
		}
	}
	return newProblem(http.StatusServiceUnavailable, planning.ItemChanged, "other programs keep taking parts of this lot; send this again")
}

// hasStaleLookup reports whether a stock number of the request now names another item.
func (c *call) hasStaleLookup() bool {
	isStale := false
	err := c.shop.WhileLotsRest(c.ctx, func() error {
		for _, used := range c.lookups {
			item, err := c.shop.Holdings.ResolveItem(c.ctx, "stock:"+used.number, used.prefer...)
			if err != nil {
				return err
			}
			isStale = isStale || item != used.item
		}
		return nil
	})
	return err == nil && isStale
}

// currentItems is like items, for a write that does not go through perform.
func (c *call) currentItems(names []string) (ids []ledger.ItemID, err error) {
	if len(names) == 0 {
		return nil, nil
	}
	err = c.shop.WhileLotsRest(c.ctx, func() (err error) {
		ids, err = c.items(names)
		return err
	})
	return ids, err
}
