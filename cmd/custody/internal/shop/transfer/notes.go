package transfer

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	newestNote    = book.Bind[newest](book.NewestDeclaration)
	lineSeenNote  = book.Bind[lineSeen](book.DeclaredItemSeen)
	handMatchNote = book.Bind[handMatch](book.LinesChosen)
)
