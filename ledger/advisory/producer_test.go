package advisory

import "testing"

func TestSameProducer(t *testing.T) {
	const recalled = "tundra example mining" // made up
	for name, want := range map[string]bool{
		"Tundra Example Mining Ltd": true, "Tundra-Example Mining.": true, "Mining, Tundra Example, S. A.": true,
		"TundraExample Mining L.L.C.": true, "TÚNDRA Exämple Miñing": true, "Tu\u0301ndra\u00a0Example Mining": true,
		"Tundra Mining": false, "Tundra Example Mining 2": false, "Tundra Exampel Mining": false, "Ltd": false, "": false,
	} {
		if SameProducer(recalled, name) != want {
			t.Errorf("%q: expected %v", name, want)
		}
	}
	if SameProducer("Ltd", "Inc") || SameProducer("-", "+") || !SameProducer("ПРИМЕР Straße", "пример strasse") {
		t.Error("names of legal forms, punctuation or other scripts are compared wrongly")
	}
	if got := ProducerKeys("ÇÿĀČĐĘĞİŁŃŐŘŚŠŤŮŸŽſ")[0]; got != "cyacdegilnorsstuyzs" || len(latinBases) != 0x180-0xC0 {
		t.Errorf("got %q from a table of %d letters", got, len(latinBases))
	}
}
