// Package papers makes what a business hands out: declarations, certificates, reports, links, tags and exports.
package papers

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
)

// Service makes papers.
type Service struct {
	core      *core.Core
	book      *book.Book
	supplier  *origin.Suppliers
	shipments *shipping.Shipments
	screening *screening.Service
}

// New returns the service of a business.
func New(core *core.Core, supplier *origin.Suppliers, shipments *shipping.Shipments, screening *screening.Service) *Service {
	return &Service{core: core, book: core.Book, supplier: supplier, shipments: shipments, screening: screening}
}
