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

// The notes that only this package reads.
const (
	refusedMailNote   book.Kind = "refused mail"   // by sender: JSON
	keptByHolderNote  book.Kind = "kept"           // by shipment: JSON, what its holder said last
	keepSerialNote    book.Kind = "keep serial"    // by shipment: that of the last notice to its owner
	revisionNote      book.Kind = "revision"       // by shipment: JSON
	readsRequestsNote book.Kind = "reads requests" // by party: its program takes requests for origins by mail
	numberSeriesNote  book.Kind = "number series"  // by a shipment's number: the start of the series that it belongs to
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
