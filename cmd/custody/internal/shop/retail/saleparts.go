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

// A sale by stock number may take its pieces from items that have other numbers: from further deliveries, or from parts
// of a lot that came back from a shipment. The book then has one trade for each item, and book.Trade.SoldAs keeps the
// number that the seller gave. This file finds those trades again.

// OtherPieces is the code of the warning that a stock number names only some of the pieces that are sold under it.
const OtherPieces fault.Code = "other-pieces"

// salesAs returns the sales that were made under a stock number and still stand. Recorded sales come first, in the
// order of the ledger.
func (s *Service) salesAs(name string) ([]book.Trade, error) {
	number := stock.NumberIn(name)
	if number == "" {
		return nil, nil
	}
	sales, err := s.book.SalesAs(number)
	if err != nil {
		return nil, err
	}
	waiting, err := s.WaitingSales()
	if err != nil {
		return nil, err
	}
	for _, sale := range waiting {
		if sale.Trade.IsSoldAs(number) {
			sales = append(sales, sale.trade())
		}
	}
	return slices.DeleteFunc(sales, func(sale book.Trade) bool { return !sale.TakenBack.IsZero() }), nil
}

// OtherParts returns the other trades of a sale in several parts, except for those that were voided or taken back.
func (s *Service) OtherParts(sale book.Trade) ([]book.Trade, error) {
	if sale.PartOf == "" {
		return nil, nil
	}
	sales, err := s.salesAs(sale.SoldAs)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(sales, func(other book.Trade) bool {
		return other.PartOf != sale.PartOf || other.Event == sale.Event
	}), nil
}

// laterSales returns the sales that were made under a stock number after the sale of the item that has this number.
// A sale in several parts is represented by its first part.
func (s *Service) laterSales(name string, sold book.Trade) ([]book.Trade, error) {
	item, err := s.core.Stock.Item(sold.Item)
	if err != nil || item.State != stock.Gone || !item.HasNumber(name) || sold.Waits() {
		return nil, nil // an item that the book lacks has no number either
	}
	sales, err := s.salesAs(name)
	if err != nil {
		return nil, err
	}
	var later []book.Trade
	for _, sale := range sales {
		isLater := sale.Waits() || sale.Entry > sold.Entry
		isListed := sale.IsOneSaleWith(sold) || slices.ContainsFunc(later, sale.IsOneSaleWith)
		if isLater && !isListed {
			later = append(later, sale)
		}
	}
	return later, nil
}

// WarnOfOtherPieces is for a request that names an item by its stock number, and covers only that item. It returns a
// warning if a seller would count other items toward that number too: parts that came back from a shipment, the other
// parts of the item's sale, and pieces that were sold under the number later.
func (s *Service) WarnOfOtherPieces(name string, id ledger.ItemID) ([]business.Warning, error) {
	own, err := s.book.PrivateOf(id)
	if err != nil || own.Stock == "" || !strings.EqualFold(own.Stock, stock.NumberIn(name)) {
		return nil, err
	}
	others, err := s.otherPieces(name, id)
	if err != nil || len(others) == 0 {
		return nil, err
	}
	item, err := s.core.Stock.Item(id)
	if err != nil {
		return nil, err
	}
	describe := func(item *stock.Item) string {
		return telling.Count(int(Pieces(item)), "piece") + ", " + item.Status()
	}
	slices.SortFunc(others, stock.ByNumber)
	var list []string
	for _, other := range others {
		list = append(list, other.Label+" ("+describe(other)+")")
	}
	const shownMax = 5
	message := fmt.Sprintf("Here, %s means only one item (%s). Its other pieces are separate items: %s.",
		item.Label, describe(item), words.Some(list, shownMax, "and"))
	return []business.Warning{{Code: OtherPieces, Routine: true, Message: message}}, nil
}

// otherPieces returns the items that WarnOfOtherPieces names.
func (s *Service) otherPieces(name string, id ledger.ItemID) ([]*stock.Item, error) {
	// The returned parts need no list of deliveries, which is slow to read for each item of a long request.
	deliveries := &Deliveries{Deliveries: &book.Deliveries{}, core: s.core}
	others, err := deliveries.WithReturnedParts(stock.NumberIn(name))
	if err != nil {
		return nil, err
	}
	others = slices.DeleteFunc(others, func(item *stock.Item) bool { return item.HasNumber(name) })

	sales, err := s.book.TradesOf(id, book.Sales)
	if err != nil || len(sales) == 0 {
		return others, err
	}
	sold := sales[len(sales)-1]
	later, err := s.laterSales(name, sold)
	if err != nil {
		return nil, err
	}
	var soldItems []ledger.ItemID
	if sold.IsSoldAs(stock.NumberIn(name)) { // a part's own number means only that part
		later = append(later, sold)
	}
	for _, sale := range later {
		parts, err := s.OtherParts(sale)
		if err != nil {
			return nil, err
		}
		for _, part := range append(parts, sale) {
			if part.Item != id && !part.Waits() {
				soldItems = append(soldItems, part.Item)
			}
		}
	}
	if soldItems == nil {
		return others, nil
	}
	soldOthers, err := s.core.Stock.Items(book.WithID(soldItems...))
	return append(others, soldOthers...), err
}

// goodsOfSale names the items of a sale's parts by their ids, which front ends replace with their names.
func goodsOfSale(parts []book.Trade) string {
	var items []string
	for _, part := range parts {
		items = append(items, part.Item.String())
	}
	const shownMax = 5
	return words.Some(items, shownMax, "and")
}
