// Package shipping has the trade between members: offers, shipments, memos, and the mail with their prices and files.
package shipping

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
)

// Service sends, receives and settles goods.
type Service struct {
	// TakeOther is offered each letter first. It reports whether the letter was its own.
	TakeOther func(*mail.Message) (bool, error)

	core      *dealer.Core
	book      *book.Book
	workshop  *workshop.Service
	retail    *retail.Service
	screening *screening.Service

	mailing    sync.Mutex // held while manifests are fetched
	posting    sync.Mutex
	mailPaused sync.Map // by party: the time until which its mailbox is left alone
}

// New returns the service of a business.
func New(core *dealer.Core, workshop *workshop.Service, retail *retail.Service, screening *screening.Service) *Service {
	return &Service{core: core, book: core.Book, workshop: workshop, retail: retail, screening: screening}
}
