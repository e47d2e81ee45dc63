package stockimport

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	listingNote = book.Bind[listing](book.ListedRow)
)
