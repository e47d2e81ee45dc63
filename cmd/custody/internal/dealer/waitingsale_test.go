package dealer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
)

// salesByCustomer returns each sale as its cash, its clash, and whether it waits.
func salesByCustomer(s *Service) string {
	all := map[string]string{}
	for _, c := range must(s.Sales(SalesQuery{})).Customers {
		for _, sale := range c.Sales {
			all[sale.Customer] += fmt.Sprintf("%v,%s,%t", c.Cash, sale.Clash, sale.Waiting != "")
		}
	}
	return fmt.Sprint(all)
}

func TestTwoComputersSellOneMemoPiece(t *testing.T) {
	t.Parallel()
	cash := func(amount string) book.Payment { return book.Payment{Means: "cash", Amount: money.Stored(amount)} }
	for _, name := range []string{"both wait", "one is recorded", "record missing", "canceled and paid", "canceled and recorded"} {
		t.Run(name, func(t *testing.T) {
			m, ctx := newMarket(t), t.Context()
			owner, shop := m.trader("North Gems"), m.trader("Corner Shop")
			memo := owner.ship(MemoShipment, shop, m.stones(owner, 1, "100 USD")...)
			item := shop.acceptAll(memo).Lines[0].Item
			counter := m.otherComputer(shop)
			sell := func(s *Service, customer, amount string) {
				s.carryOut(s.PlanMemoSale(ctx, item, Sale{Customer: customer, Price: money.Stored("1000 USD"), Payments: []book.Payment{cash(amount)}}))
			}
			invoice := func() { owner.carryOut(owner.PlanSettlement(ctx, owner.look(memo).Proposed())) }
			want := func(sales string) {
				t.Helper()
				m.syncBooks(shop, counter, shop, shop, counter)
				wantEqual(t, "the office", salesByCustomer(shop), sales)
				wantEqual(t, "the counter", salesByCustomer(counter), sales)
			}

			sell(shop, "A", "700 USD")
			switch name {
			case "both wait":
				sell(counter, "B", "900 USD")
				m.syncBooks(shop, counter, shop)
				invoice()
				want("map[A:[700 USD],sold-twice,true B:[900 USD],sold-twice,true]")
				wantEqual(t, "notices", len(must(shop.namer().waitingSaleNotices())), 2)
				_, err := shop.CancelMemoSale(ctx, item, "")
				wantEqual(t, "canceling either", fault.CodeOf(err), SeveralSales)
				_, err = shop.Pay(ctx, PaymentRequest{Item: item, Payment: cash("1")})
				wantEqual(t, "paying either", fault.CodeOf(err), SeveralSales)
				text := must(shop.CancelMemoSale(ctx, item, "A"))
				for _, value := range []string{"to A", "700 USD", "to B"} {
					wantEqual(t, value+" in "+text, strings.Contains(text, value), true)
				}
				want("map[B:[900 USD],,false]")
			case "one is recorded":
				invoice()
				shop.fresh()
				sell(counter, "B", "900 USD")
				want("map[A:[700 USD],,false B:[900 USD],sold-twice,true]")
				must(shop.CancelMemoSale(ctx, item, ""))
				want("map[A:[700 USD],,false]")
			case "record missing":
				wantEqual(t, "marked as sold", must(shop.Inbox())[0].SaleWaits, true)
				m.syncBooks(shop, counter)
				must(0, counter.BookSyncer().SetOff(true))
				invoice()
				shop.fresh()
				must(0, counter.Sync(ctx))
				wantEqual(t, "without the record", salesByCustomer(counter), "map[A:[700 USD],sold-on-ledger,true]")
				must(0, counter.BookSyncer().SetOff(false))
				want("map[A:[700 USD],,false]")
			case "canceled and recorded":
				m.syncBooks(shop, counter)
				invoice()
				shop.fresh()
				must(counter.CancelMemoSale(ctx, item, ""))
				want("map[A:[],recorded-after-cancel,false]")
				wantEqual(t, "notices", len(must(shop.namer().waitingSaleNotices())), 1)
				must(counter.Pay(ctx, PaymentRequest{Item: item, Payment: cash("700")}))
				want("map[A:[700 USD],,false]")
			case "canceled and paid":
				m.syncBooks(shop, counter)
				must(shop.CancelMemoSale(ctx, item, ""))
				must(counter.Pay(ctx, PaymentRequest{Item: item, Payment: cash("50")}))
				want("map[:[50 USD],paid-after-cancel,true]")
				must(shop.CancelMemoSale(ctx, item, ""))
				want("map[]")
			}
		})
	}
}

func TestPaymentGoesToAResaleThatOnlyTheLedgerHas(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	item := s.stone("A-1")
	s.do(s.PlanSale(ctx, item, Sale{Customer: "A", Price: money.Stored("900 USD")}))
	s.do(s.PlanTakeBack(ctx, item, TakingIn{}))
	other := m.restartEmpty(s)
	other.do(other.PlanSale(ctx, item, Sale{}))
	must(s.fresh().Pay(ctx, PaymentRequest{Item: item.Item, Payment: book.Payment{Means: "cash", Amount: money.Stored("50 USD")}}))
	wantEqual(t, "sales", salesByCustomer(s), "map[:[50 USD],,false A:[],,false]")
}
