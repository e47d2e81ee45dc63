package business

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// SetOf returns items as a set.
func SetOf(items []ledger.ItemID) map[ledger.ItemID]bool {
	set := make(map[ledger.ItemID]bool, len(items))
	for _, item := range items {
		set[item] = true
	}
	return set
}

const (
	// PrefixMin is the length of the shortest accepted prefix of an id.
	PrefixMin = 4
	// SmallBook is the number of items above which a prefix needs ShortDigits characters, so that a mistyped stock
	// number does not match an id by chance.
	SmallBook = 100
	// NearlyID is the length from which text that matches nothing is treated as a damaged id.
	NearlyID = 28
)

var (
	crockford = strings.NewReplacer("O", "0", "I", "1", "L", "1")
	idDigits  = lazyregexp.New(`^[0-9A-Z]+$`)
)

var idLike = lazyregexp.New(`^[0-9A-Za-z-]+$`)

// DamagedID reports whether text, which is not a valid id, was probably meant as an id.
func DamagedID(text string) bool { return len(text) >= NearlyID && idLike.MatchString(text) }

// IDPrefix normalizes text as the start of an id. It returns "" if no id can start with text.
func IDPrefix(text string) string {
	text = crockford.Replace(strings.ToUpper(words.Unspaced(text)))
	if len(text) >= PrefixMin && idDigits.MatchString(text) {
		return text
	}
	return ""
}
