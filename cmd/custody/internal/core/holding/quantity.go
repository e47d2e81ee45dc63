package holding

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file chooses all of a holding, or a quantity from it.

// Share is some pieces of one item.
type Share struct {
	Item  *stock.Item
	Count uint32
	// Before counts the pieces of the earlier shares, so that a total price can be divided to the cent.
	Before uint32
}

// Of returns the share's part of an amount that is for some pieces. The parts add up to the cent. A price for each piece,
// or by weight, stays as it is.
func (s Share) Of(amount money.Price, pieces uint32) money.Price {
	cents, ok := amount.Cents()
	if !ok || !amount.Is(money.Total) {
		return amount
	}
	upTo := func(count uint32) uint64 { return money.Prorate(cents, uint64(count), uint64(pieces)) }
	return money.New(upTo(s.Before+s.Count)-upTo(s.Before), amount.Currency())
}

// Shelf returns the stock that a quantity is taken from, in the order of sale: the deliveries of a restocked number, or a
// lot of equal pieces with its parts that have come back. It returns nil if the number is simply that of one item.
func (h *Holding) Shelf() []*stock.Item { return h.shelf }

// interchangeable returns the Shelf. Parcels and cut lengths are left out, because no two are alike.
func (h *Holding) interchangeable() ([]*stock.Item, error) {
	if h.family.isRestocked {
		return h.InStock, nil
	}
	var parents []ledger.ItemID
	for _, item := range h.InStock {
		if !item.HasNumber(h.Number) {
			parents = append(parents, h.family.members[item.ID].Split.From)
		}
	}
	if parents == nil {
		return nil, nil
	}
	rows, err := h.finder.Book.RowsByID(parents)
	if err != nil {
		return nil, err
	}
	shelf := slices.DeleteFunc(slices.Clone(h.InStock), func(item *stock.Item) bool {
		// A length is split off a single piece. A credit may leave the member with a single piece too.
		part := h.family.members[item.ID]
		parent := rows[part.Split.From]
		isOffOnePiece := parent != nil && parent.View.GetMatter().GetCount() < 2
		isCutOff := isOffOnePiece && !item.HasNumber(h.Number) && part.CreditedFrom == ledger.ItemID{}
		return isCutOff || item.Raw().View.GetMatter().GetForm() != custodyv1.Form_FORM_PIECE
	})
	if !slices.ContainsFunc(shelf, func(item *stock.Item) bool { return !item.HasNumber(h.Number) }) {
		return nil, nil
	}
	return shelf, nil
}

// All counts the pieces of the Shelf. It reports false if they are from several deliveries: a person who names such a
// product without a quantity hardly means all of it.
func (h *Holding) All() (count uint32, isOneLot bool) {
	of := h.family.deliveries.Of
	isOtherDelivery := func(item *stock.Item) bool { return of(item.ID) != of(h.shelf[0].ID) }
	return Pieces(h.shelf...), !slices.ContainsFunc(h.shelf, isOtherDelivery)
}

// Take takes count pieces from the first items of a shelf. It reports false if the shelf has fewer.
func Take(shelf []*stock.Item, count uint32) (shares []Share, ok bool) {
	if count > Pieces(shelf...) {
		return nil, false
	}
	for before := uint32(0); before < count; shelf = shelf[1:] {
		share := Share{Item: shelf[0], Count: min(Pieces(shelf[0]), count-before), Before: before}
		shares = append(shares, share)
		before += share.Count
	}
	return shares, true
}

// ExplainShortage is for a request that takes count pieces from one item, and is refused because it leaves none. It says
// what the lot has in all. It returns nil if the item is all that its stock number stands for.
func (f *Finder) ExplainShortage(item *stock.Item, count uint32) (shortage *fault.Error, _ error) {
	if count < Pieces(item) {
		return nil, nil
	}
	h, err := f.OfItem(item)
	if err != nil {
		return nil, err
	}
	all, isOneLot := h.All()
	isOnShelf := slices.ContainsFunc(h.shelf, func(other *stock.Item) bool { return other.ID == item.ID })
	if !isOneLot && isOnShelf && count > Pieces(item) {
		return fault.New(fault.Invalid, "part", "%s has %d pieces from several deliveries, whose origins may differ; "+
			"send each of these by its own name: %s", h.Number, all, h.choices(h.shelf, "and")), nil
	}
	if len(h.shelf) < 2 || !isOneLot || h.shelf[0].ID != item.ID {
		return nil, nil
	}
	if count > all {
		return fault.New(fault.Invalid, "part", "%s has only %d pieces, as %s: expected 1 to %[2]d", h.Number, all, Describe(h.shelf)), nil
	}
	if count == Pieces(item) {
		return fault.New(fault.Invalid, "part", "%s has %d pieces, as %s; leave the part out to send the first of these items",
			h.Number, all, Describe(h.shelf)), nil
	}
	return fault.New(fault.Invalid, "part", "%s has %d pieces, as %s; to take pieces from several of these items, make a shipment",
		h.Number, all, Describe(h.shelf)), nil
}

// Pieces counts the pieces of items, without those whose sale waits for a node.
func Pieces(items ...*stock.Item) (count uint32) {
	for _, item := range items {
		count += max(item.Raw().View.GetMatter().GetCount(), 1, item.Queued) - item.Queued
	}
	return count
}

// saleOrder puts the oldest delivery first, and goods that the ledger would refuse to sell last.
func saleOrder(deliveries *book.Deliveries, a, b *stock.Item) int {
	blocked := func(item *stock.Item) ledger.Reason { return records.Blocked(item.Raw().View, records.Selling) }
	return cmp.Or(cmp.Compare(blocked(a), blocked(b)), deliveries.Compare(a.ID, b.ID), stock.ByNumber(a, b))
}
