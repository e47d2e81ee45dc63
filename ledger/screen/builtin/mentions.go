package builtin

import (
	"cmp"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/screen"
)

var screeners = sync.OnceValue(func() (all []*screen.Screener) {
	for _, name := range []string{"us", "eu", "uk"} {
		all = append(all, homeScreeners()[name])
	}
	return all
})

// Mentions reports whether the rules of the US, the EU or the UK have one of the countries, or a name like one of the
// names, for any goods.
func Mentions(countries, names []string) bool {
	return slices.ContainsFunc(screeners(), func(s *screen.Screener) bool { return s.Mentions(countries, names) })
}

// ListedAs is screen.Screener.ListedAs for the rules that Mentions asks.
func ListedAs(name string) (listed string, isExact bool) {
	for _, s := range screeners() {
		found, isExact := s.ListedAs(name)
		if isExact {
			return found, true
		}
		listed = cmp.Or(listed, found)
	}
	return listed, false
}
