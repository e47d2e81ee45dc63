// Package holding says what a stock number means. The ledger gives goods a new id at every split, but a shop thinks in
// numbers: 300 chains are "L", also after 100 of them were sold as L.1 and have come back.
//
// A Holding is everything under one number. A feature that takes a number chooses how much of it is meant:
//
//	h, err := core.Holdings.Of("L")
//	count, ok := h.All()                            // every piece in stock
//	shares, ok := holding.Take(h.Shelf(), 230)      // a quantity, in the order of sale
//	left, err := core.Holdings.One("L", item)       // one item; tell the person about the pieces that it leaves out
//
// A holding is derived from the book's notes each time, and is never stored.
package holding

import (
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// Finder looks up holdings. It is safe for concurrent use.
type Finder struct {
	*business.Business
	stock *stock.Service
	last  atomic.Pointer[family] // a request asks for the same number several times
}

// New returns the Finder of a business.
func New(b *business.Business, stock *stock.Service) *Finder {
	return &Finder{Business: b, stock: stock}
}

// Holding is everything under one stock number. These items belong to the number L:
//
//  1. The items that have the number: the rest of the lot, and each further delivery.
//  2. The parts L.1, L.1.1 and so on that were split off the lot and have been sold or sent, wherever they are now.
//     A part that comes back therefore belongs to its lot again. A part that was only taken out is a lot of its own.
//  3. Of a restocked product, every part that still has such a number.
//
// The number of such a part means only that part.
type Holding struct {
	Number string
	// InStock is in the order of sale: the oldest delivery first, and the rest of a lot before its parts.
	InStock []*stock.Item
	// Away has the items that are still the business's, but are offered, lent or with a setter.
	Away []*stock.Item

	family *family
	finder *Finder
	shelf  []*stock.Item
}

// Of returns the holding of a stock number, as a person has typed it. Any other text has an empty holding.
// It reads only the items whose numbers begin with that number, and asks no node.
func (f *Finder) Of(name string) (*Holding, error) {
	number := stock.NumberIn(name)
	family, err := f.familyOf(number)
	if err != nil {
		return nil, err
	}
	h := &Holding{Number: number, family: family, finder: f}
	present := family.present()
	if len(present) == 0 {
		return h, nil
	}
	items, err := f.stock.Items(book.WithID(present...))
	if err != nil {
		return nil, err
	}
	slices.SortFunc(items, func(a, b *stock.Item) int { return saleOrder(family.deliveries, a, b) })
	for _, item := range items {
		switch item.State {
		case stock.InStock:
			h.InStock = append(h.InStock, item)
		case stock.Sent, stock.Out:
			h.Away = append(h.Away, item)
		}
	}
	h.shelf, err = h.interchangeable()
	return h, err
}

// Has reports whether an item belongs to the number, even if it is sold or used up.
func (h *Holding) Has(item ledger.ItemID) bool { return h.family.members[item] != nil }

// Offered returns the parts with numbers of their own that wait for a member's answer.
func (h *Holding) Offered() []*stock.Item {
	return slices.DeleteFunc(slices.Clone(h.Away), func(item *stock.Item) bool {
		return item.State != stock.Sent || item.HasNumber(h.Number)
	})
}

// OfItem returns the holding that an item belongs to. For a part, that is the holding of its lot.
func (f *Finder) OfItem(item *stock.Item) (*Holding, error) {
	// Try L, then L.1, and last the item's own number L.1.1.
	for end := range len(item.Stock) {
		isLotNumber := item.Stock[end] == '.' && book.IsNumberOf(item.Stock, item.Stock[:end])
		if !isLotNumber {
			continue
		}
		h, err := f.Of(item.Stock[:end])
		if err != nil || h.Has(item.ID) {
			return h, err
		}
	}
	return f.Of(item.Stock)
}

// SentPartNote returns the note for a part that is split off goods to be sent. If those goods are such a part too, the
// new part belongs to their lot.
func (f *Finder) SentPartNote(part, from string) (book.Note, error) {
	lot, err := f.Book.LotSentFrom(from)
	if lot == "" {
		lot = from
	}
	return book.SentPartNote(part, lot), err
}

// WasSentFrom reports whether the part with one number was split off the lot with another number to be sent.
func (f *Finder) WasSentFrom(part, lot string) (bool, error) {
	from, err := f.Book.LotSentFrom(part)
	return from != "" && strings.EqualFold(from, lot), err
}

// Renumberings returns the goods that have had to give up their number since a time, because another computer had given
// it to other goods. It leaves out those that a person has numbered again.
func (f *Finder) Renumberings(since time.Time) ([]book.Renumbering, error) {
	return f.Book.Renumberings(since)
}
