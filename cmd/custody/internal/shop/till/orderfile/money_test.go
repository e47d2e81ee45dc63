package orderfile

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// moneyCase is a made-up receipt with one piece in each row.
type moneyCase struct {
	country, header, rows string // the rows are divided by |
	answer, want          string
}

func (c moneyCase) file() string {
	text := "receipt,date,quantity,SKU," + c.header + "\n"
	for n, row := range strings.Split(c.rows, "|") {
		text += fmt.Sprintf("1,2026-03-02,1,A%d,%s\n", n, row)
	}
	return text
}

var moneyCases = []moneyCase{
	{"KW", "price", "14.500", "", "asks decimal"},
	{"KW", "price", `"14,500"`, "", "asks decimal"},
	{"KW", "price", "14.500", "decimal=point", "14.50 KWD"},
	{"KW", "price", "14.500|0.750", "", "14.50 KWD|0.75 KWD"},
	{"KW", "price", "14.505", "decimal=point", "asks round"},
	{"KW", "price", "14.505", "decimal=point round=yes", "14.51 KWD"},
	{"KW", "price", "90000.005", "", "asks round"},
	{"KW", "price,Discount %", "14.50,15", "", "asks round"},
	{"US", "price", "19.990", "", "asks decimal"},
	{"US", "price,currency", `"14,500",KWD`, "", "asks decimal"},
	{"US", "price", `"14,500"`, "", "14500 USD"},
	{"DE", "price", "14.500", "decimal=comma", "14500 EUR"},
	{"US", "price €", "50", "", "50 EUR"},
	{"US", "price,currency", "€50,USD", "", "unclear"},

	{"US", "price,Discount (%)", "5000,20", "", "4000 USD"},
	{"US", "price,Discount", "5000,12.5%", "", "4375 USD"},
	{"US", "price,Discount %", "5000,0.2", "", "unclear"},
	{"US", "price,Order discount %", "5000,20", "", "asks column Order discount %"},
	{"US", "price,Discount,Line total", "5000,20,4000", "", "asks amount"},
	{"US", "price,Markdown,Line total", "5000,1000,4000", "", "asks amount"},
	{"US", "price,Markdown,Line total", "5000,1000,4000", "amount=total column=harmless", "4000 USD"},
	{"US", "price,Line total", "5000,5400", "amount=price", "5000 USD"},
	{"US", "price,Tax %,Total,payment", "5000,8,5400,cash", "", "5000 USD, cash 5400"},
	{"US", "price,Disc.", "5,|1000,10%", "", "asks column Disc.|asks column Disc."},
	{"US", "price,Loyalty", "100,0.00", "", "100 USD"},
	{"US", "price,Goodwill", "100,5", "", "asks column Goodwill"},
	{"US", "price,Goodwill", "100,5", "column=ignore", "100 USD"},
	{"US", "price,Goodwill", "200,5", "column=discount", "195 USD"},
	{"US", "price,Goodwill", "200,5", "column=percent", "190 USD"},
	{"US", "price,Goodwill", "100,5|100,", "column=manual", "unclear|unclear"},
	{"US", "price,Discount,Goodwill,Loyalty", "100,10,5,1", "column=discount", "84 USD"},
	{"US", "price,Cost", "100,60", "", "asks column Cost"},
	{"US", "price,", "100,60", "", "asks column column 6"},
	{"US", "price,Notes", "100,size 7", "", "asks column Notes"},
	{"US", "price,Notes", "100,canceled", "column=harmless", "unclear"},
	{"US", "price,Cur", "1000,EUR", "", "asks column Cur"},
	{"US", "price,Währung", "1000,CHF", "column=currency", "1000 CHF"},
	{"US", "price,Discount,Discount Type", "1000,10,Percent", "", "asks column Discount Type"},
	{"US", "price,Line Total,Voucher", "1000,1000,150|500,500,", "", "asks column Voucher|asks column Voucher"},
	{"US", "price,payment", "1000,Cash|-100,Cash", "", "unclear|unclear"},
	{"US", "price,Trade-in", "1000,300|500,", "", "unclear|unclear"},
	{"US", "price,Deposit", "1000,300", "column=ignore", "1000 USD"},
	{"US", "price,Discount,Receipt Total", "1000,150,1350|500,150,1350", "", "asks amount|asks amount"},
	{"US", "price,Discount,Bill", "1000,150,1350|500,150,1350", "column=total", "asks totals|asks totals"},
	{"US", "price,Sold for", "100,85", "column=total", "85 USD"},
	{"US", "Takings,payment", "85,cash", "", "asks column Takings"},
	{"US", "Takings,payment", "85,cash", "column=price", "85 USD, cash 85"},
	{"US", "price,Cost,Weight,Clerk,Total", "100,60.00,3.25,12,100", "", "asks column Cost"},
	{"US", "price,Clerk,Total", "10,12,30|20,12,30", "column=harmless", "10 USD|20 USD"},
	{"US", "price,Goodwill,Total", "100,5,", "", "asks column Goodwill"},
	{"US", "price,Goodwill,Subtotal", "100,5,100", "", "asks column Goodwill"},
	{"US", "price,Goodwill,Total", "100,5,103", "amount=price", "asks column Goodwill"},
	{"US", "Amount,Discount", "100,5", "", "asks column Discount"},
	{"US", "Amount,Discount", "100,5", "column=discount", "95 USD"},
	{"US", "Subtotal,Discount,Total", "100,5,95", "", "asks amount"},
	{"US", "Subtotal,Tax,Loyalty,Total", "100,8,2,108", "", "asks column Loyalty"},
	{"US", "price,Deposit,Total,payment", "100,30,100,cash", "", "unclear"},
	{"US", "price,payment", "100,cash deposit 30|100,Bank deposit", "", "unclear|100 USD, transfer 100"},
	{"US", "price,Coupon", "1000,WINTER10", "", "asks column Coupon"},
	{"GB", "price,VAT,Total", "1000,200,1200", "", "1000 GBP"},
	{"US", "price,payment", "100,Cash 40 Card 60", "", "100 USD, to check"},
	{"US", "price,Total", "10,30|20,30", "", "10 USD|20 USD"},
	{"US", "price,Total", "100,80|100,80", "amount=total", "unclear|unclear"},
	{"US", "Total", "30|30", "", "asks totals|asks totals"},
	{"US", "Subtotal", "30|", "", "asks totals|asks totals"},
	{"US", "Total", "30|30", "totals=line", "30 USD|30 USD"},
	{"US", "Total", "30|30", "totals=receipt", "unclear|unclear"},
	{"US", "Total", "10|20", "", "10 USD|20 USD"},
	{"US", "price,Receipt total", "500,500|500,500", "", "asks amount|asks amount"},
	{"US", "price,Receipt total", "500,1000|500,1000", "", "500 USD|500 USD"},
	{"US", "Line total", "30|30", "", "30 USD|30 USD"},
	{"US", "price,Discount,Subtotal", "100,10,100", "", "90 USD"},

	{"DE", "price,payment", "9,Barzahlung|9,Bar bei Abholung|9,Espèces|9,Contant|9,Contanti|9,Efectivo", "", strings.Repeat("|9 EUR, cash 9", 6)[1:]},
	{"US", "price,payment", "9,Cashfree|9,GCash|9,Petty Cash Rewards", "", "asks payment cashfree|asks payment gcash|asks payment petty cash rewards"},
	{"US", "price,payment", "9,Cashfree", "payment=card", "9 USD, card 9"},
	{"US", "price,payment", "9,Shop Cash|9,Visa ending 4242|9,Credit/Debit card", "", "9 USD, voucher 9|9 USD, card 9|9 USD, card 9"},
	{"US", "price,payment", "9,On account|9,Net 30", "", "9 USD, on account|9 USD, on account"},
	{"US", "price,payment,status", "9,Net 30,Completed", "", "9 USD, on account"},
	{"US", "price,payment,status", "9,Net 30,Paid", "", "9 USD, other 9"},
	{"US", "price,payment", "9,Cash + Twint", "", "9 USD, to check"},
}

