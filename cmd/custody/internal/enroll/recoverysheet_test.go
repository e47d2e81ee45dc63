package enroll

import (
	"crypto/rand"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

// The page prints the key on two lines, and a person types it as it stands.
func TestSheetWithWrappedKey(t *testing.T) {
	key := must(sign.GenerateKey(rand.Reader))
	paper := EncodePaperKey(key)
	sheet := ParseRecoverySheet("Business  Corner Shop\r\nRecovery key  " + paper[:50] + "\r\n      " + paper[50:] + "\r\n")
	if got := must(DecodePaperKey(sheet.Key)); got.Public().ID() != key.Public().ID() {
		t.Errorf("%q is another key than %q", sheet.Key, paper)
	}
}
