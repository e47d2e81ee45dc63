package words

import "testing"

func TestInTradeUnits(t *testing.T) {
	for refusal, want := range map[string]string{
		"the parts weigh 39000000 micrograms, more than the whole piece at 4500000":    "the parts weigh 39 g, more than the whole piece at 4.5 g",
		"each of 3 equal pieces weighs 3000000 micrograms; 2 of them do not weigh 500": "each of 3 equal pieces weighs 3 g; 2 of them do not weigh 0.0005 g",
		"diamond: 100000 micrograms of 200000, this process loses at most 10 ‰":        "diamond: 0.5 ct of 1 ct, this process loses at most 10 ‰",
		"output 1 takes 1000000 micrograms of component 2, 0 are left":                 "output 1 takes 1 g of component 2, 0 g are left",
		"1 ct are 200000 micrograms, not 7":                                            "1 ct are 200000 micrograms, not 7",
		"at most 250 items":                                                            "at most 250 items",
	} {
		if got := InTradeUnits(refusal); got != want {
			t.Errorf("InTradeUnits(%q) = %q, want %q", refusal, got, want)
		}
	}
}
