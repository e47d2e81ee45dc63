// Package papers makes what a business hands out: declarations, certificates, reports, links, tags and exports.
package papers

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/supplier"
)

// Service makes papers.
type Service struct {
	core      *dealer.Service
	supplier  *supplier.Service
	screening *screening.Service
	shipping  *shipping.Service
}

// New returns the service of a business.
func New(core *dealer.Service, supplier *supplier.Service, shipping *shipping.Service, screening *screening.Service) *Service {
	return &Service{core: core, screening: screening, supplier: supplier, shipping: shipping}
}
