// Package workshop plans work on goods: splitting, cutting, assembling, melting, weighing and repairs.
package workshop

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

// Service plans work on goods.
type Service struct {
	core *dealer.Service
}

// New returns the service of a business.
func New(core *dealer.Service) *Service {
	return &Service{core: core}
}
