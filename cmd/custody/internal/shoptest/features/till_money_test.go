package features

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestUnknownMeansIsAskedOnceAndKept(t *testing.T) {
	s := newStore(t)
	s.imports("SKU,Name,Metal,Qty\nC-1,Chain,14K gold,9\n")
	file := tillHeader + "1,2026-03-02,C-1,1,50,Twint,\n2,2026-03-02,C-1,1,60,TWINT,\n3,2026-03-02,C-1,1,70,Net 30,\n"
	o := wantOrders(s.Shop, t, file, "C-1 needs-person, C-1 needs-person, C-1 sold", till.RecordEarly)
	WantEqual(t, "questions", fmt.Sprint(len(o.Questions), " ", o.Questions[0].Code, " ", o.Questions[0].Lines), "1 order-unknown-payment 2")
	wantOrders(s.Shop, t, file, "C-1 sold, C-1 sold, C-1 already-recorded", till.RecordEarly, "payment:Twint=transfer")
	wantOrders(s.Shop, t, tillHeader+"4,2026-03-03,C-1,1,80,twint,\n", "C-1 sold", till.RecordEarly)
	sales := s.salesByInvoice()
	WantEqual(t, "the kept answer", sales["4"], "2026-03-03 8000 USD transfer")
	WantEqual(t, "the sale on account", sales["3"], "2026-03-02 7000 USD unpaid")
}

func TestUnreadColumnAndUnknownZoneAreAskedOnceAndKept(t *testing.T) {
	s := newStore(t)
	s.imports("SKU,Name,Metal,Qty\nC-1,Chain,14K gold,9\n")
	file := func(receipt, price string) string {
		return "receipt,date,Time Zone,SKU,quantity," + price + ",Goodwill,payment\n" + receipt + ",2026-03-02 12:00,Pacific Time,C-1,1,100,5,Check\n"
	}
	o := wantOrders(s.Shop, t, file("1", "price"), "C-1 needs-person", till.RecordEarly)
	WantEqual(t, "questions", fmt.Sprint(o.Questions[0].Code, " ", o.Questions[1].Code), "order-unknown-zone order-unread-columns")
	o = wantOrders(s.Shop, t, file("1", "price"), "C-1 sold", till.RecordEarly, o.Questions[0].Choices[0].Answer, "column:goodwill=discount")
	WantEqual(t, "details", o.Lines[0].Details(), "paid by check")
	wantOrders(s.Shop, t, file("2", "price"), "C-1 sold", till.RecordEarly)
	WantEqual(t, "the kept answers", s.salesByInvoice()["2"], "2026-03-02 9500 USD cheque")

	// Another column of prices may have the discount taken off already.
	o = wantOrders(s.Shop, t, file("3", "total"), "C-1 needs-person", till.RecordEarly)
	WantEqual(t, "the code", o.Lines[0].Code, till.AskColumn)
}

func TestOneAnswerSettlesTheColumnsThatWereShown(t *testing.T) {
	s := newStore(t)
	s.imports("SKU,Name,Metal,Qty\nC-1,Chain,14K gold,9\n")
	const header = "receipt,date,SKU,quantity,price,payment,Cur,Clerk,Voucher,Deposit\n"
	file := header + "1,2026-03-02,C-1,1,100,Cash,EUR,North,,\n"
	o := wantOrders(s.Shop, t, file, "C-1 needs-person", till.RecordEarly)
	wantOrders(s.Shop, t, file, "C-1 sold", till.RecordEarly, o.Questions[0].Choices[0].Answer, "column:Cur=currency")
	wantOrders(s.Shop, t, header+"2,2026-03-02,C-1,1,100,Cash,CHF,South,,\n", "C-1 sold", till.RecordEarly)
	WantEqual(t, "the kept answers", s.salesByInvoice()["2"], "2026-03-02 10000 CHF cash")
	wantOrders(s.Shop, t, header+"3,2026-03-02,C-1,1,100,Cash,CHF,South,20,\n", "C-1 needs-person", till.RecordEarly)

	file = header + "4,2026-03-02,C-1,1,100,Cash,CHF,South,,30\n"
	o = wantOrders(s.Shop, t, file, "C-1 needs-person", till.RecordEarly)
	wantOrders(s.Shop, t, file, "C-1 sold", till.RecordEarly, o.Questions[0].Choices[0].Answer)
	if _, err := s.Till.PlanOrders(t.Context(), []byte(file), orderfile.Options{}, "column:payment=ignore"); err == nil {
		t.Error("an answer without an effect is accepted")
	}
}

