package backup

import (
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestPreferredLine(t *testing.T) {
	for _, test := range []struct {
		lines []string // newest first; a letter is a sale
		want  int
	}{
		{[]string{"ab"}, 0},
		{[]string{"ab", "ab"}, 0},
		{[]string{"a", "ab"}, 1},
		{[]string{"", "a", "abc", "ab"}, 2},
		{[]string{"z", "abc"}, 0},
	} {
		var lines []Line
		for _, letters := range test.lines {
			sales := Sales{}
			for _, letter := range []byte(letters) {
				sales[ledger.EventID{letter}] = sale{}
			}
			lines = append(lines, Line{Sales: sales})
		}
		if got := preferred(lines); got != test.want {
			t.Errorf("preferred(%q) = %d, want %d", test.lines, got, test.want)
		}
	}
}

func TestLatestLineIsTheOneThatSawTheOthers(t *testing.T) {
	future, today, past := firstDay.AddDate(3, 0, 0), firstDay, firstDay.AddDate(-3, 0, 0)
	var order []string
	for _, l := range latestFirst([]Line{
		{File: "first", Made: future},
		{File: "second", Made: today, seen: []time.Time{future}},
		{File: "third", Made: past, seen: []time.Time{future, today}},
	}) {
		order = append(order, l.File)
	}
	if !slices.Equal(order, []string{"third", "second", "first"}) {
		t.Errorf("the order is %q", order)
	}
}

func TestSalesThatWereEnteredAgain(t *testing.T) {
	whole := sale{item: ledger.ItemID{1}, stock: "D-1", terms: terms{customer: "Customer A"}}
	newID := sale{item: ledger.ItemID{2}, stock: "D-1", terms: whole.terms}
	otherGoods := sale{item: ledger.ItemID{2}, stock: "D-2", terms: whole.terms}
	otherCustomer := sale{item: whole.item, stock: "D-1", terms: terms{customer: "Customer B"}}
	part := sale{item: whole.item, terms: terms{part: 5}}
	invoicedPart := sale{item: whole.item, terms: terms{part: 5, invoice: "1"}}
	for name, c := range map[string]struct {
		first, second sale
		want          int
	}{
		"the same sale":             {whole, whole, 1},
		"goods that got a new id":   {whole, newID, 1},
		"other goods":               {whole, otherGoods, 0},
		"another customer":          {whole, otherCustomer, 0},
		"a part without an invoice": {part, part, 0},
		"a part with an invoice":    {invoicedPart, invoicedPart, 1},
	} {
		twice := Sales{ledger.EventID{1}: c.first, ledger.EventID{2}: c.first}
		if got := len(twice.repeatedIn(Sales{ledger.EventID{3}: c.second})); got != c.want {
			t.Errorf("%s: %d sales count as entered again, want %d", name, got, c.want)
		}
	}
}

func TestKindOfADocumentIsNoLack(t *testing.T) {
	other := book.Inventory{{Kind: book.NoteRecord, Key: "a"}: {Topic: string(book.DocumentKind), Value: "invoice"}}
	if lack := must(LackOf(book.Inventory{}, other, nil)); !lack.IsZero() {
		t.Errorf("the lack is %+v", lack)
	}
}
