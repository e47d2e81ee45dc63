// Package undo reverses the actions in the book's log with new entries. See DESIGN.md.
package undo

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// Service lists recent actions, and plans and records their reversal.
type Service struct {
	core     *core.Core
	book     *book.Book
	registry *registry.Service
	trades   *retail.Trades
	returns  *retail.Returns
	workshop *workshop.Service
}

// New returns the service of a business.
func New(
	core *core.Core, registry *registry.Service, trades *retail.Trades, returns *retail.Returns, workshop *workshop.Service,
) *Service {
	return &Service{core: core, book: core.Book, registry: registry, trades: trades, returns: returns, workshop: workshop}
}

// Codes of errors, and of lines that stay.
const (
	NothingToUndo  fault.Code = "nothing-to-undo"
	UnknownAction  fault.Code = "unknown-action"
	NotAllUndone   fault.Code = "not-all-undone"
	NeedsNeverLeft fault.Code = "needs-never-left"
	UsedSince      fault.Code = "used-since"
	EditedSince    fault.Code = "edited-since"
	WithMember     fault.Code = "with-member"
	NoReversal     fault.Code = "no-reversal"
)
