// Package proposals carries a seller's corrections to the businesses that have bought the goods, under rules version 5.
// Only an owner can change a record, so a correction travels one trade at a time:
//
//	seller's fix → note for each sale → letter, or reply (package relay) → buyer's note → buyer's fix
//	                      ↑───────────────── the buyer's own sales ───────────────┘
//
// Package unrecorded compares the notes with the records, and warns of what those lack. A proposal is passed on whatever
// the buyer decides.
package proposals

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// Codes of proposals. The first is an error, and the others are warnings.
const (
	UnknownProposal fault.Code = "no-such-proposal"
	Proposed        fault.Code = "proposed"             // a fix goes to a buyer, who decides
	NotAdopted      fault.Code = "proposal-not-adopted" // some goods keep the old values
)

// labelsMax is how many items a sentence names.
const labelsMax = 4

// Service makes, passes on and decides proposals.
type Service struct {
	core     *core.Core
	book     *book.Book
	registry *registry.Service
	mail     *shipping.Mail
	supplier *origin.Suppliers

	exchanging sync.Mutex
}

// New returns the service of a business.
func New(core *core.Core, registry *registry.Service, mail *shipping.Mail, supplier *origin.Suppliers) *Service {
	return &Service{core: core, book: core.Book, registry: registry, mail: mail, supplier: supplier}
}

func warn(b *planning.Batch, code fault.Code, message string) {
	b.Warnings = append(b.Warnings, business.Warning{Code: code, Routine: true, Message: message})
}

// isPart reports whether a sale was of a part of its item. The buyer has that part under another id.
func isPart(sale book.Trade, splits book.Splits) bool {
	if sale.Part > 0 || !sale.WithMember() {
		return sale.Part > 0
	}
	for _, split := range splits {
		if split == (book.Split{From: sale.Item, Entry: sale.Entry}) { // equal pieces of unknown weight
			return true
		}
	}
	return false
}

// forBuyer returns a change as the buyer of a sale gets it. The result may have no values.
func forBuyer(c proposal.Change, sale unrecorded.Outgoing) proposal.Change {
	if c.Item == sale.Item {
		c.Item = ledger.ItemID{}
	}
	if sale.IsPart {
		return c.ForPart()
	}
	return c
}
