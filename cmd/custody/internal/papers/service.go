// Package papers makes what a business hands out: declarations, certificates, reports, links, tags and exports.
package papers

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

// Service makes papers.
type Service struct {
	core *dealer.Service
}

// New returns the service of a business.
func New(core *dealer.Service) *Service {
	return &Service{core: core}
}
