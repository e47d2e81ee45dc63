package shipping_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestLineListLeavesNoAmountUnread(t *testing.T) {
	for _, list := range []string{
		"Stock number,Prize,Currency\nA,9000,EUR",
		"Stock number,Prize\nA,\nB,9000",
		"Stock number;Preis\nA;9.000,50 €",
		"Stock number,Net\nA,USD 900/ct",
		"Stock number,Wt,Price\nA,2.5ct,9 EUR",
		"Stock number,,Note\nA,9000,x",
		"Stock,Price,Currency\nA,9 USD/ct,EUR",
		"Stock,Part,Quantity\nA,2ct,10",
	} {
		lines, err := shipping.ReadLineList([]byte(list), "")
		if refused, ok := errors.AsType[*fault.Error](err); !ok || refused.Code != fault.Invalid || refused.Field != "list" || lines != nil {
			t.Errorf("%q: %v, %v; want a refusal", list, lines, err)
		}
	}
	for list, price := range map[string]string{
		"Stock;Price;Currency\nA;$1\u00a0410,50;CAD":                       "1 410,50 CAD",
		"Stock,Price,Currency\nA,9 USD each,$":                             "9 USD each",
		"#,Stock,Report No,Length mm,Clar,Price\n1,A,2300017,6.4,VS1,9EUR": "9EUR",
	} {
		lines, err := shipping.ReadLineList([]byte(list), "")
		if want := []shipping.TypedLine{{Row: 2, Item: "A", Price: price}}; err != nil || !slices.Equal(lines, want) {
			t.Errorf("%q: %v, %v; want %v", list, lines, err, want)
		}
	}
}

func TestPartsAreCheckedWhenPlanned(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	melee, chains := seller.Lots(t)
	for _, c := range []struct {
		item                 ledger.ItemID
		label, part, example string
	}{
		{melee, "M", "12", "0.24ct/12"}, {melee, "M", "1ct", "1ct/50"}, {melee, "M", "11ct/5", "5ct/250"},
		{melee, "M", "1ct/500", "5ct/250"}, {chains, "C", "11", "5"}, {chains, "C", "15g", "3"}, {chains, "C", "16g/3", "3"},
	} {
		plan := func(part string) (*shipping.ShipmentPlan, error) {
			line := shipping.LineRequest{Item: c.item, Part: Must(typedgoods.PortionOrCount(part)), Price: money.Stored("10 EUR")}
			return seller.Shipping.PlanShipment(t.Context(), shipping.ShipmentRequest{
				Kind: shipping.SaleShipment, To: buyer.Book.Party, Lines: []shipping.LineRequest{line},
			})
		}
		_, err := plan(c.part)
		if err == nil || !strings.HasPrefix(err.Error(), c.label) || !strings.Contains(err.Error(), "as in "+c.example) {
			t.Errorf("%s=%s: %v", c.label, c.part, err)
		}
		id := seller.CarryOut(plan(c.example)).Shipment // the ledger takes the example
		seller.CarryOut(seller.Shipping.PlanShipmentWithdrawal(t.Context(), id))
	}
}

func TestOfferedPartOfMetal(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	_, chains := seller.Lots(t)
	terms := client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE, Part: &custodyv1.Portion{Count: 3}}
	sent := Must(seller.Shipping.PlanOffer(ctx, stock.Target{Item: chains}, shipping.Sending{OfferTerms: terms}))
	seller.Do(sent, nil)
	WantText(t, sent.Text, "only 15 g, 3 pieces")
	WantText(t, Must(buyer.Fresh().Stock.Inbox())[0].Text, "only 15 g, 3 pieces")
	origin := Must(buyer.Receiving.Incoming(ctx, Must(buyer.Shipments.Shipments(1))[0].ID)).Lines[0].Origin
	WantEqual(t, "origin", strings.Join(origin, "; "),
		"the 15 g offered, out of a parcel of gold: origin unknown; other metal: origin unknown")

	_, err := seller.Shipping.PlanShipment(ctx, shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, To: terms.To, Lines: []shipping.LineRequest{{Item: chains, Part: terms.Part}},
	})
	WantText(t, err, "locks the whole lot")
	if f, ok := errors.AsType[*fault.Error](err); !ok || f.Code != business.ItemSent || f.Values["variant"] != "part" {
		t.Errorf("refusal: %#v", f)
	}
}

