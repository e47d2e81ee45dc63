// Package origin finds the gaps in the origin of goods, asks suppliers about them and records their answers, and files,
// withdraws and reviews documents.
package origin

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Suppliers deals with suppliers that are no members.
type Suppliers struct {
	core *dealer.Core
	book *book.Book
}

// NewSuppliers returns the service of a business.
func NewSuppliers(core *dealer.Core) *Suppliers {
	return &Suppliers{core: core, book: core.Book}
}
