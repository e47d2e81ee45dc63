package features

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// The made-up exports below have DAY for today.
const (
	tillHeader    = "receipt,date,SKU,quantity,price,payment,customer\n"
	shopifyHeader = "Name,Financial Status,Currency,Total,Created at,Lineitem quantity,Lineitem price,Lineitem sku," +
		"Lineitem fulfillment status,Cancelled at,Refunded Amount\n"
)

func planOrders(s *Shop, file string, answers ...till.Answer) *till.Orders {
	return Must(s.Till.PlanOrders(context.Background(), []byte(strings.ReplaceAll(file, "DAY", format.ISODay(s.Now()))),
		orderfile.Options{}, answers...))
}

// wantOrders imports a file and checks the outcome of each line.
func wantOrders(s *Shop, t *testing.T, file, want string, answers ...till.Answer) *till.Orders {
	t.Helper()
	o := planOrders(s, file, answers...)
	Must(0, s.Till.CommitOrders(t.Context(), o))
	var got, statuses []string
	for _, l := range o.Lines {
		got, statuses = append(got, l.SKU+" "+string(l.Outcome)), append(statuses, l.Status())
	}
	if strings.Join(got, ", ") != want {
		t.Fatalf("%s, expected\n%s\n%q", strings.Join(got, ", "), want, statuses)
	}
	return o
}

// shelfText lists the stock numbers, with the count of several pieces.
func shelfText(s *Shop) (text string) {
	for _, l := range Must(s.Fresh().Stock.List(stock.Query{State: stock.InStock})).Items {
		if text += " " + l.Stock; l.Raw().View.Matter.Count > 1 {
			text += fmt.Sprint("×", l.Raw().View.Matter.Count)
		}
	}
	return strings.TrimSpace(text)
}

func TestOrdersImportedTwiceCountOnce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	s := m.Trader("Corner Shop")
	s.Lots(t)
	s.Stone("AB-12")
	const file = tillHeader + "1,DAY,C,3,100,card,\n1,DAY,X-9,1,5,card,\n2,DAY,AB-12,1,900,cash,\n3,DAY,C,-1,100,card,\n" +
		"4,DAY,AB-12,-1,900,cash,\n5,DAY,ab-12,1,900,cash,\n6,DAY,M,1,5,cash,\n7,DAY,C,9,5,cash,\n"
	const rest = "ab-12 unknown-sku, M needs-person, C needs-person"
	WantEqual(t, "lines in the preview", planOrders(s, file).ToSign(), 4)
	WantEqual(t, "stock after the preview", shelfText(s), "AB-12 C×10 M×500")
	wantOrders(s, t, file, "C sold, X-9 unknown-sku, AB-12 sold, C taken-back, AB-12 taken-back, "+rest)
	for _, computer := range []*Shop{s, m.OtherComputer(s)} {
		wantOrders(computer, t, file,
			"C already-recorded, X-9 unknown-sku, AB-12 already-recorded, C already-recorded, AB-12 already-recorded, "+rest)
		WantEqual(t, "stock", shelfText(computer), "AB-12 C×7 C.1 M×500")
		WantEqual(t, "sales", len(Must(computer.Book.Trades(book.Sales))), 4)
	}
	// A later export sells the returned pieces again, and the old refund leaves those sales alone.
	later := strings.Split(file, "5,DAY")[0] + "8,DAY,AB-12,1,950,card,\n9,DAY,C,8,100,card,\n"
	const before = "C already-recorded, X-9 unknown-sku, AB-12 already-recorded, C already-recorded, AB-12 already-recorded, "
	wantOrders(s, t, later, before+"AB-12 sold, C sold")
	wantOrders(s, t, later, before+"AB-12 already-recorded, C already-recorded")
	wantOrders(s, t, tillHeader+"10,DAY,C,-1,100,card,\n", "C needs-person") // of receipt 1 or 9?
	WantEqual(t, "stock", shelfText(s), "M×500")
}

func TestShopifyRefunds(t *testing.T) {
	t.Parallel()
	s := NewMarket(t).Trader("Corner Shop")
	for _, sku := range []string{"A", "B", "D", "E"} {
		s.Stone(sku)
	}
	const (
		paid = shopifyHeader +
			"#1,paid,EUR,20,DAY,1,10,A,fulfilled,,0\n#1,,,,,1,10,B,fulfilled,,\n#2,paid,EUR,10,DAY,1,10,D,fulfilled,,0\n"
		refunded = shopifyHeader + "#1,partially_refunded,EUR,20,DAY,1,10,A,fulfilled,,10\n#1,,,,,1,10,B,fulfilled,,\n" +
			"#2,refunded,EUR,10,DAY,1,10,D,fulfilled,,10\n#3,voided,EUR,10,DAY,1,10,E,pending,DAY,0\n"
	)
	wantOrders(s, t, paid, "A sold, B sold, D sold")
	o := wantOrders(s, t, refunded, "A already-recorded, B already-recorded, D taken-back, E skipped", till.Returned)
	WantEqual(t, "lines for a person", len(o.Select(true)), 2)
	wantOrders(s, t, paid+"#3,paid,EUR,10,DAY,1,10,E,pending,,0\n", "A already-recorded, B already-recorded, D already-recorded, E skipped")
	s.Do(s.Returns.PlanTakeBack(t.Context(), stock.Target{Item: Must(s.Stock.ResolveItem(t.Context(), "B"))}, retail.TakingIn{}))
	o = wantOrders(s, t, refunded, "A already-recorded, B already-recorded, D already-recorded, E skipped")
	WantEqual(t, "lines for a person", len(o.Select(true)), 0)
	WantEqual(t, "stock", shelfText(s), "B D E")
}

