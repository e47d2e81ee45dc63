package declaration

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// sanctioned are the countries that a reader must not overlook. Naming one is a fact, and no verdict.
// The check page has the same list.
var sanctioned = []string{"BY", "CU", "IR", "KP", "MM", "RU", "SD", "VE"}

// IsSanctioned reports whether a country's code is one that a reader must not overlook.
func IsSanctioned(country string) bool { return slices.Contains(sanctioned, country) }

// sanctionedCountries returns a line for each of those among the item's origins, routes and earlier owners,
// and in the declarant's word on it.
func (item *Item) sanctionedCountries() []Cause { return item.sanctionedAmong(item.Materials, nil) }

// sanctionedAmong is sanctionedCountries for some of the materials, without the countries already told.
func (item *Item) sanctionedAmong(materials []*Material, told []string) (list []Cause) {
	named := item.Route.Countries()
	var answered []string
	for _, m := range materials {
		answered = append(answered, m.answers.countries()...)
		named = slices.Concat(named, m.Countries, m.Others)
		for _, chain := range m.Chains {
			for _, owner := range cmp.Or(chain[0].Earlier, &summary.Earlier{}).Owners {
				named = append(named, owner.Country)
			}
		}
	}
	for _, country := range sanctioned {
		if slices.Contains(named, country) && !slices.Contains(told, country) {
			list = append(list, Cause{Text: "The record names " + telling.Country(country) + " in the origin, route or earlier owners."})
		}
		if slices.Contains(answered, country) {
			list = append(list, Cause{Text: "A supplier names " + telling.Country(country) + " as the origin, and the record does not."})
		}
		if country == item.Own.MadeIn || country == item.exportedFrom {
			list = append(list, Cause{Text: "The declarant names " + telling.Country(country) + " as the country of manufacture or export."})
		}
	}
	return list
}

// Sanctioned lists the items for which a country under trade sanctions is named.
func (o *Overview) Sanctioned() Causes { return o.sanctioned }
