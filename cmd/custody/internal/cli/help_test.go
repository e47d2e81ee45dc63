package cli

import (
	"slices"
	"strings"
	"testing"
)

func TestFirstPageOfEachAudience(t *testing.T) {
	for who, want := range map[audience]struct{ has, lacks []string }{
		newcomer:         {[]string{"custody start", "custody join", "custody send", "custody receive", "custody audit"}, []string{"custody sell", "custody gov"}},
		alone:            {[]string{"custody sell", "custody join"}, []string{"custody receive", "custody start", "member", "associations"}},
		member:           {[]string{"custody sell", "custody send", "custody receive"}, []string{"custody join", "custody gov", "associations"}},
		clerk:            {[]string{"custody party", "custody gov", "associations"}, []string{"custody sell", "customers"}},
		appointedAuditor: {[]string{"custody audit", "custody verify"}, []string{"custody sell", "custody gov", "workshop"}},
	} {
		page := firstPage(who)
		lines := strings.Split(page, "\n")
		if len(lines) > 24 || slices.ContainsFunc(lines, func(line string) bool { return len(line) > 80 }) {
			t.Errorf("the page does not fit 24 lines of 80 columns:\n%s", page)
		}
		for _, text := range slices.Concat(want.has, want.lacks) {
			if has := slices.Contains(want.has, text); strings.Contains(page, text) != has {
				t.Errorf("want %q to be there: %v\n%s", text, has, page)
			}
		}
	}
}
