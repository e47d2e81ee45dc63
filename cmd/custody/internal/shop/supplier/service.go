// Package supplier finds the gaps in the origin of goods, asks suppliers about them, and records their answers.
package supplier

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

// Service deals with suppliers that are no members.
type Service struct {
	core *dealer.Service

	materialCache materialCache
}

// New returns the service of a business.
func New(core *dealer.Service) *Service {
	return &Service{core: core}
}
