package till

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	importedOrder   = book.Bind[orderRecord](book.ImportedOrder)
	seenInstallment = book.Bind[installment](book.OrderInstallment)
)
