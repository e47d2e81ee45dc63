package backup

import (
	"slices"
	"testing"
	"time"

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

func TestLatestLineIsTheOneThatSawTheOthers(t *testing.T) {
	future, today, past := firstDay.AddDate(3, 0, 0), firstDay, firstDay.AddDate(-3, 0, 0)
	var order []string
	for _, l := range latestFirst([]Line{
		{File: "first", Made: future},
		{File: "second", Made: today, seen: []time.Time{future}},
		{File: "third", Made: past, seen: []time.Time{future, today}},
	}) {
		order = append(order, l.File)
	}
	if !slices.Equal(order, []string{"third", "second", "first"}) {
		t.Errorf("the order is %q", order)
	}
}
