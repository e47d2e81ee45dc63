package retail

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// This file finds the trades that an edit covers. A sale by stock number may have several.

// saleMeantBy returns the sale of the edit's item, unless the edit's stock number stands for other sales too.
func (s *Payments) saleMeantBy(e SaleEdit) (book.Trade, error) {
	later, err := s.core.Holdings.LaterSales(e.Name, e.Item)
	if err != nil {
		return book.Trade{}, err
	}
	sale, err := s.saleToEdit(PaymentRequest{Item: e.Item, Sale: e.Sale})
	isOfOtherItem := fault.CodeOf(err) == NoSale || e.Sale != "" && fault.CodeOf(err) == fault.Invalid
	if e.Name != "" && (isOfOtherItem || len(later) > 0) {
		return s.saleToEdit(PaymentRequest{Item: e.Item, Name: e.Name, Sale: e.Sale})
	}
	return sale, err
}

// partsToEdit returns the trades that an edit covers, in the order of the ledger, and the other parts of their sale.
// The number under which a sale was made covers all parts that were not taken back. Any other name covers one part.
func (s *Payments) partsToEdit(e SaleEdit) (parts, others []book.Trade, _ error) {
	sale, err := s.saleMeantBy(e)
	if err != nil {
		return nil, nil, err
	}
	if others, err = s.trades.OtherParts(sale); err != nil {
		return nil, nil, err
	}
	if len(others) == 0 || !holding.IsSoldAs(sale, stock.NumberIn(e.Name)) {
		return []book.Trade{sale}, others, nil
	}
	if sale.TakenBack.IsZero() {
		parts = append(parts, sale)
	}
	for _, other := range others {
		part, err := s.saleToEdit(PaymentRequest{Item: other.Item, Sale: other.Event.String()})
		if err != nil {
			return nil, nil, err
		}
		parts = append(parts, part)
	}
	slices.SortFunc(parts, func(a, b book.Trade) int { return cmp.Compare(a.Entry, b.Entry) })
	return parts, nil, nil
}

// editedParts returns the parts of a sale after an edit. It divides a new price by their pieces, as the sale did.
func (s *Payments) editedParts(parts []book.Trade, e SaleEdit) (edited []book.Trade, _ error) {
	if len(parts) > 1 && len(e.Payments) > 0 {
		return nil, fault.New(fault.Invalid, "paid", "the payments of this sale are divided among %s; remove the wrong payment, "+
			"and note the right one", goodsOfSales(parts))
	}
	if len(parts) == 1 {
		sale, err := s.edited(parts[0], e)
		return []book.Trade{sale}, err
	}
	price, err := amountFor(parts[0], e.Price)
	if err != nil {
		return nil, fault.At("price", err)
	}
	var shares []holding.Share
	var pieces uint32
	for _, part := range parts {
		goods, err := s.core.Stock.Item(part.Item)
		if err != nil {
			return nil, err
		}
		shares = append(shares, holding.Share{Count: holding.Pieces(goods), Before: pieces})
		pieces += holding.Pieces(goods)
	}
	for i, part := range parts {
		e.Price = shares[i].Of(price, pieces)
		sale, err := s.edited(part, e)
		if err != nil {
			return nil, err
		}
		edited = append(edited, sale)
	}

	// A payment stays with its part. If one part were overpaid while another is open, the open amount would be too high.
	isOpen := func(part book.Trade) bool { return !Unpaid(part).IsZero() }
	if !price.IsZero() && slices.ContainsFunc(edited, isOpen) && slices.ContainsFunc(edited, isPaidTooMuch) {
		return nil, fault.New(fault.Invalid, "price", "the payments of this sale are divided among %s, and do not fit that price; "+
			"remove the payments, change the price, and note them again", goodsOfSales(parts))
	}
	return edited, nil
}

func isPaidTooMuch(sale book.Trade) bool {
	price, isKnown := owed(sale)
	return isKnown && sumOf(sale.Payments).Cents(sale.Price.Currency()) > price
}
