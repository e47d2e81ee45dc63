package builtin

import (
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func isAnswer(d summary.Document) bool {
	return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
}

// learnedCountries returns the countries that late news or suppliers' answers have added to a part. It omits disputed
// origins, which have their own warning.
func learnedCountries(p summary.Part) []string {
	countries := p.LateCountries()
	for _, o := range p.Origins {
		isLearned := o.Recorded != nil || o.Unknown() && slices.ContainsFunc(p.Documents, isAnswer)
		if isLearned && !o.Disputed {
			countries = slices.Concat(countries, strings.Fields(o.Countries), o.AlsoNamed().Countries)
		}
	}
	for _, chain := range p.Chains {
		for _, owner := range chain.Earlier.Owners {
			countries = append(countries, owner.Country)
		}
	}
	return countries
}

// Warnings returns a concern for each learned country, and each name of an answered part, that the built-in rules
// list. For the parts that asCertificate selects by their number, it adds all else that a certificate warns of.
// asCertificate may be nil.
func Warnings(s *summary.Summary, asCertificate func(part int) bool) (list summary.Concerns) {
	onCertificate := sync.OnceValue(func() telling.Listings { return telling.ListingsOf(s, Listed) })
	for i, part := range s.Parts {
		learned := learnedCountries(part)
		wantsAll := asCertificate != nil && asCertificate(i+1)
		isAnswered := slices.ContainsFunc(part.Documents, isAnswer)
		if len(learned) == 0 && !wantsAll && !isAnswered {
			continue
		}
		about := summary.Concern{Code: summary.CountryListed}
		if len(s.Parts) > 1 {
			about.Part = i + 1
			about.Material = summary.MaterialOf(part.Matter)
		}
		c := about
		for _, country := range Listed(part) {
			hasCountry := func(l telling.Listing) bool { return slices.Contains(l.Countries, country) }
			namesIt := func(p summary.Part) bool { return namesCountry(p, country) }
			isOfOtherPart := !namesIt(part) && slices.ContainsFunc(s.Parts, namesIt) // a piece's lines share its route
			if slices.Contains(learned, country) || wantsAll && !isOfOtherPart && slices.ContainsFunc(onCertificate(), hasCountry) {
				c.Found.Countries = append(c.Found.Countries, country)
			}
		}
		if c.Found.Countries != nil {
			list = append(list, c)
		}
		if wantsAll || isAnswered {
			list = append(list, nameWarnings(part, about)...)
		}
	}
	return summary.List(list...)
}

// namesCountry reports whether a part has a country as an origin, or on its own route.
func namesCountry(part summary.Part, country string) bool {
	return slices.Contains(part.Route.Countries(), country) || slices.ContainsFunc(part.Origins, func(o summary.Origin) bool {
		return slices.Contains(strings.Fields(o.Countries), country) || slices.Contains(o.AlsoNamed().Countries, country)
	})
}

// nameWarnings returns a copy of a concern for each name that the built-in rules list for a part.
func nameWarnings(part summary.Part, c summary.Concern) (list summary.Concerns) {
	c.Ground = summary.ListedName
	for _, o := range part.Origins {
		for _, listed := range ListedNames(part, o) {
			c.Detail = strings.Join(strings.Fields(listed.Name), " ")
			list = append(list, c)
		}
	}
	return list
}
