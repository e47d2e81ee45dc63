package business

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	OutworkNote = book.Bind[Outwork](book.Outwork)
)
