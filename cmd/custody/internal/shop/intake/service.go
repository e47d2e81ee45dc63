// Package intake imports stock lists: the preview, its questions, and the registration of new rows.
package intake

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
)

// Service imports stock lists.
type Service struct {
	core     *dealer.Service
	registry *registry.Service
}

// New returns the service of a business.
func New(core *dealer.Service, fixes *registry.Service) *Service {
	return &Service{core: core, registry: fixes}
}
