// Package lostentries lists the entries that a restored ledger has lost, and plans recording them again.
// The core finds them, as part of each sync.
package lostentries

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
)

// Service repairs lost entries.
type Service struct {
	core     *dealer.Core
	book     *book.Book
	retail   *retail.Service
	shipping *shipping.Service
}

// New returns the service of a business.
func New(core *dealer.Core, retail *retail.Service, shipping *shipping.Service) *Service {
	return &Service{core: core, book: core.Book, retail: retail, shipping: shipping}
}