func TestMoneyIsReadOrAskedAbout(t *testing.T) {
	for _, c := range moneyCases {
		f, err := Read([]byte(c.file()), Options{Country: c.country, Answer: answering(c.answer)})
		if err != nil {
			t.Errorf("%s: %v", c.file(), err)
			continue
		}
		var got []string
		for _, l := range f.Lines {
			got = append(got, moneyOf(l))
		}
		if strings.Join(got, "|") != c.want {
			t.Errorf("%s got %s\nwant %s", c.file(), strings.Join(got, "|"), c.want)
		}
	}
}

// answering gives answers such as "decimal=point round=yes", each for all questions of its topic.
func answering(answers string) func(Question) string {
	return func(q Question) string {
		for answer := range strings.FieldsSeq(answers) {
			if value, isOfTopic := strings.CutPrefix(answer, string(q.Topic)+"="); isOfTopic {
				return value
			}
		}
		return ""
	}
}

func moneyOf(l Line) string {
	if l.Kind != Sale {
		return string(l.Kind)
	}
	if l.Asks != nil {
		return words.Join(" ", "asks", string(l.Asks[0].Topic), l.Asks[0].Word)
	}
	text := money.New(l.Cents, l.Currency).String()
	for _, p := range l.Payments {
		text += ", " + p.Means + " " + money.Decimal(p.Cents)
	}
	if l.OnAccount {
		text += ", on account"
	}
	if l.Check != "" {
		text += ", to check"
	}
	return text
}

