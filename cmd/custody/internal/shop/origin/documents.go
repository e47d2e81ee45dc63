package origin

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Documents plans events about documents.
type Documents struct {
	core *dealer.Core
	book *book.Book
}

// NewDocuments returns the service of a business.
func NewDocuments(core *dealer.Core) *Documents {
	return &Documents{core: core, book: core.Book}
}