func TestOrdersRespectSalesByHand(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Trader("Corner Shop")
	_, chains := s.Lots(t)
	s.Do(s.Retail.PlanSale(ctx, stock.Target{Item: chains}, retail.Sale{Count: 2, Invoice: "1"}))
	stone := s.Stone("A")
	s.Do(s.Retail.PlanSale(ctx, stone, retail.Sale{Price: money.Stored("9 EUR")}))
	s.Do(s.Returns.PlanTakeBack(ctx, stone, retail.TakingIn{}))
	wantOrders(s, t, tillHeader+"#1,DAY,C,2,5,card,\n#2,DAY,A,1,9,card,\n#3,DAY,A,-1,9,card,\n",
		"C already-recorded, A needs-person, A already-recorded")
	WantEqual(t, "stock", shelfText(s), "A C×8 M×500")
}

func TestSecondImportOfOddFilesSignsNothing(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Trader("Corner Shop")
	_, chains := s.Lots(t)
	s.Stone("A")
	s.Stone("B")
	s.Do(s.Retail.PlanSale(ctx, s.Stone("D"), retail.Sale{Invoice: "INV-5"}))
	s.Do(s.Retail.PlanSale(ctx, stock.Target{Item: chains}, retail.Sale{Count: 1}))
	for file, want := range map[string]string{
		tillHeader + "1,DAY,A,-1,5,card,\n1002,DAY,A,1,5,card,\n":                             "A needs-person, A sold",
		tillHeader + "3,DAY,D,1,5,card,\n4,DAY,D,-1,5,card,\n":                                "D needs-person, D taken-back",
		tillHeader + "5,DAY,C,1,5,card,\n":                                                    "C needs-person",
		shopifyHeader + "#6,paid,EUR,10,DAY,1,10,B,restocked,,0\n#6,,,,,1,10,B,fulfilled,,\n": "B skipped, B sold",
	} {
		wantOrders(s, t, file, want)
		WantEqual(t, "lines to sign again in "+file, planOrders(s, file).ToSign(), 0)
	}
	wantOrders(s, t, tillHeader+"1002.0,DAY,A,1,5,card,\n", "A already-recorded")
}

func TestInterruptedOrdersGoOn(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Trader("Corner Shop")
	s.Lots(t)
	const file = tillHeader + "1,DAY,C,3,33.34,card,\n"
	first, stale := planOrders(s, file), planOrders(s, file)
	s.KillAfter(t, "stored", func() { _ = s.Till.CommitOrders(t.Context(), first) })
	s = m.Restart(s)
	wantOrders(s, t, file, "C sold")
	Must(0, s.Till.CommitOrders(t.Context(), stale))
	WantEqual(t, "stock", shelfText(s), "C×7 M×500")
	WantEqual(t, "total", fmt.Sprint(Must(s.Trades.Sales(retail.SalesQuery{})).Customers[0].Total), "[100.02 EUR]")
}

