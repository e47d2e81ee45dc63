package dealer

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// The made-up exports below have DAY for today.
const (
	tillHeader    = "receipt,date,SKU,quantity,price,payment,customer\n"
	shopifyHeader = "Name,Financial Status,Currency,Total,Created at,Lineitem quantity,Lineitem price,Lineitem sku," +
		"Lineitem fulfillment status,Cancelled at,Refunded Amount\n"
)

func (s *Service) planOrders(file string) *Orders {
	return must(s.PlanOrders(context.Background(), []byte(strings.ReplaceAll(file, "DAY", format.ISODay(s.Now()))), orderfile.Options{}))
}

// wantOrders imports a file and checks the outcome of each line.
func (s *Service) wantOrders(t *testing.T, file, want string) *Orders {
	t.Helper()
	o := s.planOrders(file)
	must(0, s.CommitOrders(t.Context(), o))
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
func (s *Service) shelfText() (text string) {
	for _, l := range must(s.fresh().Stock(Query{State: InStock})).Lines {
		if text += " " + l.Stock; l.View.Matter.Count > 1 {
			text += fmt.Sprint("×", l.View.Matter.Count)
		}
	}
	return strings.TrimSpace(text)
}

func TestOrdersImportedTwiceCountOnce(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.trader("Corner Shop")
	s.lots(t)
	s.stone("AB-12")
	const file = tillHeader + "1,DAY,C,3,100,card,\n1,DAY,X-9,1,5,card,\n2,DAY,AB-12,1,900,cash,\n3,DAY,C,-1,100,card,\n" +
		"4,DAY,AB-12,-1,900,cash,\n5,DAY,ab-12,1,900,cash,\n6,DAY,M,1,5,cash,\n7,DAY,C,9,5,cash,\n"
	const rest = "ab-12 unknown-sku, M needs-person, C needs-person"
	wantEqual(t, "lines in the preview", s.planOrders(file).ToSign(), 4)
	wantEqual(t, "stock after the preview", s.shelfText(), "AB-12 C×10 M×500")
	s.wantOrders(t, file, "C sold, X-9 unknown-sku, AB-12 sold, C taken-back, AB-12 taken-back, "+rest)
	for _, computer := range []*Service{s, m.otherComputer(s)} {
		computer.wantOrders(t, file, "C already-recorded, X-9 unknown-sku, AB-12 already-recorded, C already-recorded, AB-12 already-recorded, "+rest)
		wantEqual(t, "stock", computer.shelfText(), "AB-12 C×7 C.1 M×500")
		wantEqual(t, "sales", len(must(computer.Book.Trades(book.Sales))), 4)
	}
	// A later export sells the returned pieces again, and the old refund leaves those sales alone.
	later := strings.Split(file, "5,DAY")[0] + "8,DAY,AB-12,1,950,card,\n9,DAY,C,8,100,card,\n"
	const before = "C already-recorded, X-9 unknown-sku, AB-12 already-recorded, C already-recorded, AB-12 already-recorded, "
	s.wantOrders(t, later, before+"AB-12 sold, C sold")
	s.wantOrders(t, later, before+"AB-12 already-recorded, C already-recorded")
	s.wantOrders(t, tillHeader+"10,DAY,C,-1,100,card,\n", "C needs-person") // of receipt 1 or 9?
	wantEqual(t, "stock", s.shelfText(), "M×500")
}

func TestShopifyRefunds(t *testing.T) {
	t.Parallel()
	s := newMarket(t).trader("Corner Shop")
	for _, sku := range []string{"A", "B", "D", "E"} {
		s.stone(sku)
	}
	const (
		paid     = shopifyHeader + "#1,paid,EUR,20,DAY,1,10,A,fulfilled,,0\n#1,,,,,1,10,B,fulfilled,,\n#2,paid,EUR,10,DAY,1,10,D,fulfilled,,0\n"
		refunded = shopifyHeader + "#1,partially_refunded,EUR,20,DAY,1,10,A,fulfilled,,10\n#1,,,,,1,10,B,fulfilled,,\n" +
			"#2,refunded,EUR,10,DAY,1,10,D,fulfilled,,10\n#3,voided,EUR,10,DAY,1,10,E,pending,DAY,0\n"
	)
	s.wantOrders(t, paid, "A sold, B sold, D sold")
	o := s.wantOrders(t, refunded, "A already-recorded, B already-recorded, D taken-back, E skipped")
	wantEqual(t, "lines for a person", len(o.Select(true)), 2)
	s.wantOrders(t, paid+"#3,paid,EUR,10,DAY,1,10,E,pending,,0\n", "A already-recorded, B already-recorded, D already-recorded, E skipped")
	s.do(s.PlanTakeBack(t.Context(), Target{Item: must(s.ResolveItem(t.Context(), "B"))}, TakingIn{}))
	o = s.wantOrders(t, refunded, "A already-recorded, B already-recorded, D already-recorded, E skipped")
	wantEqual(t, "lines for a person", len(o.Select(true)), 0)
	wantEqual(t, "stock", s.shelfText(), "B D E")
}

func TestOrdersRespectSalesByHand(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.trader("Corner Shop")
	_, chains := s.lots(t)
	s.do(s.PlanSale(ctx, Target{Item: chains}, Sale{Count: 2, Invoice: "1"}))
	stone := s.stone("A")
	s.do(s.PlanSale(ctx, stone, Sale{Price: money.Stored("9 EUR")}))
	s.do(s.PlanTakeBack(ctx, stone, TakingIn{}))
	s.wantOrders(t, tillHeader+"#1,DAY,C,2,5,card,\n#2,DAY,A,1,9,card,\n#3,DAY,A,-1,9,card,\n", "C already-recorded, A needs-person, A already-recorded")
	wantEqual(t, "stock", s.shelfText(), "A C×8 M×500")
}

func TestSecondImportOfOddFilesSignsNothing(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.trader("Corner Shop")
	_, chains := s.lots(t)
	s.stone("A")
	s.stone("B")
	s.do(s.PlanSale(ctx, s.stone("D"), Sale{Invoice: "INV-5"}))
	s.do(s.PlanSale(ctx, Target{Item: chains}, Sale{Count: 1}))
	for file, want := range map[string]string{
		tillHeader + "1,DAY,A,-1,5,card,\n1002,DAY,A,1,5,card,\n":                             "A needs-person, A sold",
		tillHeader + "3,DAY,D,1,5,card,\n4,DAY,D,-1,5,card,\n":                                "D needs-person, D taken-back",
		tillHeader + "5,DAY,C,1,5,card,\n":                                                    "C needs-person",
		shopifyHeader + "#6,paid,EUR,10,DAY,1,10,B,restocked,,0\n#6,,,,,1,10,B,fulfilled,,\n": "B skipped, B sold",
	} {
		s.wantOrders(t, file, want)
		wantEqual(t, "lines to sign again in "+file, s.planOrders(file).ToSign(), 0)
	}
	s.wantOrders(t, tillHeader+"1002.0,DAY,A,1,5,card,\n", "A already-recorded")
}

func TestInterruptedOrdersGoOn(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.trader("Corner Shop")
	s.lots(t)
	const file = tillHeader + "1,DAY,C,3,33.34,card,\n"
	first, stale := s.planOrders(file), s.planOrders(file)
	s.killAfter(t, "stored", func() { _ = s.CommitOrders(t.Context(), first) })
	s = m.restart(s)
	s.wantOrders(t, file, "C sold")
	must(0, s.CommitOrders(t.Context(), stale))
	wantEqual(t, "stock", s.shelfText(), "C×7 M×500")
	wantEqual(t, "total", fmt.Sprint(must(s.Sales(SalesQuery{})).Customers[0].Total), "[100.02 EUR]")
}

func TestOriginListSaysWhatCertificatesSay(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.trader("Corner Shop")
	s.lots(t)
	s.stone("")
	m.stones(s, 70, "")
	s.do(s.PlanSale(ctx, s.stone("SOLD"), Sale{}))
	terms := LinkTerms{Until: s.Now().AddDate(1, 0, 0)}
	list := must(s.OriginList(ctx, OriginListRequest{LinkTerms: terms}))
	wantEqual(t, "products", len(list.Products), 72)
	wantText(t, list.Notes, "1 item", format.ISODay(terms.Until))
	for _, p := range []ProductOrigin{list.Products[0], list.Products[71]} {
		c, _, err := s.Certificate(ctx, CertificateRequest{Item: must(s.ResolveItem(ctx, p.SKU)), LinkTerms: terms})
		wantEqual(t, "origin", p.Origin, must(c, err).Origin)
		wantText(t, string(must(list.File("csv", nil))), p.SKU, p.Origin, p.Link, "https://")
	}
	s.stone("Y", stocklist.OutsideIDs("GIA", "2300000017", "")...)
	s.stone("Z", stocklist.OutsideIDs("GIA", "2300000017", "")...)
	bare := must(s.OriginList(ctx, OriginListRequest{NoLinks: true}))
	second := bare.Products[slices.IndexFunc(bare.Products, func(p ProductOrigin) bool { return p.SKU == "Z" })]
	wantText(t, second.Text, second.Origin, second.Warnings[0], telling.Route(second.Route))
	wantEqual(t, "has a link", strings.Contains(string(must(bare.File("json", nil))), "link"), false)
}

func TestForm8300(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	must(s.Settings.SetLetterhead(book.Business{Country: "US"}))
	today := s.Now()
	sell := func(customer, price, means, amount string, on time.Time) *Result {
		sale := Sale{Customer: customer, Price: money.Stored(price), Day: on, Payments: []book.Payment{{Means: means, Amount: money.Stored(amount)}}}
		return must(s.commit(ctx, "", must(s.PlanSale(ctx, s.stone(""), sale))))[0]
	}
	reminds := func(what string, r *Result, want bool) {
		t.Helper()
		wantEqual(t, what, strings.Contains(r.Text, "file Form 8300 with the IRS by "+today.AddDate(0, 0, 15).Format("January 2, 2006")), want)
	}
	reminds("card", sell("A", "50000 USD", "card", "", today), false)
	part := sell("B", "12000 USD", "cash", "10000 USD", today)
	reminds("exactly the limit", part, false)
	reminds("a cent more", must(s.Pay(ctx, PaymentRequest{Item: part.Item, Payment: book.Payment{Means: "cash", Amount: money.Stored("0.01 USD")}})), true)
	sell("C", "6000 USD", "cash", "", today.AddDate(0, -13, 0))
	reminds("13 months later", sell("C", "6000 USD", "cash", "", today), false)
	sell("D", "6000 USD", "cash", "", today.AddDate(0, -11, 0))
	reminds("11 months later", sell("D", "6000 USD", "cash", "", today), true)
	for _, c := range must(s.Sales(SalesQuery{})).Customers {
		wantEqual(t, "remarks on "+c.Name, len(c.Flags), strings.Count("BD", c.Name))
		wantEqual(t, "euros", strings.Contains(strings.ToLower(fmt.Sprint(c.Flags)), "eur"), false)
	}
	must(s.Settings.SetLetterhead(book.Business{Country: "BE"}))
	reminds("in Belgium", sell("E", "15000 USD", "cash", "", today), false)
	wantEqual(t, "remarks on a card sale", len(must(s.Sales(SalesQuery{Text: "A"})).Customers[0].Flags), 0)
}

func TestOrdersPreviewHoldsBackWhatWouldBeRefused(t *testing.T) {
	t.Parallel()
	s := newMarket(t).trader("Corner Shop")
	s.lots(t)
	s.stone("B")
	s.do(s.PlanIncident(t.Context(), s.stone("A"), must(ParseIncident("lost"))))
	s.Scopes = ledger.ScopeReceive | ledger.ScopeHandOver | ledger.ScopePassTitle
	o := s.planOrders(tillHeader + "1,DAY,A,1,100,card,\n2,DAY,B,1,100,card,\n3,DAY,C,1,100,card,\n")
	wantEqual(t, "lines to sign", o.ToSign(), 1)
	for i, want := range []string{"reported lost", "may only receive, send and sell"} {
		if got := o.Select(true)[i].Status(); !strings.Contains(got, want) {
			t.Errorf("no %q in %q", want, got)
		}
	}
}

func TestEditedOrders(t *testing.T) {
	t.Parallel()
	s := newMarket(t).trader("Corner Shop")
	s.lots(t)
	for _, sku := range []string{"A", "B", "D"} {
		s.stone(sku)
	}
	const before = "Name,Financial Status,Currency,Subtotal,Discount Amount,Created at,Lineitem quantity,Lineitem price," +
		"Lineitem sku,Lineitem fulfillment status\n#7,paid,EUR,600,0,DAY,1,600,A,pending\n"
	s.wantOrders(t, before, "A sold")
	o := s.wantOrders(t, before+"#7,,,,,DAY,1,600,B,pending\n", "A already-recorded, B needs-person")
	wantEqual(t, "lines for a person", len(o.Select(true)), 2)
	s.wantOrders(t, before+"#7,,,,,DAY,1,600,B,fulfilled\n", "A taken-back, B sold")

	s.wantOrders(t, tillHeader+"41,DAY,C,1,5,card,\n", "C sold")
	s.wantOrders(t, "Order ID,Transaction ID,date,SKU,quantity\n9,41,DAY,C,1\n", "C already-recorded")
	o = s.wantOrders(t, tillHeader+"41,DAY,D,1,5,card,\n", "D sold")
	wantEqual(t, "the vanished line is reported", o.Lines[0].NeedsPerson(), true)
}

func TestLayawayPaymentsKeepTheirDays(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	must(s.Settings.SetLetterhead(book.Business{Country: "US"}))
	s.stone("A")
	s.stone("B")
	const (
		header  = "Date,Receipt Number,Line Type,Quantity,Subtotal,Paid,Details,Status,Sku\n"
		deposit = "2020-03-02,7,Sale,1,12000,,,LAYBY_CLOSED,\n2020-03-02,7,Sale Line,1,12000,,,,A\n2020-03-02,7,Payment,,,4000,Cash,,\n"
		rest    = "2020-03-11,7,Payment,,,8000,Cash,,\n"
	)
	wantText(t, s.wantOrders(t, header+rest+deposit, "A sold").Lines[0].Check, form8300, "March 26, 2020")
	wantEqual(t, "to check again", len(s.wantOrders(t, header+deposit+rest, "A already-recorded").Select(true)), 0)

	other := strings.NewReplacer(",7,", ",8,", ",A\n", ",B\n").Replace
	s.wantOrders(t, other(header+deposit), "B sold")
	s.wantOrders(t, other(header+rest), " needs-person")
	wantText(t, s.wantOrders(t, other(header+deposit+rest), "B payment-added").Lines[0].Check, form8300)
}

func TestShopifyFileKeepsOwnText(t *testing.T) {
	t.Parallel()
	s := newMarket(t).trader("Corner Shop")
	s.stone("A")
	r := OriginListRequest{LinkTerms: LinkTerms{Until: s.Now().AddDate(1, 0, 0)}}
	list := must(s.OriginList(t.Context(), r))
	plain := list.Products[0].Text
	list.Products[0].Text += " A warning."
	now := list.Products[0]
	const own, ownLink = "Handmade in Vermont", "https://shop.example.org/C/story"
	const old = "The gold was recycled, according to the seller; the origin of the 0.50 ct ruby is not known."
	for _, c := range []struct {
		search, sku, text, link string
		want                    []string // nil if the product is left out
	}{
		{"", "A", own, "", nil},
		{"", "A", old + " " + own + ".", "", nil},
		{"", "A", old, ownLink, nil},
		{"", "GONE", now.Text, now.Link, nil}, // no file has set them yet
		{"", "A", "", ownLink, []string{now.Text, ownLink}},
		{"", "A", now.Text, "", []string{now.Text, now.Link}},
		{"", "GONE", old, "", nil},
		{"", "GONE", now.Text, now.Link, []string{"", ""}},
		{"", "GONE", now.Text, "", []string{"", ""}},
		{"", "GONE", own, now.Link, []string{own, ""}},
		{"ring", "OTHER", plain, now.Link, nil},
	} {
		r.Search = c.search
		export := fmt.Appendf(nil, "Handle,Title,Option1 Name,Option1 Value,Variant SKU,Made (product.metafields.custom.origin),"+
			"Link (product.metafields.custom.origin_link)\nring,Ring,Size,6,%s,%q,%s\n", c.sku, c.text, c.link)
		file := must(s.OriginFile(list, r, "csv", must(orderfile.ReadProducts(export))))
		var got []string
		for _, row := range must(csv.NewReader(bytes.NewReader(file)).ReadAll())[1:] {
			got = row[5:]
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
