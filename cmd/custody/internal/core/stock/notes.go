package stock

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	supplierWordNote = book.Bind[SupplierWord](book.SupplierWord)
)
