package retail

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// OtherPieces is the code of the warning that a stock number names only some of the pieces that are sold under it.
const OtherPieces fault.Code = "other-pieces"

// namedItemsMax is how many items a message names.
const namedItemsMax = 5

// WarnOfOtherPieces is for a request that names an item by its stock number, and covers only that item. It returns a
// warning if a seller would count other items toward that number too: those of OtherStock, the other parts of the
// item's sale, and pieces that were sold under the number later.
func (s *Service) WarnOfOtherPieces(name string, id ledger.ItemID) ([]business.Warning, error) {
	number := stock.NumberIn(name)
	own, err := s.book.PrivateOf(id)
	if err != nil || own.Stock == "" || !strings.EqualFold(own.Stock, number) {
		return nil, err
	}
	inStock, err := s.OtherStock(number)
	if err != nil {
		return nil, err
	}
	sold, err := s.soldWithOrAfter(number, id)
	if err != nil || len(inStock)+len(sold) == 0 {
		return nil, err
	}
	item, err := s.core.Stock.Item(id)
	if err != nil {
		return nil, err
	}
	return []business.Warning{OtherPiecesWarning(item, append(inStock, sold...))}, nil
}

// OtherPiecesWarning says that a request covers an item, and not the other items of its lot.
func OtherPiecesWarning(item *stock.Item, others []*stock.Item) business.Warning {
	describe := func(item *stock.Item) string {
		return fmt.Sprintf("%s (%s, %s)", item.Label, telling.Count(int(Pieces(item)), "piece"), item.Status())
	}
	var list []string
	for _, other := range others {
		list = append(list, describe(other))
	}
	message := fmt.Sprintf("This covers only %s. Other pieces of the same stock number are separate items: %s.",
		describe(item), words.Some(list, namedItemsMax, "and"))
	return business.Warning{Code: OtherPieces, Routine: true, Message: message}
}

// OtherStock returns the pieces of a stock number that are in stock under numbers of their own, because they came back
// from a shipment, or from a sale under that number.
func (s *Service) OtherStock(number string) ([]*stock.Item, error) {
	// The returned parts need no list of deliveries, which is slow to read for each item of a long request.
	deliveries := &Deliveries{Deliveries: &book.Deliveries{}, core: s.core}
	others, err := deliveries.WithReturnedParts(number)
	if err != nil {
		return nil, err
	}

	// Pieces that came back from a sale may have been divided since.
	rows, err := s.book.Rows(book.SoldAs(number))
	if err != nil {
		return nil, err
	}
	if rows, err = s.core.Stock.CurrentRows(rows); err != nil {
		return nil, err
	}
	if rows = slices.DeleteFunc(rows, func(row *book.Row) bool { return row.Place == book.Gone }); len(rows) > 0 {
		items, err := s.core.Stock.ItemsOf(rows)
		if err != nil {
			return nil, err
		}
		others = append(others, items...)
	}
	others = slices.DeleteFunc(others, func(item *stock.Item) bool { return item.State != stock.InStock || item.HasNumber(number) })
	slices.SortFunc(others, stock.ByNumber)
	return slices.CompactFunc(others, func(a, b *stock.Item) bool { return a.ID == b.ID }), nil
}

// soldWithOrAfter returns the other items that were sold under a stock number in an item's last sale, or after it.
func (s *Service) soldWithOrAfter(number string, id ledger.ItemID) ([]*stock.Item, error) {
	own, err := s.book.TradesOf(id, book.Sales)
	if err != nil || len(own) == 0 {
		return nil, err
	}
	last := own[len(own)-1]
	sales, err := s.book.SalesUnder(number)
	if err != nil {
		return nil, err
	}
	var ids []ledger.ItemID
	for _, sale := range sales {
		isWithOrAfter := sale.IsOneSaleWith(last) || sale.Entry > last.Entry
		if isWithOrAfter && sale.Item != id && sale.TakenBack.IsZero() {
			ids = append(ids, sale.Item)
		}
	}
	if ids == nil {
		return nil, nil
	}
	items, err := s.core.Stock.Items(book.WithID(ids...))
	items = slices.DeleteFunc(items, func(item *stock.Item) bool { return item.State != stock.Gone })
	slices.SortFunc(items, stock.ByNumber)
	return items, err
}
