package features

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// These made-up lines are of two tills that use the same numbers.
const (
	registerHeader = "receipt,date,register,SKU,quantity,price,payment,customer,status\n"
	frontSale      = "1,2020-02-03 10:05,Front,C,1,80,card,A Customer,closed\n"
	backSale       = "1,2020-02-03 14:40,Back,C,1,95,cash,B Customer,closed\n"
)

// salesText lists the customers and prices of the sales that have not come back.
func salesText(s *Shop) string {
	var sales []string
	for _, sale := range Must(s.Book.Trades(book.Sales)) {
		if sale.TakenBack.IsZero() {
			sales = append(sales, strings.TrimSpace(sale.Name+" "+strings.Fields(sale.Price.String() + " -")[0]))
		}
	}
	slices.Sort(sales)
	return strings.Join(sales, ", ")
}

func TestTwoTillsUseOneNumber(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	const named = "A Customer 80, B Customer 95"
	for name, c := range map[string]struct {
		edit []string
		want string
	}{
		"all differs":        {nil, named},
		"no customers":       {[]string{"A Customer", "", "B Customer", ""}, "80, 95"},
		"no registers":       {[]string{"Front", "", "Back", ""}, named},
		"only the registers": {[]string{"A Customer", "", "B Customer", "", " 10:05", "", " 14:40", ""}, "80, 95"},
	} {
		edit := strings.NewReplacer(c.edit...).Replace
		front, back, both := edit(registerHeader+frontSale), edit(registerHeader+backSale), edit(registerHeader+frontSale+backSale)
		for _, files := range [][]string{{front, back, both}, {both, back, front}, {back, both, front}} {
			s := NewMarket(t).Trader("Corner Shop")
			s.Lots(t)
			for _, file := range slices.Concat(files, files) {
				o := planOrders(s, file, till.RecordEarly)
				Must(0, s.Till.CommitOrders(t.Context(), o))
				WantEqual(t, name+": lines to check", len(o.Select(true)), 0)
			}
			WantEqual(t, name, salesText(s), c.want)
		}
	}
}

// tillShop has ten chains C and a stone A.
func tillShop(t *testing.T) shop {
	s := newShop(t)
	s.Lots(t)
	s.Stone("A")
	return s
}

// wantLines imports lines below registerHeader, and records those that are older than the goods.
func (s shop) wantLines(lines, want string, answers ...till.Answer) *till.Orders {
	s.t.Helper()
	return wantOrders(s.Shop, s.t, registerHeader+lines, want, append(answers, till.RecordEarly)...)
}

func wantQuestion(t *testing.T, o *till.Orders, code fault.Code, lines int) {
	t.Helper()
	if len(o.Questions) != 1 || o.Questions[0].Code != code || o.Questions[0].Lines != lines {
		t.Errorf("expected the question %s for %d lines: %s", code, lines, book.JSONText(o))
	}
}

func TestOneTillLeavesTheOthersSalesAlone(t *testing.T) {
	suitetest.NeedLong(t)
	s := tillShop(t)
	s.wantLines(frontSale, "C sold")
	o := s.wantLines(strings.Replace(backSale, ",C,", ",A,", 1), "A sold")
	WantEqual(t, "lines to check", len(o.Select(true)), 0)
	s.wantLines(strings.Replace(backSale, "closed", "voided", 1), "C skipped")
	WantEqual(t, "sales after the void", salesText(s.Shop), "A Customer 80, B Customer 95")

	second := strings.NewReplacer("1,2020", "2,2020").Replace
	refund := strings.NewReplacer("1,2020", "2,2020", "C,1", "C,-1").Replace
	s.wantLines(second(frontSale+backSale), "C sold, C sold")
	s.wantLines(refund(backSale), "C taken-back")
	s.wantLines(refund(backSale), "C already-recorded")
	WantEqual(t, "sales after one refund", salesText(s.Shop), "A Customer 80, A Customer 80, B Customer 95")
	s.wantLines(refund(frontSale), "C taken-back")
}

func TestChangedReceiptIsNotSoldAgain(t *testing.T) {
	s := tillShop(t)
	s.wantLines(frontSale, "C sold")
	changed := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(frontSale) }
	for _, line := range []string{
		changed("A Customer", "Another Name"), changed("10:05", "11:05"), changed(" 10:05", "", "Front", "", "A Customer", ""),
	} {
		s.wantLines(line, "C already-recorded")
	}
	renamed := changed("Front", "Counter")
	wantQuestion(t, s.wantLines(renamed, "C needs-person"), till.AskNumberUsed, 1)
	s.wantLines(renamed, "C already-recorded", till.SameReceipt)
	s.wantLines(renamed, "C already-recorded", till.NewReceipt) // The line keeps its answer.
	WantEqual(t, "sales", salesText(s.Shop), "A Customer 80")
}

