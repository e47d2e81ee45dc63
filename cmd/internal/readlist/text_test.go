package readlist

import (
	"strings"
	"testing"
)

func TestSingleTimeOrEntryIsNoRange(t *testing.T) {
	for wantRanges, row := range []Row{
		{FirstMs: 1000, LastMs: 1900, Ranges: []Range{{10, 10}}},
		{FirstMs: 1000, LastMs: 1000, Ranges: []Range{{10, 10}, {12, 13}}},
		{FirstMs: 1000, LastMs: 2000, Ranges: []Range{{10, 11}}},
	} {
		if text := strings.Join(row.Details(), " "); strings.Count(text, " to ") != wantRanges {
			t.Errorf("want %d ranges in %q", wantRanges, text)
		}
	}
}
