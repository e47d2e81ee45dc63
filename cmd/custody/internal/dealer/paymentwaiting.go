package dealer

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// payableSales returns the sales of an item in the order of the ledger, and last one that waits for the title.
func (s *Service) payableSales(item ledger.ItemID) ([]book.Trade, error) {
	sales, err := s.TradesOf(item, book.Sales)
	if err != nil {
		return nil, err
	}
	waiting, err := s.withWaitingSales(nil)
	return append(sales, slices.DeleteFunc(waiting, func(t book.Trade) bool { return t.Item != item })...), err
}

// storePayments stores a request's result with the change to a sale's payments. A sale that waits for the title
// holds its payments itself, and takes them along when it is recorded. For any other, change is called.
func (s *Service) storePayments(r PaymentRequest, result *Result, sale book.Trade, change func(*book.Tx)) error {
	waiting, err := s.waitingSales()
	if err != nil {
		return err
	}
	return s.Book.Update(func(t *book.Tx) error {
		if at := slices.IndexFunc(waiting, func(w waitingSale) bool { return w.offer.Event.ID == sale.Event }); at >= 0 {
			waiting[at].Trade.Payments = sale.Payments
			t.SetNote(book.WaitingSale, sale.Event.String(), jsonText(waiting[at]))
		} else {
			change(t)
		}
		return r.Key.store(t, ledger.EventID{}, []*Result{result})
	})
}
