package dealer

import "github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"

// NothingToDeclare is the code of the error for a choice without goods.
const NothingToDeclare fault.Code = "nothing-to-declare"

// Codes that several features return.
const (
	NoLetterhead fault.Code = "no-letterhead"
	StockChanged fault.Code = "stock-changed" // since the plan was shown
	PublicWord   fault.Code = "public-word"   // a routine warning that says what is signed
)
