package shoplives

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
)

// state is what a shop was told of a sale, a payment or a file.
type state string

const (
	attempted    state = "attempted" // with an unknown outcome
	acknowledged state = "acknowledged"
	canceled     state = "canceled"
)

// allows reports whether a book may have count copies. The zero state is of something that nobody entered.
func (s state) allows(count int) bool {
	return count == 0 && s != acknowledged || count == 1 && (s == attempted || s == acknowledged)
}

// model is what one business has entered. Ids change when an entry is recorded again, so it uses unique values.
type model struct {
	sales map[string]*sale // by price
	files map[string]state // by name
}

type sale struct {
	state    state
	price    string
	offer    ledger.EventID   // of a sale to a member
	payments map[string]state // by note
}

func newModel() model { return model{sales: map[string]*sale{}, files: map[string]state{}} }

func (s *firm) newSale() *sale {
	price := fmt.Sprint(10_000+s.next(), " EUR")
	s.sales[price] = &sale{state: attempted, price: price, payments: map[string]state{}}
	return s.sales[price]
}

func (s *firm) newPayment(of *sale) book.Payment {
	p := book.Payment{Means: "card", Amount: money.Stored("10 EUR"), Note: fmt.Sprint("payment ", s.next())}
	of.payments[p.Note] = attempted
	return p
}

// accepted notes that a buyer has accepted an offer.
func (m model) accepted(offer ledger.EventID) {
	for _, s := range m.sales {
		if s.offer == offer {
			s.state = acknowledged
		}
	}
}

func contentOf(file string) []byte { return []byte("the made-up " + file) }
