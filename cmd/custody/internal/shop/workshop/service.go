// Package workshop plans work on goods: splitting, cutting, assembling, melting, weighing and repairs.
package workshop

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Service plans work on goods.
type Service struct {
	core *core.Core
	book *book.Book
}

// New returns the service of a business.
func New(core *core.Core) *Service {
	return &Service{core: core, book: core.Book}
}
