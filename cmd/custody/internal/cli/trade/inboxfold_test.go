package trade

import (
	"maps"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
)

func TestInboxFoldsOnlyRepeatedConcerns(t *testing.T) {
	var lines []inboxLine
	add := func(count int, kind stock.Kind, standing string) {
		for range count {
			l := inboxLine{Number: len(lines) + 1, Kind: kind}
			l.Standing = standing
			lines = append(lines, l)
		}
	}
	add(100, stock.Contested, "recalled")
	add(1, stock.Contested, "stolen")
	add(100, stock.Contested, "recalled")
	add(50, stock.ToCall, "recalled")
	shown, more := foldRepeats(lines)
	if len(shown) != repeatsShown+1+50 || shown[repeatsShown].Number != 101 {
		t.Errorf("%d lines are shown", len(shown))
	}
	if want := map[int]int{repeatsShown - 1: 200 - repeatsShown}; !maps.Equal(more, want) {
		t.Errorf("left out: %v, want %v", more, want)
	}
}
