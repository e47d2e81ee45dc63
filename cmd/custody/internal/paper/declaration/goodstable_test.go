package declaration

import (
	"strings"
	"testing"
)

func TestSharedFragmentsEqualNewOnes(t *testing.T) {
	const markup = "<script>"
	shared := fragments{}
	for _, origin := range []originCell{{Text: markup}, {Text: markup, Disputed: true}, {Text: markup}} {
		parts := []partRow{{Name: markup, Treatments: markup, Origins: []originCell{origin}}}
		got := must(goodsRow{Parts: parts, fragments: shared}.PartsHTML())
		want := must(goodsRow{Parts: parts, fragments: fragments{}}.PartsHTML())
		if got != want || strings.Contains(string(got), markup) {
			t.Errorf("got %s, want %s with its text escaped", got, want)
		}
	}
}
