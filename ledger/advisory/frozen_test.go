package advisory

import (
	"fmt"
	"strings"
	"testing"
	"unicode"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// Signed lists and summaries depend on these tables of SPEC.md, section 21.

func TestFrozenTables(t *testing.T) {
	suitetest.WantInSpec(t, `unless no other is left: (.*?)\.`, legalForms...)
	suitetest.WantInSpec(t, `Scope 1 has the (\d+) earliest`, fmt.Sprint(PerKindMax))
	for kind := Withdrawn; kind <= Reused; kind++ {
		suitetest.WantInSpec(t, fmt.Sprintf("### 21\\.1 .*?\\| %d `(\\w+)` \\|", kind), kind.String())
	}
}

func TestFrozenFolding(t *testing.T) {
	var bases string
	for first := 0xC0; first < 0x180; first += 32 {
		bases += suitetest.SpecText(t, fmt.Sprintf(`U\+%04X ([a-z-]{32}) `, first))
	}
	named := map[rune]string{'æ': "ae", 'œ': "oe", 'ĳ': "ij", 'þ': "th", 'ß': "ss", '×': " ", '÷': " "}
	want := func(r rune) string {
		switch {
		case strings.ContainsRune(".'\u2019", r), 0x300 <= r && r <= 0x36F:
			return ""
		case 0xC0 <= r && r <= 0x17F && bases[r-0xC0] == '-':
			return named[unicode.ToLower(r)]
		case 0xC0 <= r && r <= 0x17F:
			return string(bases[r-0xC0])
		case r == 'ς':
			return "σ"
		case r == 0x3A2: // not assigned
			return "ς"
		case r < 0x80 && (unicode.IsLetter(r) || unicode.IsDigit(r)), 0x391 <= r && r <= 0x3A9, 0x400 <= r && r <= 0x42F:
			return string(unicode.ToLower(r))
		case r < 0xC0, 0x2000 <= r && r <= 0x206F, 0x3000 <= r && r <= 0x3002:
			return " "
		}
		return string(r)
	}
	for r := range rune(0xD800) {
		if got := strings.Map(foldRune, ligatures.Replace(string(r))); got != want(r) {
			t.Errorf("%U becomes %q, want %q", r, got, want(r))
		}
	}
}
