package till

import (
	"cmp"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
)

// BeforePurchase is the code of a line that is dated before the shop bought its goods.
const BeforePurchase fault.Code = "order-before-purchase"

// arrival says since when the shop has some goods. Either field may be empty.
type arrival struct {
	bought string // a day
	// entered is the minute of their registration or, if that is later, of the last import of a stock list that took
	// missing pieces of their number out of stock.
	entered string
}

// minuteLayout sorts as text, like the day and time of a receipt.
const minuteLayout = "2006-01-02 15:04"

// arrivals finds the arrival of items.
type arrivals struct {
	*Service
	descents book.Splits
	counted  map[string]string // by stock number, the minute of the last sale by a stock list
}

func (s *Service) loadArrivals() (*arrivals, error) {
	soldByList, err := book.SoldByList.All(s.book)
	if err != nil {
		return nil, err
	}
	a := &arrivals{Service: s, counted: map[string]string{}}
	for _, sale := range soldByList {
		a.counted[sale.Stock] = max(a.counted[sale.Stock], sale.At.Local().Format(minuteLayout))
	}
	a.descents, err = s.book.Descents()
	return a, err
}

// of returns no arrival for goods that are not in stock, because no line can sell those.
func (a *arrivals) of(l *stock.Item) (since arrival, _ error) {
	if l.State != stock.InStock {
		return since, nil
	}
	purchase, err := a.core.Lineage.PurchaseOf(l.ID)
	if err != nil {
		return since, err
	}
	if since.entered = a.counted[l.Stock]; purchase != nil {
		since.bought = format.ISODay(purchase.At)
	}
	view := l.Raw().View
	if lot := a.descents.LotOf(l.ID); lot != l.ID {
		rows, err := a.book.Rows(book.WithID(lot))
		if len(rows) == 0 {
			return since, err
		}
		view = rows[0].View
	}
	if ms := view.GetRegisteredAtMs(); ms != 0 {
		since.entered = max(since.entered, time.UnixMilli(int64(ms)).Format(minuteLayout))
	}
	return since, nil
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

// checkEarly asks about a sale from before its goods were entered or counted. The stock list may have been made without the piece,
// or may be older than the sale.
func (m *orderMatcher) checkEarly(st *skuState, l *OrderLine) {
	sold := l.Day + " " + cmp.Or(l.from.Receipt.Time, "24:00")
	if !slices.ContainsFunc(l.steps, func(s orderStep) bool { return s.lot.entered > sold }) {
		return
	}
	switch m.answer(l, earlyQuestion) {
	case SkipEarly:
		l.set(OrderSkipped, "you answered that your stock was counted without it")
	case "":
		st.ask(l, earlyQuestion)
	}
}
