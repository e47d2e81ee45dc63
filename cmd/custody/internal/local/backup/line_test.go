package backup

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
)

func TestPreferredLine(t *testing.T) {
	for _, test := range []struct {
		lines []string // newest first; a letter is a sale
		want  int
	}{
		{[]string{"ab"}, 0},
		{[]string{"ab", "ab"}, 0},
		{[]string{"a", "ab"}, 1},
		{[]string{"", "a", "abc", "ab"}, 2},
		{[]string{"z", "abc"}, 0},
	} {
		var lines []Line
		for _, letters := range test.lines {
			sales := Sales{}
			for _, letter := range []byte(letters) {
				sales[ledger.EventID{letter}] = sale{}
			}
			lines = append(lines, Line{Sales: sales})
		}
		if got := preferred(lines); got != test.want {
			t.Errorf("preferred(%q) = %d, want %d", test.lines, got, test.want)
		}
	}
}