// importUnmarked leaves in the book what release 0.8.0 made of a receipt of A Customer: records without a register or a time.
func (s shop) importUnmarked(lines, want string) {
	for _, l := range s.wantLines(lines, want).Lines {
		for _, item := range l.Items {
			edit := retail.SaleEdit{Item: Must(ledger.ParseItemID(item)), Customer: "A Customer"}
			Must(s.Payments.EditSale(s.ctx, edit, nil))
		}
	}
}

func TestReceiptsThatAnEarlierReleaseImported(t *testing.T) {
	suitetest.NeedLong(t)
	s := tillShop(t)
	number := func(n, lines string) string { return strings.ReplaceAll(lines, "1,2020", n+",2020") }

	// Only the first till's file was imported.
	s.importUnmarked("1,2020-02-03,,C,1,80,card,,closed\n2,2020-02-03,,C,1,80,card,,closed\n", "C sold, C sold")
	s.wantLines(frontSale, "C already-recorded")
	s.wantLines(backSale+frontSale, "C already-recorded, C sold")
	wantQuestion(t, s.wantLines(number("2", backSale), "C needs-person"), till.AskNumberUsed, 1)
	s.wantLines(number("2", backSale), "C sold", till.NewReceipt)
	s.wantLines(number("2", frontSale+backSale), "C already-recorded, C already-recorded")
	WantEqual(t, "sales", salesText(s.Shop), "A Customer 80, A Customer 80, B Customer 95, B Customer 95")

	// One file had both tills, and all went to the first customer.
	s.importUnmarked("3,2020-02-03,,C,2,80,card,,closed\n4,2020-02-03,,C,1,80,card,,closed\n4,2020-02-03,,A,1,95,cash,,closed\n",
		"C sold, C sold, A sold")
	for _, lines := range []string{number("3", frontSale+backSale), number("4", frontSale+strings.Replace(backSale, ",C,", ",A,", 1))} {
		o := planOrders(s.Shop, registerHeader+lines, till.RecordEarly, till.NewReceipt)
		WantEqual(t, "lines to sign", o.ToSign(), 0)
		WantText(t, o.Lines[1].Check, "booked it to A Customer")
	}

	// One record has the pieces of both tills.
	s.registers("B", "form=piece count=50", "gold 18k 100g count=50")
	s.importUnmarked("5,2020-02-03,,B,30,80,card,,closed\n", "B sold")
	o := s.wantLines(number("5", strings.ReplaceAll(frontSale+backSale, "C,1", "B,15")), "B already-recorded, B needs-person")
	wantQuestion(t, o, till.AskNumberUsed, 1)
}

func TestRefundedOrdersAreQuestions(t *testing.T) {
	s := tillShop(t).Shop
	refunded := func(number, sku string) string {
		return number + ",refunded,EUR,10,DAY,1,10," + sku + ",fulfilled,,10\n"
	}
	wantOrders(s, t, shopifyHeader+"#1,paid,EUR,10,DAY,1,10,A,fulfilled,,0\n#3,paid,EUR,10,DAY,1,10,C,fulfilled,,0\n", "A sold, C sold")
	first := shopifyHeader + refunded("#1", "A") + refunded("#2", "C")
	wantQuestion(t, wantOrders(s, t, first, "A needs-person, C needs-person"), till.AskRefunded, 2)
	wantOrders(s, t, first, "A already-recorded, C sold", till.Kept)
	WantEqual(t, "stock", shelfText(s), "C×8 M×500")

	// The answer for a later export does not change the lines that have one.
	later := first + refunded("#3", "C") + refunded("#4", "C")
	wantOrders(s, t, later, "A already-recorded, C already-recorded, C taken-back, C skipped", till.Returned)
	wantOrders(s, t, later+"#5,refunded,EUR,10,DAY,1,10,C,pending,,10\n",
		"A already-recorded, C already-recorded, C already-recorded, C skipped, C skipped")
	WantEqual(t, "sales", salesText(s), "-, 10")

	const wooCommerce = "Order Number,Order Status,Order Date,SKU,Quantity,Quantity (- Refund),Item Cost\n9,Refunded,DAY,C,1,0,5\n"
	wantQuestion(t, planOrders(s, wooCommerce), till.AskRefunded, 1)
}

