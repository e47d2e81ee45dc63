// Package relay answers customers' questions on the origin of goods that the business has sold.
//
//	workbook or letter → match with the customer's sales → pass on to suppliers (package origin)
//	summaries → reply, or for a member only the state of each line
//
// The book keeps each request as it came. Everything else is worked out from the sales, and cached for lists.
package relay

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/proposals"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// UnknownCustomer is the code of the error for a name that no sale has.
const UnknownCustomer fault.Code = "unknown-customer"

// Service deals with customers' requests.
type Service struct {
	core      *core.Core
	book      *book.Book
	supplier  *origin.Suppliers
	shipments *shipping.Shipments
	mail      *shipping.Mail
	papers    *papers.Service
	proposals *proposals.Service

	updating sync.Mutex
}

// New returns the service of a business.
func New(
	core *core.Core, supplier *origin.Suppliers, shipments *shipping.Shipments, mail *shipping.Mail, papers *papers.Service,
	proposals *proposals.Service,
) *Service {
	return &Service{
		core: core, book: core.Book, supplier: supplier, shipments: shipments, mail: mail, papers: papers, proposals: proposals,
	}
}
