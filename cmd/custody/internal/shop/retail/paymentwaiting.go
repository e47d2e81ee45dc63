package retail

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// payableSales returns the sales of an item in the order of the ledger, and last one that waits for the title.
func (s *Payments) payableSales(item ledger.ItemID) ([]book.Trade, error) {
	sales, err := s.core.Lineage.TradesOf(item, book.Sales)
	if err == nil && slices.ContainsFunc(sales, book.Trade.WithMember) { // another line's credit may pay for it
		sales, err = s.trades.allSales()
		sales = slices.DeleteFunc(sales, func(t book.Trade) bool { return t.Item != item })
		slices.SortStableFunc(sales, func(a, b book.Trade) int { return cmp.Compare(a.Entry, b.Entry) })
	}
	if err != nil {
		return nil, err
	}
	waiting, err := s.trades.WithWaitingSales(nil)
	return append(sales, slices.DeleteFunc(waiting, func(t book.Trade) bool { return t.Item != item })...), err
}

// storePayments stores a request's result with the change to a sale's payments.
func (s *Payments) storePayments(r PaymentRequest, result *outbox.Result, change func(*book.Tx)) error {
	return s.book.Update(func(t *book.Tx) error {
		change(t)
		return outbox.StoreResults(t, r.Key, ledger.EventID{}, []*outbox.Result{result})
	})
}