func TestSalesBeforeTheStockListAreQuestions(t *testing.T) {
	s := boughtStock(t) // The purchase is older than the sales, and the list is newer.
	const early = tillHeader + "1,2020-02-03,C-1,1,50,card,\n"
	before := s.chainsInStock()
	wantOrders(s.Shop, t, tillHeader+"7,DAY,C-1,1,50,card,\n", "C-1 sold")
	o := wantOrders(s.Shop, t, early+"8,DAY,C-1,-1,50,card,\n", "C-1 needs-person, C-1 needs-person")
	wantQuestion(t, o, till.AskBeforeEntry, 1)

	wantOrders(s.Shop, t, early, "C-1 skipped", till.SkipEarly)
	wantOrders(s.Shop, t, early, "C-1 skipped", till.RecordEarly)
	WantEqual(t, "chains", s.chainsInStock(), before-1)
	undone := Must(s.Undo.Plan(t.Context(), Must(s.Undo.Recent(1))[0].ID))
	Must(0, s.Undo.Commit(t.Context(), undone, true))
	wantOrders(s.Shop, t, early, "C-1 sold", till.RecordEarly)
	WantEqual(t, "chains after the other answer", s.chainsInStock(), before-2)

	for _, answers := range [][]till.Answer{{"early=yes"}, {till.SkipEarly, till.RecordEarly}} {
		_, err := s.Till.PlanOrders(t.Context(), []byte(early), orderfile.Options{}, answers...)
		WantEqual(t, "code", fault.CodeOf(err), fault.Invalid)
	}
}

// invoicesText lists the customers that a search finds, each with the invoices and the cash.
func invoicesText(s shop, search string) string {
	var all []string
	for _, c := range Must(s.Trades.Sales(retail.SalesQuery{Text: search})).Customers {
		var invoices []string
		for _, sale := range c.Sales {
			invoices = append(invoices, sale.Invoice)
		}
		all = append(all, fmt.Sprintf("%s: %s %v", c.Name, strings.Join(invoices, " + "), c.Cash))
	}
	slices.Sort(all)
	return strings.Join(all, "; ")
}

func TestReceiptsOfOneNumberAreDifferentInvoices(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	const front = "A Customer: 1 []"
	back := func(pairs ...string) string {
		return strings.NewReplacer(append(pairs, "B Customer", "", ",95,", ",95 USD,")...).Replace(backSale)
	}
	for name, c := range map[string]struct {
		files []string
		want  string
	}{
		"two files":   {[]string{frontSale, back(",C,", ",A,")}, ": 1 (receipt of 2020-02-03, back) [95 USD]; " + front},
		"one file":    {[]string{frontSale + back()}, ": 1 (receipt of 2020-02-03, back) [95 USD]; " + front},
		"answered":    {[]string{frontSale, back("14:40", "10:05")}, ": 1 (receipt of 2020-02-03, back) [95 USD]; " + front},
		"another day": {[]string{frontSale, back(",C,", ",A,", "02-03", "02-04", "Back", "Front")}, ": 1 (receipt of 2020-02-04, front) [95 USD]; " + front},
		"one register": {
			[]string{frontSale + back("Back", "Front", "B Customer", "B") + back("Back", "Front", "B Customer", "C")},
			front + "; B: 1 (receipt of 2020-02-03, front) [95 USD]; C: 1 (receipt of 2020-02-03, front, 2) [95 USD]",
		},
		"a further line": {
			[]string{frontSale, back(), back(",C,", ",A,")},
			": 1 (receipt of 2020-02-03, back) + 1 (receipt of 2020-02-03, back) [190 USD]; " + front,
		},
		"a corrected customer": {
			[]string{frontSale, strings.ReplaceAll(frontSale+strings.Replace(frontSale, ",C,", ",A,", 1), "A Customer", "")},
			"A Customer: 1 + 1 []",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := tillShop(t)
			for i, file := range slices.Concat(c.files, c.files) {
				o := planOrders(s.Shop, registerHeader+file, till.RecordEarly, till.NewReceipt)
				if i >= len(c.files) {
					WantEqual(t, "lines that are recorded already", o.Count(till.OrderDone), len(o.Lines))
				}
				Must(0, s.Till.CommitOrders(t.Context(), o))
			}
			WantEqual(t, "customers", invoicesText(s, "1"), c.want)
		})
	}
}
