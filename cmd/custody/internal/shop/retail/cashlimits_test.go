package retail

import (
	"fmt"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestLinkedSalesReachThresholds(t *testing.T) {
	var count byte
	sale := func(month time.Month, customer, invoice, price string, cash ...string) book.Trade {
		count++
		s := book.Trade{Event: ledger.EventID{count}, At: time.Date(2027, month, 1, 0, 0, 0, 0, time.UTC),
			Name: customer, Invoice: invoice, Price: money.Stored(price)}
		for years, amount := range cash {
			s.Payments = append(s.Payments, book.Payment{At: s.At.AddDate(2*years, 0, 0), Means: "cash", Amount: money.Stored(amount)})
		}
		return s
	}
	for name, c := range map[string]struct {
		sales []book.Trade
		want  string // the start of each flag, customer by customer
	}{
		"a cent below":      {[]book.Trade{sale(1, "A", "", "9999.99 EUR", "2999.99 EUR")}, "[[]]"},
		"at the cash limit": {[]book.Trade{sale(1, "A", "", "10000 EUR", "10000 EUR")}, "[[3,000 10,00]]"},
		"late part payment": {[]book.Trade{sale(1, "A", "", "", "9000 EUR", "1000.01 EUR")}, "[[More  10,00]]"},
		"two spellings":     {[]book.Trade{sale(1, "Café Example", "", "5000 EUR"), sale(12, "EXAMPLE,  cafe", "", "5000 EUR")}, "[[10,00]]"},
		"years apart":       {[]book.Trade{sale(1, "A", "", "5000 EUR"), sale(14, "A", "", "5000 EUR")}, "[[]]"},
		"one invoice":       {[]book.Trade{sale(1, "", "7", "5000 EUR"), sale(1, "A", "7", "5000 EUR")}, "[[10,00]]"},
		"two strangers":     {[]book.Trade{sale(1, "", "", "5000 EUR"), sale(1, "", "", "5000 EUR")}, "[[] []]"},
		"dollars":           {[]book.Trade{sale(1, "A", "", "50000 USD", "50000 USD")}, "[[Amoun]]"},
	} {
		var found [][]string
		for _, linked := range link(c.sales) {
			found = append(found, flags(linked, "BE", ""))
		}
		if got := fmt.Sprintf("%.5s", found); got != c.want {
			t.Errorf("%s: %q, expected %s", name, found, c.want)
		}
	}
}

func TestFreeTextIsNotZero(t *testing.T) {
	text := book.Trade{Partner: ledger.PartyID{1}, Price: money.Stored("12k as agreed")}
	paid := book.Trade{Partner: text.Partner, Price: money.New(100, "EUR")}
	paid.Payments = []book.Payment{{Amount: paid.Price}}
	if open, err := saleToPay([]book.Trade{text, paid}); err != nil || open.Price != text.Price {
		t.Errorf("the open sale is %+v, %v; want the one with a price in words", open, err)
	}
	if cell, _ := amountCells("4 500 net"); cell != "4 500 net" {
		t.Errorf("exported as %q", cell)
	}
	for _, country := range []string{"BE", "US"} {
		if with, without := flags([]book.Trade{text, paid}, country, ""), flags([]book.Trade{paid}, country, ""); len(with) != 1 || len(without) != 0 {
			t.Errorf("in %s: flags %q with it and %q without, want one and none", country, with, without)
		}
	}
}
