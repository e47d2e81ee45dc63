package parse

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger"
)

// This file writes the code on an item's tag, and reads what a keyboard scanner types.
//
// A code is 16 digits: the first 45 bits of the item's id as 14 digits, and two check digits (ISO 7064, MOD 97-10).
// It needs no table and no key, so every computer reads it. Digits fit the smallest QR code, have no case, and are
// on the same keys of nearly all keyboards. The rest of the id cannot be worked out from it.

const (
	digitsCount  = 16
	idBits       = 45
	prefixLength = idBits / 5 // an id is written in base 32
	// ScanBytesMax bounds what is read as one scan. The longest share link is well below it.
	ScanBytesMax = 2 << 10
)

// TagCode returns the code of an item's tag.
func TagCode(item ledger.ItemID) string {
	number := binary.BigEndian.Uint64(item[:]) >> (64 - idBits) * 100
	return fmt.Sprintf("%0*d", digitsCount, number+98-number%97)
}

// layouts undo what a computer's keyboard layout makes of a scanner that types as on a US keyboard.
// They take text in capitals.
var layouts = []*strings.Replacer{
	layout("", ""),
	layout("YZ", "ZY"), // German, Swiss
	layout(`&É"'(-È_ÇÀQAZW?,`, "1234567890AQWZMM"), // French
	layout(`&É"'(§È!ÇÀQAZW?,`, "1234567890AQWZMM"), // Belgian
	layout("+ĚŠČŘŽÝÁÍÉYZ", "1234567890ZY"),         // Czech
	layout("+ĽŠČŤŽÝÁÍÉYZ", "1234567890ZY"),         // Slovak
	layout("!@#$%^&*()", "1234567890"),             // US, from a scanner that is set to French
}

func layout(typed, meant string) *strings.Replacer {
	var pairs []string
	for i, r := range []rune(typed) {
		pairs = append(pairs, string(r), meant[i:i+1])
	}
	return strings.NewReplacer(pairs...)
}

// Tag returns the start of the id that a code stands for. Spaces do not count.
func Tag(text string) (idPrefix string, ok bool) {
	if len(text) > ScanBytesMax {
		return "", false
	}
	text = strings.ToUpper(strings.Join(strings.Fields(text), ""))
	for _, l := range layouts {
		digits := l.Replace(text)
		number, err := strconv.ParseUint(digits, 10, 64)
		var item ledger.ItemID
		binary.BigEndian.PutUint64(item[:], number/100<<(64-idBits))
		if err == nil && TagCode(item) == digits {
			return item.String()[:prefixLength], true
		}
	}
	return "", false
}

// IsMistypedTag reports whether text has the digits of a code, but fails its check.
func IsMistypedTag(text string) bool {
	digits := strings.Join(strings.Fields(text), "")
	_, ok := Tag(digits)
	return !ok && len(digits) == digitsCount && strings.Trim(digits, "0123456789") == ""
}

var linkToken = lazyregexp.New(`[0-9A-Z]{100,}`)

// ShareLink returns the item of a share link that was signed for a ledger, whether or not it has expired.
func ShareLink(text string, id ledger.LedgerID) (item ledger.ItemID, ok bool) {
	if len(text) > ScanBytesMax {
		return item, false
	}
	text = strings.ToUpper(text)
	for _, l := range layouts {
		if link, err := ledger.ParseShareLink(linkToken.FindString(l.Replace(text))); err == nil && link.Verify(id) == nil {
			return link.Item, true
		}
	}
	return item, false
}