func TestTimesKeepTheirZone(t *testing.T) {
	shop := time.FixedZone("CST", -6*3600)
	for _, c := range []struct{ header, cells, want string }{
		{"date", "2027-01-09T03:15:00Z", "2027-01-08 21:15"},
		{"date", "2027-01-09T03:15:00.123+05:30", "2027-01-08 15:45"},
		{"date", "2027-01-09 03:15:00 -0600", "2027-01-09 03:15"},
		{"date", "2027-01-09 03:15", "2027-01-09 03:15"},
		{"date", "1/19/2027 11:15 PM PST", "2027-01-20 01:15"},
		{"date", "2027-01-09 03:15 CST", "2027-01-09 03:15"},
		{"date", "2027-01-09 03:15 IST", "asks IST"},
		{"date", "1/9/2027 11:30 PM Pacific Time", "asks Pacific Time"},
		{"date", "2027-01-09 23:30 America/New_York", "2027-01-09 22:30"},
		{"date,time", "09.01.2027,03:15 UTC", "2027-01-08 21:15"},
		{"Date (UTC)", "2027-01-09 03:15", "2027-01-08 21:15"},
		{"Date,Time,Time Zone", "2027-01-09,03:15,UTC", "2027-01-08 21:15"},
		{"Date,Time,Time Zone", "2027-01-09,03:15,Central Time (US & Canada)", "asks Central Time (US & Canada)"},
		{"Date,Time,Time Zone", "2027-01-09,03:15,Nowhere/Example", "asks Nowhere/Example"},
		{"Date,Time,Time Zone", "2027-01-09,03:15,America/New_York", "2027-01-09 02:15"},
		{"Date,Time Zone", "2027-01-09,Pacific Time", "2027-01-09"},
		{"Date (UTC)", "2027-01-09", "2027-01-09"},
		{"Date,Time (GMT+1)", "2027-01-09,03:15", "2027-01-08 20:15"},
	} {
		f, err := Read(fmt.Appendf(nil, "receipt,SKU,qty,%s\n1,A,1,%s\n", c.header, c.cells), Options{Country: "US", Zone: shop})
		if err != nil {
			t.Fatal(err)
		}
		l := f.Lines[0]
		if got := cmp.Or(words.After("asks ", l.UnknownZone), words.Join(" ", l.Day, l.Receipt.Time), string(l.Kind)); got != c.want {
			t.Errorf("%s under %s: got %s, want %s", c.cells, c.header, got, c.want)
		}
	}
}

