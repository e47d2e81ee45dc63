// Package stocktake compares scanned tags with the stock. It signs nothing.
package stocktake

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Service counts the stock.
type Service struct {
	core *core.Core
	book *book.Book
}

// New returns the service of a business.
func New(core *core.Core) *Service {
	return &Service{core: core, book: core.Book}
}
