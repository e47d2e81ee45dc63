package backup

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
)

// Sales are the sales in a book, by their events. Two copies of a shop that sell the same piece have different ones.
type Sales map[ledger.EventID]sale

type sale struct {
	item  ledger.ItemID
	stock string
	at    time.Time
	terms terms
}

// terms are what a person types in for a sale, apart from the goods and the date.
type terms struct {
	customer string
	price    money.Price
	invoice  string
	part     uint64 // micrograms, if a part of a lot was sold
}

// repeats reports whether two entries in different copies of the records stand for the same sale.
func (s sale) repeats(other sale) bool {
	// Goods that were entered again have a new id.
	sameGoods := s.item == other.item || s.stock != "" && s.stock == other.stock
	// A customer may buy equal parts of a lot twice, and only an invoice tells such sales apart.
	mayBeAnotherPart := s.terms.part > 0 && s.terms.invoice == ""
	return sameGoods && s.terms == other.terms && !mayBeAnotherPart
}

// SalesOf reads the sales of a book.
func SalesOf(b *book.Book) (Sales, error) {
	trades, err := b.Trades(book.Sales)
	sales := Sales{}
	for _, t := range trades {
		private, _ := b.PrivateOf(t.Item) // the id names it then
		sales[t.Event] = sale{t.Item, private.Stock, t.At, terms{t.Name, t.Price, t.Invoice, t.Part}}
	}
	return sales, err
}

func (s Sales) without(other Sales) Sales {
	rest := Sales{}
	for event, sold := range s {
		if _, has := other[event]; !has {
			rest[event] = sold
		}
	}
	return rest
}

// SalesLack names the goods of the sales that only one of two copies has recorded under their events.
type SalesLack struct {
	Missing []string
	// EnteredAgain are the sales that the other copy has entered too, with the same customer, price and invoice.
	EnteredAgain []string
}

// NotIn names the goods of the sales that a book neither has nor has voided.
func (s Sales) NotIn(b *book.Book) (SalesLack, error) {
	own, err := SalesOf(b)
	if err != nil {
		return SalesLack{}, err
	}
	rest := s.without(own)
	maps.DeleteFunc(rest, func(event ledger.EventID, _ sale) bool {
		_, voided, _ := b.Sale(event) // in doubt, it is named
		return voided
	})
	again := rest.repeatedIn(own.without(s))
	return SalesLack{Missing: rest.without(again).names(b), EnteredAgain: again.names(b)}, nil
}

// repeatedIn returns the sales that one of the other sales repeats. Each of the other sales counts only once.
func (s Sales) repeatedIn(other Sales) Sales {
	unmatched := slices.Collect(maps.Values(other))
	repeated := Sales{}
	for event, sold := range s {
		if at := slices.IndexFunc(unmatched, sold.repeats); at >= 0 {
			repeated[event] = sold
			unmatched = slices.Delete(unmatched, at, at+1)
		}
	}
	return repeated
}

// names returns the sorted stock numbers of the goods: their own, else those in b, else the starts of their ids.
func (s Sales) names(b *book.Book) (names []string) {
	for _, sold := range s {
		private, _ := b.PrivateOf(sold.item)
		names = append(names, cmp.Or(sold.stock, private.Stock, sold.item.String()[:8]))
	}
	slices.Sort(names)
	return names
}
