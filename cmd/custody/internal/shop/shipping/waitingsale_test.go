package shipping_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// salesByCustomer returns each sale as its cash, its clash, and whether it waits.
func salesByCustomer(s *Shop) string {
	all := map[string]string{}
	for _, c := range Must(s.Trades.Sales(retail.SalesQuery{})).Customers {
		for _, sale := range c.Sales {
			all[sale.Customer] += fmt.Sprintf("%v,%s,%t", c.Cash, sale.Clash, sale.Waiting != "")
		}
	}
	return fmt.Sprint(all)
}

func TestTwoComputersSellOneMemoPiece(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	cash := func(amount string) book.Payment { return book.Payment{Means: "cash", Amount: money.Stored(amount)} }
	for _, name := range []string{"both wait", "one is recorded", "record missing", "canceled and paid", "canceled and recorded"} {
		t.Run(name, func(t *testing.T) {
			m, ctx := NewMarket(t), t.Context()
			owner, shop := m.Trader("North Gems"), m.Trader("Corner Shop")
			memo := owner.Ship(shipping.MemoShipment, shop, m.Stones(owner, 1, "100 USD")...)
			item := shop.AcceptAll(memo).Lines[0].Item
			counter := m.OtherComputer(shop)
			sell := func(s *Shop, customer, amount string) {
				s.CarryOut(s.Memos.PlanMemoSale(ctx, item, retail.Sale{
					Customer: customer, Price: money.Stored("1000 USD"), Payments: []book.Payment{cash(amount)},
				}))
			}
			invoice := func() { owner.CarryOut(owner.Memos.PlanSettlement(ctx, owner.SyncedShipment(memo).Proposed())) }
			want := func(sales string) {
				t.Helper()
				m.SyncBooks(shop, counter, shop, shop, counter)
				WantEqual(t, "the office", salesByCustomer(shop), sales)
				WantEqual(t, "the counter", salesByCustomer(counter), sales)
			}

			sell(shop, "A", "700 USD")
			switch name {
			case "both wait":
				sell(counter, "B", "900 USD")
				m.SyncBooks(shop, counter, shop)
				invoice()
				want("map[A:[700 USD],sold-twice,true B:[900 USD],sold-twice,true]")
				WantEqual(t, "notices", len(Must(shop.Retail.WaitingSaleNotices())), 2)
				_, err := shop.Memos.CancelMemoSale(ctx, item, "")
				WantEqual(t, "canceling either", fault.CodeOf(err), retail.SeveralSales)
				_, err = shop.Payments.Pay(ctx, retail.PaymentRequest{Item: item, Payment: cash("1")})
				WantEqual(t, "paying either", fault.CodeOf(err), retail.SeveralSales)
				text := Must(shop.Memos.CancelMemoSale(ctx, item, "A"))
				for _, value := range []string{"to A", "700 USD", "to B"} {
					WantEqual(t, value+" in "+text, strings.Contains(text, value), true)
				}
				want("map[B:[900 USD],,false]")
			case "one is recorded":
				invoice()
				shop.Fresh()
				sell(counter, "B", "900 USD")
				want("map[A:[700 USD],,false B:[900 USD],sold-twice,true]")
				Must(shop.Memos.CancelMemoSale(ctx, item, ""))
				want("map[A:[700 USD],,false]")
			case "record missing":
				WantEqual(t, "marked as sold", Must(shop.Stock.Inbox())[0].SaleWaits, true)
				m.SyncBooks(shop, counter)
				Must(0, counter.Syncer.BookSyncer().SetOff(true))
				invoice()
				shop.Fresh()
				Must(0, counter.Sync(ctx))
				WantEqual(t, "without the record", salesByCustomer(counter), "map[A:[700 USD],sold-on-ledger,true]")
				Must(0, counter.Syncer.BookSyncer().SetOff(false))
				want("map[A:[700 USD],,false]")
			case "canceled and recorded":
				m.SyncBooks(shop, counter)
				invoice()
				shop.Fresh()
				Must(counter.Memos.CancelMemoSale(ctx, item, ""))
				want("map[A:[],recorded-after-cancel,false]")
				WantEqual(t, "notices", len(Must(shop.Retail.WaitingSaleNotices())), 1)
				Must(counter.Payments.Pay(ctx, retail.PaymentRequest{Item: item, Payment: cash("700")}))
				want("map[A:[700 USD],,false]")
			case "canceled and paid":
				m.SyncBooks(shop, counter)
				Must(shop.Memos.CancelMemoSale(ctx, item, ""))
				Must(counter.Payments.Pay(ctx, retail.PaymentRequest{Item: item, Payment: cash("50")}))
				want("map[:[50 USD],paid-after-cancel,true]")
				Must(shop.Memos.CancelMemoSale(ctx, item, ""))
				want("map[]")
			}
		})
	}
}

func TestPaymentGoesToAResaleThatOnlyTheLedgerHas(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	item := s.Stone("A-1")
	s.Do(s.Retail.PlanSale(ctx, item, retail.Sale{Customer: "A", Price: money.Stored("900 USD")}))
	s.Do(s.Returns.PlanTakeBack(ctx, item, retail.TakingIn{}))
	other := m.RestartEmpty(s)
	other.Do(other.Retail.PlanSale(ctx, item, retail.Sale{}))
	Must(s.Fresh().Payments.Pay(ctx, retail.PaymentRequest{
		Item: item.Item, Payment: book.Payment{Means: "cash", Amount: money.Stored("50 USD")},
	}))
	WantEqual(t, "sales", salesByCustomer(s), "map[:[50 USD],,false A:[],,false]")
}
