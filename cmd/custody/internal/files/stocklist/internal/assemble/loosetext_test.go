package assemble

import (
	"slices"
	"testing"
)

func FuzzLooseText(f *testing.F) {
	f.Add("Oval, minor oil, GIA report number 2200000011. Untreated (no heat)")
	f.Fuzz(func(t *testing.T, text string) {
		if said := readLooseText(text); slices.Contains(said.codes, "N") {
			t.Errorf("%q is untreated", text)
		}
	})
}
