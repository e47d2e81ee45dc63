package parse

import (
	"slices"
	"testing"
)

func FuzzLeftoverAndTariffCode(f *testing.F) {
	f.Add("Chatham Emerald 6x4mm")
	f.Add("7102.39.0050")
	f.Fuzz(func(t *testing.T, text string) {
		if !slices.Contains(Leftover(text+" qwerty"), "qwerty") {
			t.Error("an unknown word is dropped")
		}
		if code := TariffCode(text); code != text && len(code) != 6 {
			t.Errorf("got code %q", code)
		}
	})
}
