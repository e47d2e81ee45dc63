// Package origin finds the gaps in the origin of goods, asks suppliers about them and records their answers, and files,
// withdraws and reviews documents.
package origin

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Suppliers deals with suppliers that are no members.
type Suppliers struct {
	core      *core.Core
	book      *book.Book
	purchases *Purchases
}

// NewSuppliers returns the service of a business.
func NewSuppliers(core *core.Core, purchases *Purchases) *Suppliers {
	return &Suppliers{core: core, book: core.Book, purchases: purchases}
}

// Purchases knows from which supplier goods were bought, and corrects that.
type Purchases struct {
	core *core.Core
	book *book.Book
}

// NewPurchases returns the Purchases of a business.
func NewPurchases(core *core.Core) *Purchases {
	return &Purchases{core: core, book: core.Book}
}
