package dealer

import (
	"cmp"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// tradeOf returns the trade that an acceptance completes, if the business is its seller or buyer.
// offer is nil if the node does not show it.
func (s *Service) tradeOf(entry client.Entry, accept *custodyv1.Accept, offer *custodyv1.Offer) (t book.Trade, ok bool) {
	t = book.Trade{
		Event: ledger.EventID(accept.Offer), Item: wire.ItemID(accept.Item.GetItem()),
		Entry: entry.Index, At: time.UnixMilli(int64(entry.RecordedAt)),
	}
	switch {
	case !wire.MovesTitle(offer.GetMode()):
		return t, false
	case s.IsMe(accept.From):
		t.Partner = entry.Event.Party
		if offer.Part != nil {
			t.Part = cmp.Or(accept.Received, offer.Part).GetMicrograms()
		}
		if offer.Part != nil && t.Part == 0 { // equal pieces of unknown weight
			t.Note = format.Portion(cmp.Or(accept.Received, offer.Part))
		}
		if got := accept.Received; got != nil && (got.Micrograms != offer.Part.GetMicrograms() || got.Count < offer.Part.GetCount() || offer.Part == nil) {
			t.Note = words.Join("; ", t.Note, "less arrived than was sent; check the price")
		}
		return t, true
	case offer.Part != nil:
		t.Item = ledger.NewItemID(entry.Event.ID, 0)
	}
	t.Purchase = true
	t.Partner = wire.PartyID(accept.From)
	return t, entry.Event.Party == s.Book.Party
}

// Trades returns the trades of a kind by date, each with a name and a total price.
func (s *Service) Trades(kind book.TradeKind) ([]book.Trade, error) {
	all, err := s.Book.Trades(kind)
	s.completeTrades(all)
	slices.SortStableFunc(all, func(a, b book.Trade) int { return a.At.Compare(b.At) })
	return all, err
}

// TradesOf returns an item's trades in the order of the ledger, each with a name and a total price.
func (s *Service) TradesOf(item ledger.ItemID, kind book.TradeKind) ([]book.Trade, error) {
	all, err := s.Book.TradesOf(item, kind)
	s.completeTrades(all)
	return all, err
}

func (s *Service) completeTrades(all []book.Trade) {
	var perCarat []ledger.ItemID
	for _, t := range all {
		if t.Price.Is(money.PerCarat) {
			perCarat = append(perCarat, t.Item)
		}
	}
	rows := s.ReadableRows(perCarat)
	n := s.Namer()
	for i, t := range all {
		t.Price = TotalPrice(t, rows[t.Item])
		all[i] = n.NamedTrade(t)
	}
}

// TotalPrice multiplies out a price per carat. The row is that of the traded item, or nil if the book lacks it.
func TotalPrice(t book.Trade, row *book.Row) money.Price {
	if row == nil || !t.Price.Is(money.PerCarat) {
		return t.Price
	}
	return t.Price.For(1, cmp.Or(t.Part, row.Micrograms))
}
