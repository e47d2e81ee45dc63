package business

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// Rows come in the order of their ids, which is random.
func TestSeveralDeliveriesAreFoundInAnyOrder(t *testing.T) {
	first, rest, second, unrelated := ledger.ItemID{1}, ledger.ItemID{2}, ledger.ItemID{3}, ledger.ItemID{4}
	deliveries := book.DeliveriesAmong([]book.Relative{
		{Item: rest, Split: book.Split{From: first}},
		{Item: second, Delivery: book.Delivery{Product: first}},
	})
	for _, c := range []struct {
		items []ledger.ItemID
		want  bool
	}{
		{[]ledger.ItemID{first, rest, second}, true},
		{[]ledger.ItemID{second, first, rest}, true},
		{[]ledger.ItemID{unrelated, rest, second}, true},
		{[]ledger.ItemID{first, rest}, false},
		{[]ledger.ItemID{first, unrelated}, false},
	} {
		var rows []*book.Row
		for _, item := range c.items {
			row := &book.Row{}
			row.ID = item
			rows = append(rows, row)
		}
		if got := hasSeveralDeliveries(deliveries, rows); got != c.want {
			t.Errorf("%v: got %t, want %t", c.items, got, c.want)
		}
	}
}
