package business

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// NothingToDeclare is the code of the error for a choice without goods.
const NothingToDeclare fault.Code = "nothing-to-declare"

// Codes that several features return.
const (
	NoLetterhead fault.Code = "no-letterhead"
	StockChanged fault.Code = "stock-changed" // since the plan was shown
	PublicWord   fault.Code = "public-word"   // a routine warning that says what is signed
)

// NotFinal says that an event is recorded, and was not final in time.
const NotFinal fault.Code = "not-final"

// Codes about repairs.
const (
	BecomesStock fault.Code = "becomes-stock"  // a warning; it has the value "item"
	ItemInRepair fault.Code = "item-in-repair" // it has the value "item"
	RepairOut    fault.Code = "repair-out"     // a member works on it
)

// Codes of warnings about entries that a recovery of the ledger lost.
const (
	EntriesLost fault.Code = "entries-lost"
	SoldBefore  fault.Code = "sold-before"
	// LedgerChanged says that the ledger has lost entries, and has no record of a recovery.
	LedgerChanged fault.Code = "ledger-changed"
	// LostInRecovery is the error for an item that the ledger does not have, and may have lost.
	LostInRecovery fault.Code = "lost-in-recovery"
)

// Codes of names that cannot be used.
const (
	UnknownItem       fault.Code = "unknown-item"
	UnknownLine       fault.Code = "unknown-line"
	MistypedItem      fault.Code = "mistyped-item"
	UnknownPartner    fault.Code = "unknown-partner"
	SeveralDeliveries fault.Code = "several-deliveries"
	NameTaken         fault.Code = "name-taken"
)

// ErrUnknown is wrapped by the error for a name that stands for nothing.
var ErrUnknown = errors.New("not found")

// Codes about prices.
const (
	BadPrice        fault.Code = "bad-price"         // an error
	PriceNotTotaled fault.Code = "price-not-totaled" // a warning
)
