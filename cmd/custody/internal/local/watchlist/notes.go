package watchlist

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sanctions"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	screeningRulesNote = book.Bind[Rules](book.ScreeningRules)
	listNote           = book.Bind[*sanctions.List](book.SanctionsList)
)
