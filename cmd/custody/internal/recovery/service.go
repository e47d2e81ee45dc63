// Package recovery lists the entries that a restored ledger has lost, and plans recording them again.
// The core finds them, as part of each sync.
package recovery

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shipping"
)

// Service repairs lost entries.
type Service struct {
	core     *dealer.Service
	retail   *retail.Service
	shipping *shipping.Service
}

// New returns the service of a business.
func New(core *dealer.Service, retail *retail.Service, shipping *shipping.Service) *Service {
	return &Service{core: core, retail: retail, shipping: shipping}
}
