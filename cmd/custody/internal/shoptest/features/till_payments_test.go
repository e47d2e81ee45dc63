package features

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestPaymentsAreBookedOnceOrListed(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	Must(s.Settings.SetLetterhead(book.Business{Country: "US"}))
	// An export is a status and payments, each as day/amount/means. The price is 12,000.
	for i, c := range []struct {
		first, second string
		booked        uint64
		listed        bool
	}{
		{"ONACCOUNT 1/6000/Cash", "ONACCOUNT_CLOSED 9/6000/Cash", 12000, true}, // for Form 8300
		{"ONACCOUNT 1/6000/Card", "ONACCOUNT_CLOSED 1/6000/Card 9/6000/Card", 12000, false},
		{"ONACCOUNT 1/4000/Card 5/4000/Card", "ONACCOUNT_CLOSED 9/4000/Card", 12000, false},
		{"ONACCOUNT 1/6000/Card", "ONACCOUNT_CLOSED 1/6000/Card", 6000, true},
		{"ONACCOUNT 1/6000/Card", "ONACCOUNT_CLOSED 9/9000/Card", 6000, true},
		{"LAYBY 1/6000/Cash", "LAYBY_CLOSED 9/6000/Cash", 12000, true},
		{"LAYBY 1/4000/Card", "LAYBY_CLOSED 9/8000/Card", 12000, false},
		{"LAYBY 1/4000/Card", "LAYBY_CLOSED 1/4000/Card 9/8000/Card", 12000, false},
		{"LAYBY 1/4000/Cash", "LAYBY_CLOSED 9/12000/Card", 12000, true},
		{"LAYBY", "LAYBY 1/4000/Card", 0, true},
		{"CLOSED 1/12000/Card", "CLOSED 1/12000/Cash", 12000, true},
		{"CLOSED 1/12000/Card", "CLOSED 1/12000/Card 1/-500/Cash", 12000, true},
		{"CLOSED 1/12000/Card", "CLOSED 1/12000/Card 1/-12000/Card", 12000, true},
	} {
		sku := fmt.Sprint("L", i)
		item := s.Stone(sku).Item
		plan := func(export string) *till.Orders {
			fields := strings.Fields(export)
			file := "Receipt Number,Line Type,Status,Sku,Quantity,Subtotal,Date,Paid,Details\n" +
				fmt.Sprintf("%s,Sale,%s,,1,12000,2020-03-01,,\n%[1]s,Sale Line,,%[1]s,1,12000,2020-03-01,,\n", sku, fields[0])
			for _, payment := range fields[1:] {
				file += sku + ",Payment,,,,,2020-03-0" + strings.ReplaceAll(payment, "/", ",") + "\n"
			}
			return planOrders(s, file, till.RecordEarly)
		}
		Must(0, s.Till.CommitOrders(t.Context(), plan(c.first)))
		second := plan(c.second)
		stale := plan(c.second)
		Must(0, s.Till.CommitOrders(t.Context(), second))
		for _, again := range []*till.Orders{stale, plan(c.first), plan(c.second)} {
			Must(0, s.Till.CommitOrders(t.Context(), again))
		}
		booked := money.Sum{}
		for _, sale := range Must(s.Book.TradesOf(item, book.Sales)) {
			for _, p := range sale.Payments {
				booked.Add(p.Amount)
			}
		}
		if booked.Cents("USD") != 100*c.booked || (len(second.Select(true)) > 0) != c.listed {
			t.Errorf("%+v: booked %v; %s", c, booked, second.Lines[0].Status())
		}
	}
	s.Stone("A")
	for _, file := range []string{
		shopifyHeader + "#4,partially_paid,USD,10,DAY,1,10,A,fulfilled,,0\n",
		shopifyHeader + "#8,partially_paid,USD,10,DAY,1,10,A,pending,,0\n",
		"Date,Item,Qty,SKU,Net Sales,Transaction ID,Event Type\nDAY,Custom Amount,-1.0,,-$900.00,T2,Refund\n",
		"Order Number,Date,SKU,Quantity,Quantity (- Refund),Item Cost,Order Refund Amount\n1,DAY,A,1,1,10,3\n",
	} {
		WantEqual(t, "lines to check in "+file, len(planOrders(s, file).Select(true)), 1)
	}
}
