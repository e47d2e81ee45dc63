package parse

import (
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/custodyledger/custodyledger/ledger"
)

func TestCodeNamesItsItemAndNoSlipNamesAnother(t *testing.T) {
	for n := range uint32(200) {
		item := ledger.NewItemID(ledger.EventID{}, n)
		code := TagCode(item)
		for _, keys := range []string{"0123456789", `à&é"'(-è_ç`, `à&é"'(§è!ç`, `À&É"'(-È_Ç`, "é+ěščřžýáí", ")!@#$%^&*("} {
			typed := strings.Map(func(digit rune) rune { return []rune(keys)[digit-'0'] }, code)
			if prefix, ok := Tag(" " + typed + "\r\n"); !ok || len(prefix) != 9 || !strings.HasPrefix(item.String(), prefix) {
				t.Fatalf("%s as %s: %q, %t", item, typed, prefix, ok)
			}
		}
		for i := range code {
			slips := []string{code[:i] + code[i+1:], code[:i+1] + code[i:]}
			for _, digit := range "0123456789" {
				slips = append(slips, code[:i]+string(digit)+code[i+1:])
			}
			if i > 0 {
				slips = append(slips, code[:i-1]+code[i:i+1]+code[i-1:i]+code[i+1:])
			}
			for _, slip := range slips {
				if _, ok := Tag(slip); ok && slip != code {
					t.Fatalf("%s passes for %s", slip, code)
				}
			}
		}
	}
}

func TestReadTakesWhatScannersSave(t *testing.T) {
	for _, file := range []string{"A\nB", "\ufeffA\r\n\r\nB\r\n\x1a", "A\rB\r", "\xff\xfeA\x00\n\x00B\x00"} {
		var got []string
		for codes, err := range ReadScans(t.Context(), iotest.OneByteReader(strings.NewReader(file))) {
			if got = append(got, codes...); err != nil {
				t.Fatal(err)
			}
		}
		if !slices.Equal(got, []string{"A", "B"}) {
			t.Errorf("%q: %q", file, got)
		}
	}
	for _, file := range []string{"PK\x03\x04\x00\n", strings.Repeat("9", 1<<20)} {
		for codes, err := range ReadScans(t.Context(), strings.NewReader(file)) {
			if err == nil {
				t.Errorf("%.10q is read as %.10q", file, codes)
			}
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(TagCode(ledger.ItemID{1}))
	f.Add("HTTPS://A.EXAMPLE.ORG/C/" + strings.Repeat("0", 200))
	f.Fuzz(func(t *testing.T, text string) {
		if prefix, ok := Tag(text); ok != (len(prefix) == prefixLength) {
			t.Errorf("%q, %t", prefix, ok)
		}
		if _, ok := ShareLink(text, ledger.LedgerID{}); ok {
			t.Error("a link that nobody signed is taken")
		}
		for codes := range ReadScans(t.Context(), strings.NewReader(text)) {
			if slices.Contains(codes, "") {
				t.Error("an empty code")
			}
		}
	})
}
