package business

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

func SetOf(items []ledger.ItemID) map[ledger.ItemID]bool {
	set := make(map[ledger.ItemID]bool, len(items))
	for _, item := range items {
		set[item] = true
	}
	return set
}

const (
	// PrefixMin is the shortest start of an id that is taken. In a book of more than smallBook
	// items it is ShortDigits, or a mistyped stock number might hit an id by chance.
	PrefixMin = 4
	SmallBook = 100
	// From this length on, text that stands for nothing is taken for a damaged id.
	NearlyID = 28
)

var (
	crockford = strings.NewReplacer("O", "0", "I", "1", "L", "1")
	idDigits  = lazyregexp.New(`^[0-9A-Z]+$`)
)

var idLike = lazyregexp.New(`^[0-9A-Za-z-]+$`)

// DamagedID tells whether text that is no id was probably meant as one.
func DamagedID(text string) bool { return len(text) >= NearlyID && idLike.MatchString(text) }

// IDPrefix reads text as the start of an id; "" if it cannot be one.
func IDPrefix(text string) string {
	if text = crockford.Replace(strings.ToUpper(words.Unspaced(text))); len(text) >= PrefixMin && idDigits.MatchString(text) {
		return text
	}
	return ""
}
