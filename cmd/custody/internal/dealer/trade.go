package dealer

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Purchase is what the book keeps of goods that were bought outside the ledger.
type Purchase struct {
	Supplier, Invoice string
	Cost              money.Price
}

// trade returns nil for goods that were not bought, as far as is known.
func (p Purchase) trade(goods *custodyv1.ItemRegister) *book.Trade {
	how := goods.Acquisition
	bought := how == custodyv1.Acquisition_ACQUISITION_TRADE_IN || how == custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
	if !bought && p == (Purchase{}) {
		return nil
	}
	return &book.Trade{Purchase: true, Name: p.Supplier, Invoice: p.Invoice, Price: p.Cost.For(goods.Count, goods.Mass.GetMicrograms())}
}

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
	case s.isMe(accept.From):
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

// trades returns the trades of a kind by date, each with a name and a total price.
func (s *Service) trades(kind book.TradeKind) ([]book.Trade, error) {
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
	n := s.namer()
	for i, t := range all {
		all[i].Price = s.totalPrice(t)
		if t.WithMember() {
			all[i].Name = n.party(t.Partner)
		}
	}
}

// totalPrice multiplies out a price per carat.
func (s *Service) totalPrice(t book.Trade) money.Price {
	if !t.Price.Is(money.PerCarat) {
		return t.Price
	}
	if line, err := s.Item(t.Item); err == nil {
		return t.Price.For(1, cmp.Or(t.Part, line.Micrograms))
	}
	return t.Price
}

// PurchaseRecord is one item that was bought.
type PurchaseRecord struct {
	Day      string `json:"day"`
	Supplier string `json:"supplier,omitempty"`
	Party    string `json:"party,omitempty"` // of a member
	Item     string `json:"item"`
	Goods    string `json:"goods"`
	Cost     string `json:"cost,omitempty"`
	Invoice  string `json:"invoice,omitempty"`
	Event    string `json:"event"`
}

// Purchases lists purchases, oldest first. It asks no node.
func (s *Service) Purchases(q SalesQuery) ([]PurchaseRecord, error) {
	records, _, err := s.LatestPurchases(q, math.MaxInt)
	slices.Reverse(records)
	return records, err
}

// LatestPurchases returns up to limit of Purchases, the latest first, and the number of earlier ones.
// That number includes any whose registration was taken back.
func (s *Service) LatestPurchases(q SalesQuery, limit int) (records []PurchaseRecord, earlier int, err error) {
	if err := q.check(); err != nil {
		return nil, 0, err
	}
	s.reading.Lock()
	all, err := s.readPurchases()
	s.reading.Unlock()
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b cachedTrade) int { return a.At.Compare(b.At) })
	n, records := s.namer(), []PurchaseRecord{}
	for _, cached := range slices.Backward(all) {
		t := *cached.Trade
		if t.WithMember() {
			t.Name = n.party(t.Partner)
		}
		if q != (SalesQuery{}) && (!q.names(t) || !q.covers(t)) {
			continue
		}
		if len(records) == limit {
			earlier++
			continue
		}
		if line, err := s.Item(t.Item); err == nil && line.View.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_VOID {
			continue
		}
		t.Price = s.totalPrice(t)
		r := newSale(s, t)
		records = append(records, PurchaseRecord{
			Day: r.Day, Supplier: t.Name, Party: r.Party, Item: r.Item, Goods: r.Goods, Cost: r.Price, Invoice: t.Invoice, Event: r.Event,
		})
	}
	return records, earlier, err
}

// CostRequest sets the cost and invoice of a purchase. An empty value changes nothing.
type CostRequest struct {
	Item     ledger.ItemID
	Purchase ledger.EventID // zero for the item's latest
	Cost     money.Price
	Invoice  string
}

// SetCost completes or corrects a purchase in the book. Nothing is signed or sent.
func (s *Service) SetCost(r CostRequest) error {
	if r.Cost.IsZero() && r.Invoice == "" {
		return fault.New(fault.Missing, "cost", "expected a cost or an invoice")
	}
	all, err := s.Book.TradesOf(r.Item, book.AllTrades)
	if err != nil {
		return err
	}
	if r.Cost.Is(money.PerCarat, money.PerGram) {
		line, err := s.Item(r.Item)
		if err != nil {
			return err
		}
		partSold := slices.ContainsFunc(all, func(t book.Trade) bool { return t.Part > 0 })
		if partSold || line.Goods.GetCount() > 1 || line.Micrograms == 0 {
			return fault.New(fault.Invalid, "cost", "your book does not keep the weight that you bought: expected the total cost")
		}
		r.Cost = r.Cost.For(line.View.GetMatter().GetCount(), line.Micrograms)
	}
	for _, t := range slices.Backward(all) {
		if t.Purchase && cmp.Or(r.Purchase, t.Event) == t.Event {
			return s.Book.Update(func(tx *book.Tx) error {
				tx.CorrectTrade(t.Event, r.Cost, r.Invoice)
				return nil
			})
		}
	}
	return fault.New(fault.Invalid, "", "your private book has no purchase of %s; keep its cost in a note", s.ItemName(r.Item))
}
