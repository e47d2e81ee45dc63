package enroll

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func (c counter) carryOut(p *shipping.ShipmentPlan, err error) string {
	c.t.Helper()
	noError(c.t, err)
	plan := func() (*planning.Batch, error) { return shipping.OfShipment(p, nil) }
	return must(c.Outbox.Execute(c.t.Context(), outbox.Operation{Plan: plan, Decide: outbox.AcceptAll})).Shipment
}

// deliver ships an item for 100 EUR, and has it accepted.
func (c counter) deliver(kind shipping.ShipmentKind, to counter, item ledger.ItemID) {
	r := shipping.ShipmentRequest{
		Kind: kind, To: to.Book.Party, Lines: []shipping.LineRequest{{Item: item, Price: money.Stored("100 EUR")}},
	}
	if kind == shipping.MemoShipment {
		r.Until = c.Now().AddDate(0, 0, 30)
	}
	id := c.carryOut(c.Shipping.PlanShipment(c.t.Context(), r))
	to.carryOut(to.Receiving.PlanAnswer(c.t.Context(), shipping.ShipmentAnswer{Shipment: id, All: true}))
}

func (g *guild) shop() counter {
	a, _ := g.member()
	return g.counter(a)
}

func syncBooks(all ...counter) {
	for _, c := range all {
		noError(c.t, c.SyncBook(c.t.Context()))
	}
}

func (c counter) wantUnpaid(want string) {
	c.t.Helper()
	if sales := must(c.Book.Trades(book.Sales)); len(sales) != 1 || retail.Unpaid(sales[0]).String() != want {
		c.t.Fatalf("sales %+v, want one with %s unpaid", sales, want)
	}
}

func card(amount string) book.Payment {
	return book.Payment{Means: "card", Amount: money.Stored(amount)}
}

var saleWithDeposit = retail.Sale{Customer: "Customer A", Price: money.Stored("900 EUR"), Payments: []book.Payment{card("100")}}

func TestLostMemoSale(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	owner, shop := g.shop(), g.shop()
	item := owner.stone("A").Item
	owner.deliver(shipping.MemoShipment, shop, item)
	syncBooks(shop)
	restore := g.backUp()
	shop.carryOut(shop.Memos.PlanMemoSale(ctx, item, saleWithDeposit))
	owner.deliver(shipping.MemoSaleShipment, shop, item)
	shop.wantStock()
	restore()
	syncBooks(shop)
	_, err := shop.Memos.PlanMemoSale(ctx, item, retail.Sale{})
	wantCode(t, err, business.SoldBefore)
	owner.recordAgain(1)
	shop.do(shop.Receiving.PlanReceipt(ctx, stock.Target{Item: item}, shipping.Receipt{}))
	syncBooks(shop)
	shop.recordAgain(1)
	shop.wantUnpaid("800 EUR")
}

func TestLatePaymentsFollowASaleThatIsRecordedAgain(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	a, _ := g.member()
	office, till := g.counter(a), g.counter(g.addComputer(a, "Till", "all"))
	must(till.Signer())
	stone := office.stone("A")
	restores := []func(){g.backUp(), g.backUp()}
	office.do(office.Retail.PlanSale(ctx, stone, saleWithDeposit))
	syncBooks(office, till)
	for _, restore := range restores {
		restore()
		office.recordAgain(1)
	}
	must(till.Payments.RemovePayment(ctx, retail.PaymentRequest{Item: stone.Item}))
	must(till.Payments.Pay(ctx, retail.PaymentRequest{Item: stone.Item, Payment: card("30")}))
	syncBooks(till, office, till)
	office.wantUnpaid("870 EUR")
	till.wantUnpaid("870 EUR")
}

func TestLostInvoiceOutlivesItsComputer(t *testing.T) {
	suitetest.NeedLong(t)
	g := newGuild(t, honest)
	a, sheet := g.member()
	seller, buyer := g.counter(a), g.shop()
	stone := seller.stone("A")
	restore := g.backUp()
	seller.deliver(shipping.SaleShipment, buyer, stone.Item)
	syncBooks(seller, seller)
	restore()
	a = g.computer()
	must(g.recoverOn(a, sheet))
	seller = g.counter(a)
	seller.recordAgain(1)
	buyer.do(buyer.Receiving.PlanReceipt(t.Context(), stone, shipping.Receipt{}))
	seller.wantStock()
	seller.wantUnpaid("100 EUR")
}

