package stocklist

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
)

func TestNoAmountIsRoundedWithoutAQuestion(t *testing.T) {
	for _, c := range []struct{ header, cell, answer, want string }{
		{"Cost", "0.125 USD/ct", "round=", "125 USD"},
		{"Price per carat", "0.125 USD", "round=", "asks"},
		{"Price per carat", "4523.4567 USD", "round=", "4523.46 USD/ct"},
		{"Total price", "1400.505 KWD", "round=", "asks"},
		{"Cost", "1400.505 KWD", "round=", "asks"},
		{"Cost", "1400.505 KWD", "round=yes", "1400.51 KWD"},
		{"Cost", "1400.500 KWD", "round=", "1400.50 KWD"},
	} {
		l, err := read("Stock,Species,Carat,Pieces,"+c.header+"\nA-1,garnet,1000,500,"+c.cell+"\n", c.answer, "quantity=all")
		if err != nil {
			t.Fatal(err)
		}
		var got string
		for row := range l.Rows() {
			got = row.Price + row.Purchase.Cost
		}
		if slices.ContainsFunc(l.Preview.Questions, func(q *dialog.Question) bool { return q.Key == dialog.KeyRound }) {
			got = "asks"
		}
		if got != c.want {
			t.Errorf("%+v: got %q, with the questions %v", c, got, l.Preview.Questions)
		}
	}
}
