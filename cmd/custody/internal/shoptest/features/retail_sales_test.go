package features

import (
	"fmt"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestPriceOfEachIsMultiplied(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	chains := s.Do(s.PlanGoods("form=piece count=5", "silver 925 10g form=part count=5"))
	price := Must(money.Parse("677USD each"))
	for count, want := range map[uint32]string{0: "3385 USD", 1: "677 USD", 2: "1354 USD"} {
		if got := Must(s.Retail.PlanSale(ctx, chains, retail.Sale{Price: price, Count: count})).Change().Trade.Price.String(); got != want {
			t.Errorf("%d at %s: sold for %s, want %s", count, price, got, want)
		}
	}
	for _, text := range []string{" each", "5 USD each each", "5 USD/ct each"} {
		if got, err := money.Parse(text); err == nil {
			t.Errorf("money.Parse(%q) = %q, want an error", text, got)
		}
	}
}

func TestSearchByInvoiceTotalsThatInvoice(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	for i, invoice := range []string{"2027-014", "2027-015", "2027-015"} {
		sale := retail.Sale{Customer: "Customer A", Invoice: invoice, Price: money.New(uint64(i+1)*100_00, "USD")}
		s.Do(s.Retail.PlanSale(ctx, s.Stone(fmt.Sprint("D-", i)), sale))
	}
	for text, want := range map[string]string{"2027-015": "2 [500 USD]", "2027-014": "1 [100 USD]", "customer a": "3 [600 USD]"} {
		found := Must(s.Trades.Sales(retail.SalesQuery{Text: text})).Customers
		WantEqual(t, "customers of "+text, len(found), 1)
		WantEqual(t, "sales of "+text, fmt.Sprint(len(found[0].Sales), found[0].Total), want)
	}
}

// No list of a node has a lot that is used up, but its history has the sales of its parts.
func TestNewBookFindsTheTradesOfASplitLot(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	supplier, program, buyer := m.Trader("North Gems"), m.Trader("Example Wholesale"), m.Trader("Corner Shop")
	lot := m.Melee(supplier, false)
	program.AcceptAll(supplier.Ship(shipping.SaleShipment, program, shipping.LineRequest{Item: lot, Price: money.Stored("2000 USD")}))
	buyer.AcceptAll(program.Ship(shipping.SaleShipment, buyer, PartOf(lot, "2ct/100")))
	for _, out := range [][]string{{"mass=6ct count=300", "mass=2ct count=100"}, {"mass=4ct count=200", "mass=2ct count=100"}} {
		p := Must(program.Fresh().Workshop.PlanTransform(ctx, workshop.Transformation{
			Process: custodyv1.Process_PROCESS_SPLIT, Items: []ledger.ItemID{lot}, Out: out,
		}))
		lot = ledger.NewItemID(Must(program.Commit(ctx, "", p))[0].Receipt.Event, 0)
	}
	newBook := m.RestartEmpty(program).Fresh()
	WantEqual(t, "customers", len(Must(newBook.Trades.Sales(retail.SalesQuery{})).Customers), 1)
	WantEqual(t, "purchases", len(Must(newBook.Trades.Purchases(retail.SalesQuery{}))), 1)
}
