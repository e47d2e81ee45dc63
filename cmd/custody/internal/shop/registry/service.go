// Package registry plans the registration of goods and later changes to their record.
package registry

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
)

// Service plans registrations, corrections, incidents, border crossings and changes of owners.
type Service struct {
	core     *dealer.Core
	book     *book.Book
	received *transfer.Service
}

// New returns the service of a business.
func New(core *dealer.Core, received *transfer.Service) *Service {
	return &Service{core: core, book: core.Book, received: received}
}
