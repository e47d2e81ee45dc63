// Package stockimport imports stock lists: the preview and its questions, the review of materials in a Grid, the
// comparison with the stock, and the registration of new rows. See DESIGN.md.
package stockimport

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/proposals"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
)

// Service imports stock lists.
type Service struct {
	core      *core.Core
	book      *book.Book
	registry  *registry.Service
	proposals *proposals.Service
	received  *transfer.Service
	retail    *retail.Service
}

// New returns the service of a business.
func New(core *core.Core, fixes *registry.Service, proposals *proposals.Service, received *transfer.Service, sales *retail.Service) *Service {
	return &Service{core: core, book: core.Book, registry: fixes, proposals: proposals, received: received, retail: sales}
}
