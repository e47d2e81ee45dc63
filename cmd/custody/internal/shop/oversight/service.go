// Package oversight plans disputes and the decisions of associations, and traces goods.
package oversight

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
)

// Service plans disputes, rulings, holds, recalls, accreditations and suspensions.
type Service struct {
	core   *core.Core
	book   *book.Book
	trades *retail.Trades
}

// New returns the service of a business.
func New(core *core.Core, trades *retail.Trades) *Service {
	return &Service{core: core, book: core.Book, trades: trades}
}
