package transfer

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// The Service imports a declaration of origin from another ledger: as a purchase, or as news on goods that the book has.
//
//	archive → Read (under its own genesis) → Plan (restate, match with the stock) → Commit
//
// A registration's reference is made of the other ledger and the item's id there. So the ledger refuses a second
// registration while the first is live. After that, a note in the synced book finds it.

// Codes of errors, and of lines that are not registered.
const (
	NoDeclaration fault.Code = "no-declaration"
	Altered       fault.Code = "declaration-altered"
	SameLedger    fault.Code = "declaration-of-this-ledger"
	NotBought     fault.Code = "not-bought"
	InStock       fault.Code = "number-in-stock"
	OtherSigner   fault.Code = "other-signer"
	Undecided     fault.Code = "invoice-has-other-goods"

	MayHaveComeBack fault.Code = "may-have-come-back"
	Superseded      fault.Code = "declaration-superseded"

	CutShort       fault.Code = "file-cut-short"
	OutlookFile    fault.Code = "outlook-file"
	NotImported    fault.Code = "attachment-not-imported"
	NotAllImported fault.Code = "not-all-imported"
)

// Service imports declarations.
type Service struct {
	core      *core.Core
	book      *book.Book
	supplier  *origin.Suppliers
	purchases *origin.Purchases
}

// New returns the feature for a core.
func New(core *core.Core, supplier *origin.Suppliers, purchases *origin.Purchases) *Service {
	return &Service{core: core, book: core.Book, supplier: supplier, purchases: purchases}
}
