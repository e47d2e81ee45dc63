package format

import "testing"

func TestOneUnit(t *testing.T) {
	const text = "14K gold 3.6 dwt (5.60 g); 2 garnets 0.50 ctw; 3.11 g; 1 ozt"
	for unit, want := range map[MetalUnit]string{
		Grams:        "14K gold 5.60 g; 2 garnets 0.50 ctw; 3.11 g; 31.10 g",
		Pennyweights: "14K gold 3.6 dwt; 2 garnets 0.50 ctw; 2.00 dwt; 20.00 dwt",
	} {
		if got := unit.Rewrite(text); got != want {
			t.Errorf("%s: %q", unit, got)
		}
	}
}
