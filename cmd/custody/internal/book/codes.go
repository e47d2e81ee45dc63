package book

import "github.com/custodyledger/custodyledger/cmd/custody/internal/fault"

// Codes of the errors of a Book.
const (
	ForeignJournal fault.Code = "foreign-journal"
	NoSharedSecret fault.Code = "no-shared-secret"
	DamagedValue   fault.Code = "damaged-value"
	BadBook        fault.Code = "bad-book"
)
