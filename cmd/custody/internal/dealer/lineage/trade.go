package lineage

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
)

// Trades returns the trades of a kind by date, each with a name and a total price.
func (s *Tracer) Trades(kind book.TradeKind) ([]book.Trade, error) {
	all, err := s.Book.Trades(kind)
	if err == nil {
		err = s.completeTrades(all)
	}
	slices.SortStableFunc(all, func(a, b book.Trade) int { return a.At.Compare(b.At) })
	return all, err
}

// TradesOf returns an item's trades in the order of the ledger, each with a name and a total price.
func (s *Tracer) TradesOf(item ledger.ItemID, kind book.TradeKind) ([]book.Trade, error) {
	all, err := s.Book.TradesOf(item, kind)
	if err == nil {
		err = s.completeTrades(all)
	}
	return all, err
}

// completeTrades fills in the partners' names, and turns prices per carat into totals.
func (s *Tracer) completeTrades(all []book.Trade) (err error) {
	var perCarat []ledger.ItemID
	for _, t := range all {
		if t.Price.Is(money.PerCarat) {
			perCarat = append(perCarat, t.Item)
		}
	}
	var rows map[ledger.ItemID]*book.Row
	if perCarat != nil {
		if rows, err = s.Book.RowsByID(perCarat); err != nil {
			return err
		}
	}
	n := s.Namer()
	for i, t := range all {
		t.Price = TotalPrice(t, rows[t.Item])
		all[i] = n.NamedTrade(t)
	}
	return n.Err
}

// TotalPrice multiplies out a price per carat. The row is that of the traded item, or nil if the book lacks it.
func TotalPrice(t book.Trade, row *book.Row) money.Price {
	if row == nil || !t.Price.Is(money.PerCarat) {
		return t.Price
	}
	return t.Price.For(1, cmp.Or(t.Part, row.Micrograms))
}