func TestForm8300(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	Must(s.Settings.SetLetterhead(book.Business{Country: "US"}))
	today := s.Now()
	sell := func(customer, price, means, amount string, on time.Time) *outbox.Result {
		sale := retail.Sale{
			Customer: customer, Price: money.Stored(price), Day: on, Payments: []book.Payment{{Means: means, Amount: money.Stored(amount)}},
		}
		return Must(s.Commit(ctx, "", Must(s.Retail.PlanSale(ctx, s.Stone(""), sale))))[0]
	}
	reminds := func(what string, r *outbox.Result, want bool) {
		t.Helper()
		WantEqual(t, what,
			strings.Contains(r.Text, "file Form 8300 with the IRS by "+today.AddDate(0, 0, 15).Format("January 2, 2006")), want)
	}
	reminds("card", sell("A", "50000 USD", "card", "", today), false)
	part := sell("B", "12000 USD", "cash", "10000 USD", today)
	reminds("exactly the limit", part, false)
	reminds("a cent more", Must(s.Payments.Pay(ctx, retail.PaymentRequest{
		Item: part.Item, Payment: book.Payment{Means: "cash", Amount: money.Stored("0.01 USD")},
	})), true)
	sell("C", "6000 USD", "cash", "", today.AddDate(0, -13, 0))
	reminds("13 months later", sell("C", "6000 USD", "cash", "", today), false)
	sell("D", "6000 USD", "cash", "", today.AddDate(0, -11, 0))
	reminds("11 months later", sell("D", "6000 USD", "cash", "", today), true)
	for _, c := range Must(s.Trades.Sales(retail.SalesQuery{})).Customers {
		WantEqual(t, "remarks on "+c.Name, len(c.Flags), strings.Count("BD", c.Name))
		WantEqual(t, "euros", strings.Contains(strings.ToLower(fmt.Sprint(c.Flags)), "eur"), false)
	}
	Must(s.Settings.SetLetterhead(book.Business{Country: "BE"}))
	reminds("in Belgium", sell("E", "15000 USD", "cash", "", today), false)
	WantEqual(t, "remarks on a card sale", len(Must(s.Trades.Sales(retail.SalesQuery{Text: "A"})).Customers[0].Flags), 0)
}

func TestOrdersPreviewHoldsBackWhatWouldBeRefused(t *testing.T) {
	t.Parallel()
	s := NewMarket(t).Trader("Corner Shop")
	s.Lots(t)
	s.Stone("B")
	s.Do(s.Reports.PlanIncident(t.Context(), s.Stone("A"), Must(registry.ParseIncident("lost"))))
	s.Scopes = ledger.ScopeReceive | ledger.ScopeHandOver | ledger.ScopePassTitle
	o := planOrders(s, tillHeader+"1,DAY,A,1,100,card,\n2,DAY,B,1,100,card,\n3,DAY,C,1,100,card,\n")
	WantEqual(t, "lines to sign", o.ToSign(), 1)
	for i, want := range []string{"reported lost", "may only receive, send and sell"} {
		if got := o.Select(true)[i].Status(); !strings.Contains(got, want) {
			t.Errorf("no %q in %q", want, got)
		}
	}
}

func TestEditedOrders(t *testing.T) {
	t.Parallel()
	s := NewMarket(t).Trader("Corner Shop")
	s.Lots(t)
	for _, sku := range []string{"A", "B", "D"} {
		s.Stone(sku)
	}
	const before = "Name,Financial Status,Currency,Subtotal,Discount Amount,Created at,Lineitem quantity,Lineitem price," +
		"Lineitem sku,Lineitem fulfillment status\n#7,paid,EUR,600,0,DAY,1,600,A,pending\n"
	wantOrders(s, t, before, "A sold")
	o := wantOrders(s, t, before+"#7,,,,,DAY,1,600,B,pending\n", "A already-recorded, B needs-person")
	WantEqual(t, "lines for a person", len(o.Select(true)), 2)
	wantOrders(s, t, before+"#7,,,,,DAY,1,600,B,fulfilled\n", "A taken-back, B sold")

	wantOrders(s, t, tillHeader+"41,DAY,C,1,5,card,\n", "C sold")
	wantOrders(s, t, "Order ID,Transaction ID,date,SKU,quantity\n9,41,DAY,C,1\n", "C already-recorded")
	o = wantOrders(s, t, tillHeader+"41,DAY,D,1,5,card,\n", "D sold")
	WantEqual(t, "the vanished line is reported", o.Lines[0].NeedsPerson(), true)
}

func TestLayawayPaymentsKeepTheirDays(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	Must(s.Settings.SetLetterhead(book.Business{Country: "US"}))
	s.Stone("A")
	s.Stone("B")
	const (
		header  = "Date,Receipt Number,Line Type,Quantity,Subtotal,Paid,Details,Status,Sku\n"
		deposit = "2020-03-02,7,Sale,1,12000,,,LAYBY_CLOSED,\n2020-03-02,7,Sale Line,1,12000,,,,A\n2020-03-02,7,Payment,,,4000,Cash,,\n"
		rest    = "2020-03-11,7,Payment,,,8000,Cash,,\n"
	)
	WantText(t, wantOrders(s, t, header+rest+deposit, "A sold", till.RecordEarly).Lines[0].Check, "Form 8300", "March 26, 2020")
	WantEqual(t, "to check again", len(wantOrders(s, t, header+deposit+rest, "A already-recorded").Select(true)), 0)

	other := strings.NewReplacer(",7,", ",8,", ",A\n", ",B\n").Replace
	wantOrders(s, t, other(header+deposit), "B sold", till.RecordEarly)
	wantOrders(s, t, other(header+rest), " needs-person")
	WantText(t, wantOrders(s, t, other(header+deposit+rest), "B payment-added").Lines[0].Check, "Form 8300")
}
