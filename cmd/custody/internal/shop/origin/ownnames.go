package origin

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
)

// formerName is what a supplier was called before a rename or a merge. The book stores it as JSON.
type formerName struct {
	Supplier string `json:"supplier"`
}

// OwnNames has all names of one supplier. No answer of that supplier may put any of them on the ledger or on a paper.
type OwnNames []string

// NamesOf returns a supplier's name, and those that the book has had for it.
func (s *Purchases) NamesOf(supplier string) (OwnNames, error) {
	ids, idsErr := book.FormerSuppliers.Get(s.book, book.SupplierID(supplier))
	former, err := formerNameNote.All(s.book)
	names := OwnNames{supplier}
	for _, id := range ids {
		if name := former[id].Supplier; name != "" {
			names = append(names, name)
		}
	}
	return names, cmp.Or(idsErr, err)
}

// Include reports whether a text may name the supplier. A doubt counts, because a published name cannot be taken back.
func (names OwnNames) Include(text string) bool {
	return text != "" && slices.ContainsFunc(names, func(name string) bool {
		return Names(text, name) || isRespelled(text, name) || mayBeMistyped(text, name)
	})
}

// removeFrom removes a producer or refiner that may be the supplier.
func (names OwnNames) removeFrom(o inquiry.Origin) (_ inquiry.Origin, removed bool) {
	if names.Include(o.Producer) {
		o.Producer = ""
		removed = true
	}
	if names.Include(o.Refiner) {
		o.Refiner, o.RefinerID = "", ""
		removed = true
	}
	return o, removed
}