func TestPaymentsStayWithAWaitingSale(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	owner, shop := m.Trader("North Gems"), m.Trader("Corner Shop")
	id := owner.Ship(shipping.MemoShipment, shop, m.Stones(owner, 1, "100 USD")...)
	item := shop.AcceptAll(id).Lines[0].Item
	shop.CarryOut(shop.Memos.PlanMemoSale(ctx, item, retail.Sale{Customer: "A Customer", Price: money.Stored("900 USD")}))
	sale := func() retail.SaleRecord { return Must(shop.Trades.Sales(retail.SalesQuery{})).Customers[0].Sales[0] }
	deposit := retail.PaymentRequest{
		Item: item, Payment: book.Payment{Means: "cash", Amount: money.Stored("200")}, Key: Must(planning.NewRequestKey("1", "deposit")),
	}
	for range 2 {
		WantText(t, Must(shop.Payments.Pay(ctx, deposit)).Text, "700 USD is still to be paid")
	}
	Must(shop.Payments.Pay(ctx, retail.PaymentRequest{Item: item, Payment: book.Payment{Means: "cheque", Amount: money.Stored("50")}}))
	Must(shop.Payments.RemovePayment(ctx, retail.PaymentRequest{Item: item, Payment: book.Payment{ID: sale().Payments[1].ID}}))
	WantEqual(t, "unpaid while it waits", sale().Unpaid, "700 USD")

	owner.CarryOut(owner.Memos.PlanSettlement(ctx, owner.SyncedShipment(id).Proposed()))
	WantEqual(t, "recorded sales", len(Must(shop.Fresh().Lineage.TradesOf(item, book.Sales))), 1)
	WantText(t, Must(shop.Payments.Pay(ctx, retail.PaymentRequest{Item: item, Payment: book.Payment{Means: "card"}})).Text, "Noted 700 USD")
	WantEqual(t, "payments", len(sale().Payments), 2)
}

func TestTotalWeightIsThatOfTheLines(t *testing.T) {
	var lines []*shipping.ShipmentLine
	for _, goods := range []string{
		"oval diamond 0.72 ct F VS2", "118 diamonds 2.37 ct", "piece of 4.20 g with diamond 0.50 ct", "18K gold 1200.00 g",
		"piece of unknown weight with diamond 0.50 ct",
	} {
		lines = append(lines, &shipping.ShipmentLine{Goods: goods})
	}
	WantEqual(t, "total", shipping.TotalWeight(lines), "3.09 ct and 1204.2 g, without 1 line of unknown weight")
}

func TestPrintedShipment(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	Must(buyer.Settings.SetLetterhead(book.Business{Name: "Corner Shop", Address: "1 Example Street"}))
	printed := func(s *Shop, id string) string {
		var page strings.Builder
		Must(s.Fresh().Papers.PrintShipment(t.Context(), &page, id, false))
		_, body, _ := strings.Cut(page.String(), "<main")
		return body
	}
	melee, chains := seller.Lots(t)
	withdrawn := buyer.Ship(shipping.SaleShipment, seller, m.Stones(buyer, 2, "10 EUR")...)
	seller.Fresh()
	buyer.CarryOut(buyer.Shipping.PlanShipmentWithdrawal(ctx, withdrawn))
	WantText(t, printed(buyer, withdrawn), "No goods remain on it: 2 lines that the sender withdrew.")

	id := seller.Ship(shipping.SaleShipment, buyer,
		shipping.LineRequest{Item: melee, Part: Must(typedgoods.PortionOrCount("2.37ct/100")), Price: money.Stored("410 EUR/ct")},
		shipping.LineRequest{Item: chains, Part: &custodyv1.Portion{Count: 3}, Price: money.Stored("120 EUR each")})
	buyer.AcceptAll(id)
	for _, s := range []*Shop{seller, buyer} {
		WantText(t, printed(s, id), "1 Example Street", "2.37 ct and 15 g", "971.70 EUR", "360.00 EUR", "120.00 EUR each", "1331.70 EUR")
	}
}

func TestMetalKeepsItsShareOfThePrice(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	seller := m.Trader("North Gems")
	buyer := m.Trader("Corner Shop")
	clasps := seller.Do(seller.PlanGoods("gold 18k 100g form=part count=20")).Item
	grain := seller.Do(seller.PlanGoods("gold 18k 100g form=bulk")).Item
	for item, part := range map[ledger.ItemID]string{grain: "25g", clasps: "25g/5"} {
		Must(0, seller.Fresh().SetLabel(item, business.Label{Price: money.Stored("8000 USD")}))
		line := shipping.LineRequest{Item: item, Part: Must(typedgoods.PortionOrCount(part)), Price: money.Stored("90 USD/g")}
		WantEqual(t, "agreed", buyer.AcceptAll(seller.Ship(shipping.SaleShipment, buyer, line)).Lines[0].Price.String(), "2250 USD")
		rest := Must(seller.Fresh().Stock.Table(stock.TableQuery{Items: []ledger.ItemID{item}}))
		WantEqual(t, "rest", strings.Join(rest.Prices, ""), "6000 USD")
		WantEqual(t, "asked", seller.SyncedShipment(seller.Ship(shipping.SaleShipment, buyer,
			shipping.LineRequest{Item: item})).Lines[0].Price.String(), "6000 USD")
	}
}

func TestInvoiceTextAppliesFromItsDay(t *testing.T) {
	t.Parallel()
	b := NewMarket(t).Trader("North Gems").Book
	day := func(n int) time.Time { return time.Date(2026, time.March, n, 12, 0, 0, 0, time.UTC) }
	Must(0, b.SetInvoiceText(day(2), "first"))
	Must(0, b.SetInvoiceText(day(4), ""))
	Must(0, b.SetInvoiceText(day(9), "from a clock that is ahead"))
	Must(0, b.SetInvoiceText(day(5), "second"))
	for n, want := range map[int]string{1: "", 2: "first", 3: "first", 4: "", 5: "second", 10: "second"} {
		WantEqual(t, day(n).String(), Must(b.InvoiceTextOn(day(n))), want)
	}
}
