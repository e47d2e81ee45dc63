package parse

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
)

func TestOneWrongDigitIsATypo(t *testing.T) {
	code := TagCode(ledger.ItemID{7, 1, 9})
	for i := range code {
		for digit := '0'; digit <= '9'; digit++ {
			if typed := code[:i] + string(digit) + code[i+1:]; IsMistypedTag(typed) != (typed != code) {
				t.Errorf("IsMistyped(%s) is wrong for the tag %s", typed, code)
			}
		}
	}
}
