// Package lostentries lists the entries that a restored ledger has lost, and plans recording them again.
// The core finds them, as part of each sync.
package lostentries

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
)

// Service repairs lost entries.
type Service struct {
	core      *core.Core
	book      *book.Book
	shipments *shipping.Shipments
	shipping  *shipping.Service
	receiving *shipping.Receiving
}

// New returns the service of a business.
func New(core *core.Core, shipments *shipping.Shipments, shipping *shipping.Service, receiving *shipping.Receiving) *Service {
	return &Service{core: core, book: core.Book, shipments: shipments, shipping: shipping, receiving: receiving}
}
