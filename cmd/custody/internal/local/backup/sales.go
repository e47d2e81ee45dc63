package backup

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// Sales are the sales in a book, by their events. Two copies of a shop that sell the same piece have different ones.
type Sales map[ledger.EventID]sale

type sale struct {
	item  ledger.ItemID
	stock string
	at    time.Time
}

// SalesOf reads the sales of a book.
func SalesOf(b *book.Book) (Sales, error) {
	trades, err := b.Trades(book.Sales)
	sales := Sales{}
	for _, t := range trades {
		private, _ := b.PrivateOf(t.Item) // the id names it then
		sales[t.Event] = sale{t.Item, private.Stock, t.At}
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

// NotIn names the goods of the sales that a book neither has nor has voided.
func (s Sales) NotIn(b *book.Book) ([]string, error) {
	own, err := SalesOf(b)
	rest := s.without(own)
	maps.DeleteFunc(rest, func(event ledger.EventID, _ sale) bool {
		_, voided, _ := b.Sale(event) // in doubt, it is named
		return voided
	})
	return rest.names(b), err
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
