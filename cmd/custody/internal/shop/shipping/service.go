// Package shipping has the trade between members: offers, shipments, memos, and the mail with their prices and files.
package shipping

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
)

// This file has one type for each job. Each uses only those above it.

// Shipments reads shipments, with their lines, numbers, manifests and papers. It signs and sends nothing.
type Shipments struct {
	core   *core.Core
	book   *book.Book
	trades *retail.Trades
}

// NewShipments returns the Shipments of a business.
func NewShipments(core *core.Core, trades *retail.Trades) *Shipments {
	return &Shipments{core: core, book: core.Book, trades: trades}
}

// Mail posts the letters of shipments, takes in those of partners, and copies their values into the book.
type Mail struct {
	core      *core.Core
	book      *book.Book
	shipments *Shipments

	// TakeOther is offered each letter first. It reports whether the letter was its own.
	TakeOther func(*mail.Message) (bool, error)

	mailing    sync.Mutex // held while manifests are fetched
	posting    sync.Mutex
	mailPaused sync.Map // by party: the time until which its mailbox is left alone
}

// NewMail returns the Mail of a business.
func NewMail(core *core.Core, shipments *Shipments) *Mail {
	return &Mail{core: core, book: core.Book, shipments: shipments}
}

// Service sends goods: it plans offers, shipments, returns for credit and withdrawals.
type Service struct {
	core      *core.Core
	book      *book.Book
	shipments *Shipments
	workshop  *workshop.Service
	retail    *retail.Service
}

// New returns the Service of a business.
func New(core *core.Core, shipments *Shipments, workshop *workshop.Service, retail *retail.Service) *Service {
	return &Service{core: core, book: core.Book, shipments: shipments, workshop: workshop, retail: retail}
}

// Receiving accepts and declines goods, and records the sales that waited for their title.
type Receiving struct {
	core      *core.Core
	book      *book.Book
	shipments *Shipments
	mail      *Mail
	workshop  *workshop.Service
	trades    *retail.Trades
	screening *screening.Service
}

// NewReceiving returns the Receiving of a business.
func NewReceiving(core *core.Core, shipments *Shipments, mail *Mail, workshop *workshop.Service, trades *retail.Trades, screening *screening.Service) *Receiving {
	return &Receiving{core: core, book: core.Book, shipments: shipments, mail: mail, workshop: workshop, trades: trades, screening: screening}
}

// Memos settles memos from either side, and sells goods that are here on memo.
type Memos struct {
	core      *core.Core
	book      *book.Book
	shipments *Shipments
	mail      *Mail
	sending   *Service
	receiving *Receiving
	retail    *retail.Service
	trades    *retail.Trades
}

// NewMemos returns the Memos of a business.
func NewMemos(core *core.Core, shipments *Shipments, mail *Mail, sending *Service, receiving *Receiving, retail *retail.Service, trades *retail.Trades) *Memos {
	return &Memos{core: core, book: core.Book, shipments: shipments, mail: mail, sending: sending, receiving: receiving, retail: retail, trades: trades}
}

// Syncer brings shipments up to date after a sync of the ledger, or after a letter came as a file.
type Syncer struct {
	core      *core.Core
	book      *book.Book
	shipments *Shipments
	mail      *Mail
	memos     *Memos
	workshop  *workshop.Service
}

// NewSyncer returns the Syncer of a business.
func NewSyncer(core *core.Core, shipments *Shipments, mail *Mail, memos *Memos, workshop *workshop.Service) *Syncer {
	return &Syncer{core: core, book: core.Book, shipments: shipments, mail: mail, memos: memos, workshop: workshop}
}
