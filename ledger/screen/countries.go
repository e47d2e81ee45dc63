package screen

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Lists returns the countries of a part that the rules name for its material, in ascending order: those of its origins,
// present or earlier, of its hands and of its places. It decides no verdict.
func (p *Policy) Lists(part summary.Part) (countries []string) {
	add := func(stated, listed []string) {
		for _, country := range stated {
			if slices.Contains(listed, country) {
				countries = append(countries, country)
			}
		}
	}
	for i := range p.Rules {
		r := &p.Rules[i]
		isSpecies := len(r.Species) == 0 || slices.ContainsFunc(r.Species, func(s string) bool { return plain(s) == plain(part.Matter.Species) })
		for _, o := range part.Origins {
			if !part.Unlisted && !(allows(r.Materials, part.Matter.Material) && allows(r.Metals, o.Metal) && isSpecies) {
				continue
			}
			if len(r.MinedIn) > 0 {
				add(strings.Fields(o.Countries), r.MinedIn)
				add(o.Earlier.Countries, r.MinedIn)
			}
			add(part.Screening.Hands, r.PartyCountries)
			for kind, place := range part.Screening.Places() {
				add(place.Countries, r.places(Place(kind)))
			}
		}
	}
	slices.Sort(countries)
	return slices.Compact(countries)
}
