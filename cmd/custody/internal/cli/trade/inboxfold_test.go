package trade

import (
	"maps"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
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

func TestInboxRepeatsNoHeading(t *testing.T) {
	r := &inbox{}
	for _, kind := range []stock.Kind{stock.Late, stock.Contested, stock.ToCall} {
		for _, urgency := range []stock.Urgency{stock.Stopped, stock.Sanctioned, stock.Ordinary} {
			r.Lines = append(r.Lines, inboxLine{Number: 1, Kind: kind, urgency: urgency, line: &stock.Item{}})
		}
	}
	var text strings.Builder
	r.Text(&text)
	found := map[string]bool{}
	for line := range strings.Lines(text.String()) {
		if !strings.HasPrefix(line, " ") {
			found[line] = true
		}
	}
	if len(found) != len(r.Lines) {
		t.Errorf("%d different headings, want %d:\n%s", len(found), len(r.Lines), &text)
	}
}
