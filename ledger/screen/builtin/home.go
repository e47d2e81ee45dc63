package builtin

import (
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// countriesOf has the countries and territories in which each of the built-in rules applies.
var countriesOf = map[string][]string{
	// OFAC's regulations count the territories as the United States; see 31 CFR 562.309 for one such definition.
	"us": strings.Fields("US AS GU MP PR VI"),
	// The members, and then the outermost regions and Åland, which have codes of their own (Article 355 TFEU).
	"eu": strings.Fields("AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IT LT LU LV MT NL PL PT RO SE SI SK GF GP MF MQ RE YT AX"),
	"uk": {"GB"},
	"ca": {"CA"},
}

// Of returns the name of the built-in rules of a country, or "" if it has none.
func Of(country string) string {
	for name, countries := range countriesOf {
		if slices.Contains(countries, country) {
			return name
		}
	}
	return ""
}

var homeScreeners = sync.OnceValue(func() map[string]*screen.Screener {
	all := map[string]*screen.Screener{}
	for name := range countriesOf {
		all[name] = screen.NewScreener(Policy(name))
	}
	return all
})

// Flags returns one reason for each built-in rule of a country that flags goods at a time, in Unix milliseconds.
// A rule that only leaves the goods undetermined gives none. The TypeScript package has a twin in importrules.ts.
func Flags(goods *summary.Summary, country string, now uint64) (flags []screen.Reason) {
	screener := homeScreeners()[Of(country)]
	if screener == nil || screener.Stated(goods, now) == nil { // which is quick for most goods
		return nil
	}
	for _, c := range screener.Summary(ledger.ItemID{}, goods, now, 0).Components {
		for _, r := range c.Reasons {
			isKnown := slices.ContainsFunc(flags, func(known screen.Reason) bool { return known.Rule == r.Rule })
			if r.Rule != "" && r.Verdict == screen.Flagged && !isKnown {
				flags = append(flags, r)
			}
		}
	}
	return flags
}
