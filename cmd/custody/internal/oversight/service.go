// Package oversight plans disputes and the decisions of associations, and traces goods.
package oversight

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

// Service plans disputes, rulings, holds, recalls, accreditations and suspensions.
type Service struct {
	core *dealer.Service
}

// New returns the service of a business.
func New(core *dealer.Service) *Service {
	return &Service{core: core}
}
