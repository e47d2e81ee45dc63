// Package stocktake compares scanned tags with the stock. It signs nothing.
package stocktake

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

// Service counts the stock.
type Service struct {
	core *dealer.Service
}

// New returns the service of a business.
func New(core *dealer.Service) *Service {
	return &Service{core: core}
}
