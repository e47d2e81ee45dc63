package features

import (
	"fmt"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
)

// The caches read only what has changed, which must give what a new program reads.
func TestCachedStockEqualsAFreshOne(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	view := func(s *Shop) (text string) {
		for _, q := range []dealer.Query{{}, {Text: "example", Past: true}} {
			for _, r := range Must(s.Table(dealer.TableQuery{Query: q, Sort: "price"})).Rows {
				text += fmt.Sprintln(r.Label, r.Name, r.Price, r.State, r.Kind, r.Mass, r.Count, r.Supplier, r.Invoice, r.Bought)
			}
		}
		for _, material := range Must(s.Supplier.Materials()) {
			text += fmt.Sprintln(material.Stock, material.Quantity, material.Supplier, material.Invoice)
		}
		return text + fmt.Sprint(Must(s.Retail.Purchases(retail.SalesQuery{})))
	}
	var stone dealer.Target
	write := func(change func(*book.Tx)) {
		Must(0, s.Book.Update(func(tx *book.Tx) error { change(tx); return nil }))
	}
	before := view(s)
	for i, change := range []func(){
		func() { stone = s.Stone("B-1") },
		func() { s.Melee(t, "A-1") },
		func() { Must(0, s.SetLabel(stone.Item, dealer.Label{Stock: "A-0", Price: money.Stored("5 EUR")})) },
		func() {
			write(func(tx *book.Tx) {
				tx.AddTrade(book.Trade{Event: ledger.EventID{1}, Item: stone.Item, Purchase: true, Name: "Example Gems", Entry: 1})
			})
		},
		func() { Must(0, s.Retail.SetCost(retail.CostRequest{Item: stone.Item, Invoice: "4411"})) },
		func() { s.Take(t, "A-1", 12) },
		func() {
			write(func(tx *book.Tx) {
				tx.SetPrivate(stone.Item, book.Private{Name: "changed before the log was trimmed"})
				for n := range 2500 {
					tx.SetNote("filler", "", fmt.Sprint(n))
				}
			})
		},
		func() { s.Do(s.Retail.PlanSale(ctx, stone, retail.Sale{Country: "BE"})) },
	} {
		change()
		got, want := view(s.Fresh()), view(NewShop(&dealer.Service{Book: s.Book, Config: s.Config}))
		if got != want || got == before {
			t.Fatalf("after change %d:\n%s\nwant\n%s", i, got, want)
		}
		before = got
	}
}