func TestRowThatLowersTheBillHoldsItsReceipt(t *testing.T) {
	s := newStore(t)
	s.imports("SKU,Name,Metal,Qty\nC-1,Chain,14K gold,9\n")
	for _, row := range []string{"DISCOUNT,1,-100", ",1,-100", "TRADE-IN,-1,300"} {
		file := tillHeader + "5,2026-03-02,C-1,1,1000,Cash,\n5,2026-03-02," + row + ",Cash,\n"
		o := Must(s.Till.PlanOrders(t.Context(), []byte(file), orderfile.Options{}, till.RecordEarly))
		WantEqual(t, "lines to sign beside "+row, o.ToSign(), 0)
	}
}

func TestOtherPriceOfARecordedLineIsListed(t *testing.T) {
	s := newStore(t)
	s.imports("SKU,Name,Metal,Qty\nC-1,Chain,14K gold,9\n")
	const header = "receipt,date,SKU,quantity,price\n"
	wantOrders(s.Shop, t, header+"1,2026-03-02,C-1,3,1000\n", "C-1 sold", till.RecordEarly)
	for price, isListed := range map[string]bool{"1000": false, "900": true} {
		o := wantOrders(s.Shop, t, header+"1,2026-03-02,C-1,3,"+price+"\n", "C-1 already-recorded")
		WantEqual(t, "listed with the price "+price, o.Lines[0].NeedsPerson(), isListed)
	}
}

// salesByInvoice gives the day, the cents and the means of payment of each invoice.
func (s store) salesByInvoice() map[string]string {
	all, cents := map[string]string{}, map[string]uint64{}
	for _, sale := range Must(s.Fresh().Book.Trades(book.CustomerSales)) {
		own, _ := sale.Price.CentsIn(sale.Price.Currency())
		cents[sale.Invoice] += own
		means := "unpaid"
		if len(sale.Payments) > 0 {
			means = sale.Payments[0].Means
		}
		all[sale.Invoice] = fmt.Sprint(format.ISODay(sale.At), " ", cents[sale.Invoice], " ", sale.Price.Currency(), " ", means)
	}
	return all
}

