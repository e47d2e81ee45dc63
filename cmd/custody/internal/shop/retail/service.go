// Package retail has the dealings with non-members, such as customers and outside setters, and the records of all
// sales, purchases and payments.
package retail

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
)

// Trades reads the sales and purchases of the book, with the sales that wait. It signs nothing.
type Trades struct {
	core *core.Core
	book *book.Book
}

// NewTrades returns the Trades of a business.
func NewTrades(core *core.Core) *Trades {
	return &Trades{core: core, book: core.Book}
}

// Payments notes and removes payments, and corrects sales. It changes only the book.
type Payments struct {
	core   *core.Core
	book   *book.Book
	trades *Trades
}

// NewPayments returns the Payments of a business.
func NewPayments(core *core.Core, trades *Trades) *Payments {
	return &Payments{core: core, book: core.Book, trades: trades}
}

// Returns takes goods back from customers and outside setters.
type Returns struct {
	core     *core.Core
	book     *book.Book
	workshop *workshop.Service
}

// NewReturns returns the Returns of a business.
func NewReturns(core *core.Core, workshop *workshop.Service) *Returns {
	return &Returns{core: core, book: core.Book, workshop: workshop}
}

// Service sells goods, or hands them to a non-member for another reason, now or once a node or the title is there.
type Service struct {
	core     *core.Core
	book     *book.Book
	workshop *workshop.Service
	trades   *Trades
}

// New returns the Service of a business.
func New(core *core.Core, workshop *workshop.Service, trades *Trades) *Service {
	return &Service{core: core, book: core.Book, workshop: workshop, trades: trades}
}
