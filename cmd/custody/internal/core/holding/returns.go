package holding

import (
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file chooses among the pieces of a holding that have left: for a return, and for a customer's paper.

// SeveralSales is the code of a request that fits more than one sale.
const SeveralSales fault.Code = "several-sales"

// ComingBack is the preference of a lookup for goods that come back. A lot's number then means the only part that has
// left. If several have left, the lookup fails and names them.
var ComingBack = []stock.State{stock.Gone, stock.Out}

// orPartThatLeft corrects the result of a lookup with the preference ComingBack.
func (f *Finder) orPartThatLeft(name string, found ledger.ItemID, lookupErr error) (ledger.ItemID, error) {
	fitsSeveral := errors.Is(lookupErr, stock.ErrChoose)
	if lookupErr != nil && !fitsSeveral {
		return found, lookupErr
	}
	h, err := f.ofDividedLot(name)
	if err != nil {
		return found, err
	}
	if h == nil || !fitsSeveral && !h.Has(found) {
		return found, lookupErr
	}
	left, err := h.thatLeft()
	if err != nil {
		return found, err
	}
	hasFoundLeft := !fitsSeveral && slices.ContainsFunc(left, func(item *stock.Item) bool { return item.ID == found })
	switch {
	case hasFoundLeft:
		return found, h.checkNoLaterSale(found)
	case len(left) == 1 && (!h.family.isPart || left[0].HasNumber(name)):
		return left[0].ID, nil
	case len(left) > 0:
		return found, h.whichOf(left)
	case len(h.InStock) > 0: // so that the refusal is about the pieces in stock, and not about a lot that a split has used up
		return h.InStock[0].ID, nil
	}
	return found, lookupErr
}

// thatLeft returns the items that are Away, and those that the business has released to customers and non-members.
func (h *Holding) thatLeft() ([]*stock.Item, error) {
	var gone []ledger.ItemID
	for item, m := range h.family.members {
		if m.Place == book.Gone {
			gone = append(gone, item)
		}
	}
	left := slices.Clone(h.Away)
	if gone == nil {
		return left, nil
	}
	items, err := h.finder.stock.Items(book.WithID(gone...))
	if err != nil {
		return nil, err
	}
	for _, item := range items {
		view := item.Raw().View
		isLive := view.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_LIVE
		if isLive && h.finder.IsMe(view.GetCustody().GetOutside().GetReleasedBy()) {
			left = append(left, item)
		}
	}
	return left, nil
}

// whichOf asks a person to choose among items that have left.
func (h *Holding) whichOf(items []*stock.Item) error {
	return fault.New(SeveralSales, "", "pieces of %.60q have left as separate items; name the one that you mean: %s",
		h.Number, h.choices(items, "or"))
}

// choices describes items for a person who has to name one. An item that has the lot's number is named by its id.
func (h *Holding) choices(items []*stock.Item, conjunction string) string {
	var choices []string
	for _, item := range slices.SortedFunc(slices.Values(items), stock.ByNumber) {
		named := *item
		if item.HasNumber(h.Number) {
			named.Label = h.finder.ShortID(item.ID)
		}
		choices = append(choices, describe(&named))
	}
	return words.Some(choices, namedItemsMax, conjunction)
}

// LaterSales returns the sales that were made under a stock number after the last sale of one of its items, and still
// stand. If there are any, the number no longer says which sale is meant. Any other name has none.
func (f *Finder) LaterSales(name string, item ledger.ItemID) ([]book.Trade, error) {
	h, err := f.ofDividedLot(name)
	if h == nil || err != nil {
		return nil, err
	}
	return h.laterSales(item)
}

func (h *Holding) laterSales(item ledger.ItemID) ([]book.Trade, error) {
	if !h.Has(item) || h.family.isPart {
		return nil, nil
	}
	own, err := h.finder.Book.TradesOf(item, book.Sales)
	if err != nil || len(own) == 0 {
		return nil, err
	}
	last := own[len(own)-1]
	sales, err := h.Sales()
	return slices.DeleteFunc(sales.Standing, func(sale book.Trade) bool {
		return sale.Entry <= last.Entry || AreOneSale(sale, last) || !sale.TakenBack.IsZero()
	}), err
}

// checkNoLaterSale refuses to let the number mean an item that is sold, if other pieces were sold under it since.
func (h *Holding) checkNoLaterSale(item ledger.ItemID) error {
	if !h.Has(item) || isPresent(h.family.members[item].Relative) {
		return nil
	}
	later, err := h.laterSales(item)
	if err != nil || len(later) == 0 {
		return err
	}
	others, err := h.soldWithOrAfter(item)
	if err != nil {
		return err
	}
	chosen, err := h.finder.stock.Item(item)
	if err != nil {
		return err
	}
	return h.whichOf(append(others, chosen))
}

// OneForCustomer is One for a paper that goes to a customer, who has most likely just bought some pieces. It refuses a
// number that fits several sales. If the item is not sold, it names the pieces of the number's last sale first.
func (f *Finder) OneForCustomer(name string, item ledger.ItemID) (*LeftOut, error) {
	h, err := f.ofDividedLot(name)
	if h == nil || err != nil {
		return nil, err
	}
	if err := h.checkNoLaterSale(item); err != nil {
		return nil, err
	}
	left, err := h.one(item)
	isUnsoldRest := h.Has(item) && !h.family.isPart && isPresent(h.family.members[item].Relative)
	if err != nil || !isUnsoldRest {
		return left, err
	}
	sales, err := h.Sales()
	if err != nil || len(sales.Standing) == 0 {
		return left, err
	}
	sold, err := h.soldSince(sales.Standing[len(sales.Standing)-1], sales, item)
	if err != nil || len(sold) == 0 {
		return left, err
	}
	if left != nil {
		sold = append(sold, left.Others...)
	}
	chosen, err := h.finder.stock.Item(item)
	return &LeftOut{Item: chosen, Others: sold}, err
}
