package retail

import (
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// ListedSale is a sale in a flat list.
type ListedSale struct {
	SaleRecord
	Stock string // of the sold item
	// Position orders the list as text. It is still a place in the list after the sale has been voided.
	Position string
}

// SalesPage returns up to limit sales, the latest first, that follow a Position; "" is the start. Unlike Sales, it
// leaves out a customer's sales that the query does not name. It needs no node.
func (s *Trades) SalesPage(q SalesQuery, after string, limit int) ([]ListedSale, error) {
	if err := q.check(); err != nil {
		return nil, err
	}
	all, err := s.allSales()
	if err != nil {
		return nil, err
	}
	if all, err = s.WithWaitingSales(all); err != nil {
		return nil, err
	}
	byPosition := map[string]*book.Trade{}
	for i, sale := range all {
		position := fmt.Sprintf("%015d.%s.%s", max(sale.At.UnixMilli(), 0), sale.Event, sale.Item)
		if (after == "" || position < after) && q.names(sale) && q.covers(sale) {
			byPosition[position] = &all[i]
		}
	}
	positions := slices.Sorted(maps.Keys(byPosition))
	slices.Reverse(positions)
	positions = positions[:min(limit, len(positions))]

	var items []ledger.ItemID
	for _, position := range positions {
		items = append(items, byPosition[position].Item)
	}
	goods, err := s.core.Stock.ItemsByID(items)
	if err != nil {
		return nil, err
	}
	page := make([]ListedSale, len(positions))
	for i, position := range positions {
		sale := *byPosition[position]
		page[i] = ListedSale{SaleRecord: newSale(sale, asSold(sale, goods[sale.Item])), Position: position}
		if sold := goods[sale.Item]; sold != nil {
			page[i].Stock = sold.Stock
		}
	}
	return page, nil
}
