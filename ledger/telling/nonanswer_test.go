package telling

import (
	"testing"
)

func TestNamesNobody(t *testing.T) {
	for text, want := range map[string]bool{
		"not known to us": true, "No information": true, "see invoice": true, "We don't know": true, "TBC": true, "open market": true,
		"": false, "Example Mining": false, "A.S. Mining": false, "Example No 5 Mine": false, "unknown, perhaps Example Mining": false,
	} {
		if NamesNobody(text) != want {
			t.Errorf("%q: expected %t", text, want)
		}
	}
}
