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
	return s.byDate(s.Book.Trades(kind))
}

// TradesAbout is like Trades for some items.
func (s *Tracer) TradesAbout(items []ledger.ItemID, kind book.TradeKind) ([]book.Trade, error) {
	return s.byDate(s.Book.TradesAbout(items, kind))
}

func (s *Tracer) byDate(all []book.Trade, err error) ([]book.Trade, error) {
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

// WasKeptInReturn reports whether an item is the pieces that a customer kept while returning others of the same sale.
// One group of events takes back all the pieces, splits them, and releases the kept ones in the next entry.
func (s *Tracer) WasKeptInReturn(item ledger.ItemID) (bool, error) {
	split, isSplitOff, err := s.Book.SplitOf(item)
	if err != nil || !isSplitOff {
		return false, err
	}
	sales, err := s.Book.TradesOf(item, book.CustomerSales)
	if err != nil {
		return false, err
	}
	salesOfLot, err := s.Book.TradesOf(split.From, book.CustomerSales)
	stillStands := func(sale book.Trade) bool { return sale.Entry == split.Entry+1 && sale.TakenBack.IsZero() }
	wasReturnedInPart := func(sale book.Trade) bool { return sale.ReturnedPieces > 0 }
	return slices.ContainsFunc(sales, stillStands) && slices.ContainsFunc(salesOfLot, wasReturnedInPart), err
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