func TestAnsweredZone(t *testing.T) {
	const file = "receipt,SKU,qty,Sold (Pacific Time)\n1,A,1,2027-01-09 23:15\n"
	for answer, want := range map[string]string{
		"": "2027-01-09 23:15 Pacific Time", "zone=local": "2027-01-09 23:15", "zone=America/Los_Angeles": "2027-01-10 07:15",
	} {
		f, err := Read([]byte(file), Options{Zone: time.UTC, Columns: []string{"date=Sold (Pacific Time)"}, Answer: answering(answer)})
		if err != nil {
			t.Fatal(err)
		}
		if l := f.Lines[0]; words.Join(" ", l.Day, l.Receipt.Time, l.UnknownZone) != want {
			t.Errorf("%q: got %+v, want %s", answer, l, want)
		}
	}
}

func TestPriceOfOnePieceIsMultipliedBeforeItIsRounded(t *testing.T) {
	f, err := Read([]byte("receipt,date,SKU,qty,price\n1,2026-03-02,A,1000,0.125\n"), Options{Country: "US"})
	if err != nil || moneyOf(f.Lines[0]) != "125 USD" {
		t.Errorf("%+v, %v", f, err)
	}
}

func TestTotalMakesUpForARoundedPrice(t *testing.T) {
	f, err := Read([]byte("receipt,date,SKU,qty,price,total\n1,2026-03-02,A,3,33.33,100\n"), Options{Country: "US"})
	if err != nil || moneyOf(f.Lines[0]) != "100 USD" {
		t.Errorf("%+v, %v", f, err)
	}
}

func TestUnclearCurrencyHoldsOnlyItsLine(t *testing.T) {
	f, err := Read([]byte(moneyCase{header: "price", rows: "¥150|125 kr"}.file()), Options{Country: "US", Currency: "JPY"})
	if err != nil || moneyOf(f.Lines[0]) != "150 JPY" || f.Lines[1].Kind != Unclear {
		t.Errorf("%+v, %v", f, err)
	}
}

func TestRowsBesideTheGoodsMayLowerTheBill(t *testing.T) {
	const sale = "receipt,date,quantity,SKU,item,price\n1,2026-03-02,1,A1,Ring,600\n"
	for _, c := range []struct{ row, answer, want string }{
		{"1,2026-03-02,1,,Discount,60", "", "asks row Discount"},
		{"1,2026-03-02,1,,10% off the sale,", "", "asks row 10% off the sale"},
		{"1,2026-03-02,1,,Discount,60", "row=manual", "unclear"},
		{"1,2026-03-02,1,,Shipping,60", "row=extra", "600 USD"},
		{"2,2026-03-02,1,,Repair,60", "", "600 USD"},
		{",,,,Discount,-50", "", "unclear"},
		{",,,,Discount,50", "", "asks row Discount"},
		{",,,,Total discount,50", "", "asks row Total discount"},
		{",,,,Grand total,600", "", "600 USD"},
		{",,,,,600", "", "600 USD"},
		{",,,,Total,600", "", "600 USD"},
	} {
		for _, header := range []string{"item", "Artikel"} { // the reader does not know the second one
			file := strings.Replace(sale, "item", header, 1) + c.row
			f, err := Read([]byte(file), Options{Country: "US", Answer: answering(c.answer + " column=harmless")})
			if err != nil {
				t.Fatal(err)
			}
			if got := moneyOf(f.Lines[0]); got != c.want {
				t.Errorf("%s: got %s, want %s", file, got, c.want)
			}
		}
	}
}
