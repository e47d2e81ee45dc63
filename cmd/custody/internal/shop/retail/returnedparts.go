package retail

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// WithReturnedParts returns the stock of a lot of equal pieces, if parts that were split off for a shipment are back in
// stock: first the rest of the lot, if any is left, and then those parts. Otherwise it returns nil.
// The ledger cannot join pieces again, so the parts stay items of their own.
func (x *Deliveries) WithReturnedParts(number string) ([]*stock.Item, error) {
	isUnavailable := func(l *stock.Item) bool {
		return l.State != stock.InStock || l.Raw().View.GetMatter().GetForm() != custodyv1.Form_FORM_PIECE
	}
	parts, err := x.core.Stock.Items(book.SentPartsOf(number))
	if parts = slices.DeleteFunc(parts, isUnavailable); err != nil || len(parts) == 0 {
		return nil, err
	}
	lots, err := x.core.Stock.Items(book.WithStock(number))
	if err != nil {
		return nil, err
	}
	if x.Splits == nil { // LoadDeliveries reads them only if some product is restocked
		if x.Splits, err = x.core.Book.Splits(); err != nil {
			return nil, err
		}
	}

	// The number may have passed to other goods, whose origin is another.
	parts = slices.DeleteFunc(parts, func(part *stock.Item) bool {
		return slices.ContainsFunc(lots, func(lot *stock.Item) bool { return x.Of(lot.ID) != x.Of(part.ID) })
	})
	if len(parts) == 0 {
		return nil, nil
	}
	shelf := append(slices.DeleteFunc(lots, isUnavailable), parts...)
	slices.SortFunc(shelf, x.SaleOrder)
	return shelf, nil
}
