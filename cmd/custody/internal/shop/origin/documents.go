package origin

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Documents plans events about documents.
type Documents struct {
	core *core.Core
	book *book.Book
}

// NewDocuments returns the service of a business.
func NewDocuments(core *core.Core) *Documents {
	return &Documents{core: core, book: core.Book}
}
