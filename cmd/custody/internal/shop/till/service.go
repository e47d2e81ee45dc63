// Package till records the sales, refunds and payments in the export of a till or web shop.
package till

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
)

// Service imports orders.
type Service struct {
	core     *core.Core
	book     *book.Book
	retail   *retail.Service
	trades   *retail.Trades
	payments *retail.Payments
	returns  *retail.Returns
}

// New returns the service of a business.
func New(
	core *core.Core, retail *retail.Service, trades *retail.Trades, payments *retail.Payments, returns *retail.Returns,
) *Service {
	return &Service{core: core, book: core.Book, retail: retail, trades: trades, payments: payments, returns: returns}
}
