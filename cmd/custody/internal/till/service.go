// Package till records the sales, refunds and payments in the export of a till or web shop.
package till

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

// Service imports orders.
type Service struct {
	core *dealer.Service
}

// New returns the service of a business.
func New(core *dealer.Service) *Service {
	return &Service{core: core}
}