func anyOf[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

// madeUpTill writes sales as one till would.
type madeUpTill struct {
	random            *rand.Rand
	currency          string
	isDecimalComma    bool
	hasGroups         bool
	hasThirdPlace     bool
	discount          string // the header
	hasTotal          bool
	zone              *time.Location
	layout, separator string
	ownMeans          string // a word that only this till has
}

func newMadeUpTill(random *rand.Rand) madeUpTill {
	m := madeUpTill{
		random: random, currency: anyOf(random, "USD", "EUR", "JPY", "KWD", "BHD"), separator: anyOf(random, ",", ";", "\t"),
		isDecimalComma: random.IntN(2) == 0, hasGroups: random.IntN(2) == 0,
		discount: anyOf(random, "Discount", "Discount (%)", "Discounts", "Markdown"),
		zone:     time.FixedZone("", anyOf(random, 0, -8*3600, 19_800, 13*3600)),
		layout:   anyOf(random, time.RFC3339, "2006-01-02 15:04:05 -0700", "02.01.2006 15:04 -07:00", "Jan 2, 2006 3:04 PM -0700"),
	}
	m.ownMeans = fmt.Sprintf("Cashfree%c%c", 'a'+random.IntN(26), 'a'+random.IntN(26))
	if m.discount == "Markdown" { // the book keeps the answer about a header
		m.discount += " " + m.ownMeans
	}
	m.hasThirdPlace = m.currency == "KWD" || m.currency == "BHD" || random.IntN(8) == 0
	m.hasTotal = random.IntN(2) == 0
	return m
}

func (m madeUpTill) amount(cents uint64) string {
	whole := fmt.Sprint(cents / 100)
	if at := len(whole) - 3; m.hasGroups && at > 0 {
		whole = whole[:at] + "," + whole[at:]
	}
	text := fmt.Sprintf("%s.%02d", whole, cents%100)
	if m.hasThirdPlace {
		text += "0"
	} else if m.currency == "JPY" {
		text = strings.TrimSuffix(text, ".00")
	}
	if m.isDecimalComma {
		return strings.NewReplacer(",", ".", ".", ",").Replace(text)
	}
	return text
}

// sale returns a row, and what the book must have of it.
func (m madeUpTill) sale(receipt, sku string, shop *time.Location) (cells []string, want string) {
	at := time.Date(2026, time.March, 13+m.random.IntN(10), m.random.IntN(24), 15, 0, 0, shop)
	count, each := uint64(1+m.random.IntN(2)), 100*uint64(1+m.random.IntN(anyOf(m.random, 900, 90_000)))
	percent := anyOf[uint64](m.random, 0, 10, 25)
	off := count * each * percent / 100
	discount := map[string]string{"Discount (%)": fmt.Sprint(percent), "Discounts": fmt.Sprint(percent, "%")}[m.discount]
	if discount == "" {
		discount = m.amount(off)
	}
	means := anyOf(m.random, [2]string{"Barzahlung", "cash"}, [2]string{"Visa", "card"}, [2]string{"Net 30", "unpaid"}, [2]string{m.ownMeans, "transfer"})
	cells = []string{receipt, at.In(m.zone).Format(m.layout), sku, fmt.Sprint(count), m.amount(each), m.currency, discount, means[0]}
	if m.hasTotal {
		cells = append(cells, m.amount(count*each-off))
	}
	return cells, fmt.Sprint(at.Format(time.DateOnly), " ", count*each-off, " ", m.currency, " ", means[1])
}

// The book gets exactly the sales of a file, or the import asks. With true answers, it gets them all.
func TestOrderFilesGiveExactlyTheirSales(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	asked := map[string]int{}
	seeds := suitetest.Size[uint64](30, 100)
	list := "SKU,Name,Metal,Qty\n"
	for seed := range seeds {
		list += fmt.Sprintf("C-%d,Chain,14K gold,6\n", seed)
	}
	s.imports(list)
	for seed := range seeds {
		random := rand.New(rand.NewPCG(seed, 0))
		m, sku := newMadeUpTill(random), fmt.Sprint("C-", seed)
		options := orderfile.Options{Zone: time.FixedZone("", anyOf(random, -5*3600, 3*3600))}
		currency := anyOf(random, "currency", "Cur "+m.ownMeans)
		rows := [][]string{{"receipt", "date", "SKU", "quantity", "price", currency, m.discount, "payment"}}
		if m.hasTotal {
			rows[0] = append(rows[0], "Line total")
		}
		wanted := map[string]string{}
		for n := range 1 + random.IntN(3) {
			receipt := fmt.Sprint("R", seed, "-", n)
			cells, want := m.sale(receipt, sku, options.Zone)
			rows, wanted[receipt] = append(rows, cells), want
		}
		var file strings.Builder
		writer := csv.NewWriter(&file)
		writer.Comma = rune(m.separator[0])
		Must(0, writer.WriteAll(rows))

		trueAnswers := []till.Answer{till.RecordEarly, "amount=total", till.Answer("payment:" + m.ownMeans + "=transfer"), "decimal=point"}
		trueAnswers = append(trueAnswers, till.Answer("column:"+m.discount+"=discount"), till.Answer("column:"+currency+"=currency"))
		if m.isDecimalComma {
			trueAnswers[3] = "decimal=comma"
		}
		for round, answers := range [][]till.Answer{{till.RecordEarly}, trueAnswers} {
			o := Must(s.Till.PlanOrders(t.Context(), []byte(file.String()), options, answers...))
			Must(0, s.Till.CommitOrders(t.Context(), o))
			sales := s.salesByInvoice()
			for _, l := range o.Lines {
				asked[string(l.Code)]++
				mayWait := round == 0 && sales[l.Order] == "" && len(o.Questions) > 0
				if !mayWait && sales[l.Order] != wanted[l.Order] {
					t.Fatalf("seed %d: the book has %q, want %q (%s)\n%s", seed, sales[l.Order], wanted[l.Order], l.Status(), &file)
				}
			}
		}
	}
	for _, code := range []string{"", "order-decimal-mark", "order-total-disagrees", "order-unknown-payment", "order-unread-column"} {
		if asked[code] == 0 {
			t.Errorf("no line had the code %q: %v", code, asked)
		}
	}
}
