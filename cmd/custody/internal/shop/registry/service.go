// Package registry plans the registration of goods and later changes to their record.
package registry

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
)

// Service plans registrations, and the corrections and voiding of their records.
type Service struct {
	core     *core.Core
	book     *book.Book
	arrivals *arrivalChecks
}

// New returns the service of a business.
func New(core *core.Core, received *transfer.Service) *Service {
	return &Service{core: core, book: core.Book, arrivals: &arrivalChecks{core: core, book: core.Book, received: received}}
}

// arrivalChecks compares goods that are about to be registered with those that the business has or had: by stock number,
// by report number and by their looks.
type arrivalChecks struct {
	core     *core.Core
	book     *book.Book
	received *transfer.Service
}

// Reports plans the reports of what has happened to goods: incidents, border crossings and changes of owners.
type Reports struct {
	core *core.Core
	book *book.Book
}

// NewReports returns the Reports of a business.
func NewReports(core *core.Core) *Reports {
	return &Reports{core: core, book: core.Book}
}
