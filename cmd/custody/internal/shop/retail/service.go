// Package retail has the dealings with non-members, such as customers and outside setters, and the records of all
// sales, purchases and payments.
package retail

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
)

// Service sells, takes back and books payments.
type Service struct {
	core     *dealer.Core
	book     *book.Book
	workshop *workshop.Service
}

// New returns the service of a business.
func New(core *dealer.Core, workshop *workshop.Service) *Service {
	return &Service{core: core, book: core.Book, workshop: workshop}
}
