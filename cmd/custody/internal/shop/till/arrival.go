package till

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// BeforePurchase is the code of a line that is dated before the shop bought its goods.
const BeforePurchase fault.Code = "order-before-purchase"

// arrival says since when the shop has some goods. At most one day is set.
type arrival struct {
	bought  string
	entered string // the day of their registration
}

// arrivals finds the arrival of items from one reading of the book.
type arrivals struct {
	book      *book.Book
	descents  book.Splits
	purchases map[ledger.ItemID]book.Trade // the latest of each item, or else that of its lot
}

func (s *Service) loadArrivals() (*arrivals, error) {
	trades, err := s.book.Trades(book.Purchases)
	if err != nil {
		return nil, err
	}
	a := &arrivals{book: s.book, purchases: map[ledger.ItemID]book.Trade{}}
	for _, t := range trades {
		a.purchases[t.Item] = t
	}
	inherited, err := s.core.Lineage.InheritedPurchases(a.purchases)
	if err != nil {
		return nil, err
	}
	maps.Copy(a.purchases, inherited)
	a.descents, err = s.book.Descents()
	return a, err
}

func (a *arrivals) of(l *stock.Item) (arrival, error) {
	if at := a.purchases[l.ID].At; !at.IsZero() {
		return arrival{bought: format.ISODay(at)}, nil
	}
	view := l.Raw().View
	if lot := a.descents.LotOf(l.ID); lot != l.ID {
		rows, err := a.book.Rows(book.WithID(lot))
		if len(rows) == 0 {
			return arrival{}, err
		}
		view = rows[0].View
	}
	if view.GetRegisteredAtMs() == 0 {
		return arrival{}, nil
	}
	return arrival{entered: format.ISODay(time.UnixMilli(int64(view.RegisteredAtMs)))}, nil
}

// boughtAfter counts the pieces in stock that were bought after a day, and returns the first day of such a purchase.
func (st *skuState) boughtAfter(day string) (count uint32, first string) {
	for _, lot := range st.lots {
		if lot.count > 0 && lot.bought > day {
			if count += lot.count; first == "" || lot.bought < first {
				first = lot.bought
			}
		}
	}
	return count, first
}

// noteEarlySales warns of sales that the stock list may have left out already. They are not held back, since
// a list is often older than its import.
func (o *Orders) noteEarlySales() {
	count := 0
	for _, l := range o.Lines {
		if l.Outcome == OrderToSell && slices.ContainsFunc(l.steps, func(s orderStep) bool { return s.lot.entered > l.Day }) {
			count++
		}
	}
	if o.BeforeEntry = count; count > 0 {
		o.Notes = append(o.Notes, fmt.Sprintf("Dated before the goods were entered, with no day of purchase to compare: %s. "+
			"If your stock was counted after those sales, they would take the goods out twice.", telling.Count(count, "line")))
	}
}
