package holding

import (
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// The book has one trade for each item. A sale by stock number may take its pieces from several items, so this file
// joins the trades again.

// Sales is the recorded sales under a stock number, in the order of the ledger.
type Sales struct {
	Standing []book.Trade // including those that were taken back
	Voided   []book.Trade
}

// Sales reads the sales of a number whose goods were sold in parts. It returns none if only whole items that have the
// number were sold: those may be unrelated goods, and each item has its own sales.
func (h *Holding) Sales() (Sales, error) {
	if h.Number == "" {
		return Sales{}, nil
	}
	standing, voided, err := h.finder.Book.SalesOfNumber(h.Number, slices.Collect(maps.Keys(h.family.members)))
	if err != nil {
		return Sales{}, err
	}
	var lastOfLot uint64 // the entry of the last sale of an item that has the number
	for _, sale := range slices.Concat(standing, voided) {
		if h.isOfNumberedItem(sale) {
			lastOfLot = max(lastOfLot, sale.Entry)
		}
	}
	isOthers := func(sale book.Trade) bool { return !h.covers(sale, lastOfLot) }
	sales := Sales{slices.DeleteFunc(standing, isOthers), slices.DeleteFunc(voided, isOthers)}
	isOfPart := func(sale book.Trade) bool { return IsSoldAs(sale, h.Number) || !h.isOfNumberedItem(sale) }
	if !slices.ContainsFunc(sales.Standing, isOfPart) && !slices.ContainsFunc(sales.Voided, isOfPart) {
		return Sales{}, nil
	}
	return sales, nil
}

func (h *Holding) isOfNumberedItem(sale book.Trade) bool {
	m := h.family.members[sale.Item]
	return m != nil && h.family.hasNumber(m.Relative)
}

// covers reports whether the number stands for the sale of one of its items.
func (h *Holding) covers(sale book.Trade, lastOfLot uint64) bool {
	if IsSoldAs(sale, h.Number) || h.isOfNumberedItem(sale) {
		return true
	}
	part := h.family.members[sale.Item]
	if part == nil || sale.SoldAs != "" {
		return false
	}
	// Once the lot itself is sold, its number goes on meaning that sale, even if a part is later sold under its own number.
	parent := h.family.relatives[part.Split.From]
	isSplitSince := parent != nil && h.family.hasNumber(parent) && part.Split.Entry > lastOfLot
	return sale.Entry < lastOfLot || lastOfLot == 0 || isSplitSince || part.SentFrom != ""
}

// Mark is what the trades of a sale by stock number keep of that sale. The zero value keeps nothing.
type Mark struct {
	// Number is the stock number that the seller gave, if it stood for a Shelf.
	Number string
	// Sale is an id that the trades share, if the pieces are from several items.
	Sale string
}

// Put adds the mark to a trade.
func (m Mark) Put(sale *book.Trade) {
	sale.SoldAs = m.Number
	sale.PartOf = m.Sale
}

// MarkOf returns the mark of a trade.
func MarkOf(sale book.Trade) Mark { return Mark{Number: sale.SoldAs, Sale: sale.PartOf} }

// IsSoldAs reports whether a sale was made under a stock number that stood for a Shelf.
func IsSoldAs(sale book.Trade, number string) bool {
	return sale.SoldAs != "" && strings.EqualFold(sale.SoldAs, number)
}

// AreOneSale reports whether two trades are the same, or are parts of the same sale. A part whose customer was changed
// to another is a sale of its own.
func AreOneSale(a, b book.Trade) bool {
	return a.Event == b.Event || a.PartOf != "" && a.PartOf == b.PartOf && a.Name == b.Name
}

// PartsOfSale returns the trades whose Mark.Sale is an id, including those that were voided.
func (f *Finder) PartsOfSale(id string) ([]book.Trade, error) { return f.Book.PartsOfSale(id) }

// NumbersAtSale returns the stock numbers under which goods were invoiced, by sale. Goods that had none have today's.
func (f *Finder) NumbersAtSale(sales []book.Trade) (map[ledger.EventID]string, error) {
	return f.Book.NumbersAtSale(sales)
}

// IsSoldInParts reports whether a name is a stock number whose sales, if any, are all among its Sales. A payment or an undo
// then needs no item, and so is possible even if the number fits several.
func (f *Finder) IsSoldInParts(name string) (bool, error) {
	h, err := f.Of(name)
	if err != nil {
		return false, err
	}
	sales, err := h.Sales()
	return len(sales.Standing)+len(sales.Voided) > 0 || h.family.hasLeftOnlyInParts(), err
}