func TestWaitingSaleOfALostMemo(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	owner, shop := g.shop(), g.shop()
	stone := owner.stone("A")
	restore := g.backUp()
	owner.deliver(shipping.MemoShipment, shop, stone.Item)
	syncBooks(shop)
	shop.carryOut(shop.Memos.PlanMemoSale(ctx, stone.Item, saleWithDeposit))
	restore()
	wantClash := func(want retail.SaleClash) {
		syncBooks(shop)
		if got := must(shop.Trades.Sales(retail.SalesQuery{})).Customers[0].Sales[0].Clash; got != want {
			t.Errorf("clash %q, want %q", got, want)
		}
	}
	wantClash(retail.MemoLost)
	owner.recordAgain(1)
	shop.do(shop.Receiving.PlanReceipt(ctx, stone, shipping.Receipt{}))
	wantClash("")
	owner.deliver(shipping.MemoSaleShipment, shop, stone.Item)
	shop.wantUnpaid("800 EUR")
}

func TestWaitingSaleFollowsLostGoods(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, end := range []string{"invoice", "cancel"} {
		t.Run(end, func(t *testing.T) {
			g, ctx := newGuild(t, honest), t.Context()
			owner, shop := g.shop(), g.shop()
			restores := []func(){g.backUp(), g.backUp()}
			stone := owner.stone("A")
			shop.acceptAll(owner.ship(shipping.MemoShipment, shop, stone))
			syncBooks(shop)
			shop.carryOut(shop.Memos.PlanMemoSale(ctx, stone.Item, saleWithDeposit))
			var memo *shipping.Shipment
			for _, restore := range restores {
				restore()
				owner.recordAgain(2)
				syncBooks(shop)
				shop.recordAgain(1)
				shop.Service.CopyWrites(ctx)
				memo = owner.wantShipment("1 kept", "100 EUR")
			}
			item := memo.Lines[0].Received
			_, err := shop.Memos.PlanMemoSale(ctx, item, retail.Sale{})
			wantCode(t, err, stock.SoldAlready)
			must(shop.Payments.Pay(ctx, retail.PaymentRequest{Item: item, Payment: card("30")}))
			if end == "cancel" {
				must(shop.Memos.CancelMemoSale(ctx, item, ""))
				shop.wantShipment("1 held", "100 EUR")
				owner.wantShipment("1 held", "100 EUR")
				return
			}
			owner.carryOut(owner.Memos.PlanSettlement(ctx, memo.Proposed()))
			shop.carryOut(shop.Memos.PlanSettlement(ctx, shop.wantShipment("1 invoiced", "100 EUR").Proposed()))
			shop.wantStock()
			shop.wantUnpaid("770 EUR")
		})
	}
}

func TestPaymentForASaleThatOnlyTheLedgerHas(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	a, _ := g.member()
	office, till := g.counter(a), g.counter(g.addComputer(a, "Till", "all"))
	stone := office.stone("A")
	r := retail.PaymentRequest{Item: stone.Item, Payment: card("30 EUR")}
	_, err := office.Payments.Pay(ctx, r)
	wantCode(t, err, retail.NoSale)
	noError(t, till.Syncer.BookSyncer().SetOff(true))
	till.do(till.Retail.PlanSale(ctx, stone, saleWithDeposit))
	must(office.Payments.Pay(ctx, r))
	office.wantUnpaid("")
	noError(t, till.Syncer.BookSyncer().SetOff(false))
	syncBooks(office, till, office)
	for _, c := range []counter{office, till} {
		c.wantUnpaid("770 EUR")
		if got := must(c.Book.Trades(book.Sales))[0].Name; got != saleWithDeposit.Customer {
			t.Errorf("the customer is %q", got)
		}
	}
}
