package retail

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// This file completes the sales of a holding with what only this package knows: credits that are set off, and sales that wait.

// salesUnder returns the standing sales of holding.Holding.Sales, with their credits set off, followed by the waiting sales
// under the same number.
func (s *Trades) salesUnder(number string) ([]book.Trade, error) {
	h, err := s.core.Holdings.Of(number)
	if err != nil {
		return nil, err
	}
	sales, err := h.Sales()
	if err != nil {
		return nil, err
	}
	recorded := sales.Standing
	if slices.ContainsFunc(recorded, book.Trade.WithMember) { // another line's credit may pay for such a sale
		isUnder := map[ledger.EventID]bool{}
		for _, sale := range recorded {
			isUnder[sale.Event] = true
		}
		if recorded, err = s.allSales(); err != nil {
			return nil, err
		}
		recorded = slices.DeleteFunc(recorded, func(sale book.Trade) bool { return !isUnder[sale.Event] })
	}
	waiting, err := s.WaitingSales()
	if err != nil {
		return nil, err
	}
	for _, sale := range waiting {
		if holding.IsSoldAs(sale.Trade, h.Number) {
			recorded = append(recorded, sale.trade())
		}
	}
	return recorded, nil
}

// withSalesUnder adds to the sales of an item the other sales that were made under a stock number, and still stand.
// The result is in the order of the ledger, with waiting sales last. A sale in several parts is represented by one
// part, which is that of the item if there is such a part.
func (s *Trades) withSalesUnder(name string, own []book.Trade) ([]book.Trade, error) {
	others, err := s.salesUnder(name)
	if err != nil || len(others) == 0 {
		return own, err
	}
	sales := slices.Clone(own)
	for _, other := range others {
		represents := func(sale book.Trade) bool { return sale.TakenBack.IsZero() && holding.AreOneSale(sale, other) }
		if other.TakenBack.IsZero() && !slices.ContainsFunc(sales, represents) {
			sales = append(sales, other)
		}
	}
	// A waiting sale has no entry, and its 0 wraps around to the highest number.
	slices.SortStableFunc(sales, func(a, b book.Trade) int { return cmp.Compare(a.Entry-1, b.Entry-1) })
	return sales, nil
}

// splitAtItem divides sales into those that were made before an item's first sale, and the rest.
// If the item has no sale, all are in the rest.
func splitAtItem(sales []book.Trade, item ledger.ItemID) (earlier, rest []book.Trade) {
	at := max(0, slices.IndexFunc(sales, func(sale book.Trade) bool { return sale.Item == item }))
	return sales[:at:at], sales[at:]
}

// OtherParts returns the other trades of a sale in several parts, except for those that were voided or taken back.
func (s *Trades) OtherParts(sale book.Trade) ([]book.Trade, error) {
	if holding.MarkOf(sale).Sale == "" {
		return nil, nil
	}
	sales, err := s.salesUnder(holding.MarkOf(sale).Number)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(sales, func(other book.Trade) bool {
		return other.Event == sale.Event || !holding.AreOneSale(other, sale) || !other.TakenBack.IsZero()
	}), nil
}

// goodsOfSales names the items of sales by their ids, which front ends replace with their names.
func goodsOfSales(sales []book.Trade) string {
	var items []string
	for _, sale := range sales {
		items = append(items, sale.Item.String())
	}
	return words.Some(items, namedItemsMax, "and")
}

// namedItemsMax is how many items a message names.
const namedItemsMax = 5
