package declaration

import (
	"strings"
	"testing"
)

func TestRangesStandForExactlyTheirMembers(t *testing.T) {
	for labels, want := range map[string]string{
		"R-8 R-9 R-10 R-12": "R-8 to R-10, R-12",
		"R-098 R-099 R-100": "R-098 to R-100",
		"R-1 R-02 R-3":      "R-1, R-02, R-3",
		"A-1 B-2 C-3":       "A-1, B-2, C-3",
		"ring ring 1 2":     "ring, 1, 2",
	} {
		if got := labelRanges(strings.Fields(labels)); got != want {
			t.Errorf("%s: %q, want %q", labels, got, want)
		}
	}
	if got := numberRanges([]int{7, 2, 1, 3, 3, 5}); got != "1–3, 5, 7" {
		t.Errorf("got %q", got)
	}
}
