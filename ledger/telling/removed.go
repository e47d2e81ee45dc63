package telling

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// RemovedStone is a stone that a fix took off the list of a piece's parts.
type RemovedStone struct {
	Noun      string // as QualifiedNoun gives it
	Countries []string
}

// Subject names the stone so that nobody thinks that it was taken out of the piece: "a topaz removed from the record".
func (r RemovedStone) Subject() string {
	return vocabulary.WithArticle(r.Noun) + " removed from the record"
}

// Clause words the stone: "a topaz removed from the record had been listed as from Brazil".
func (r RemovedStone) Clause() string {
	return r.Subject() + " had been listed as from " + Names{InWords: true}.Countries(joinWords(r.Countries...), "or")
}

// RemovedStones is a list of removed stones.
type RemovedStones []RemovedStone

// Clauses returns the clause of each stone, without repeats.
func (list RemovedStones) Clauses() (clauses []string) {
	for _, stone := range list {
		clauses = addOnce(clauses, stone.Clause())
	}
	return clauses
}

// SplitRemoved takes the countries that only a removed stone had out of the earlier countries of an origin of
// s.Parts[index], and returns those stones. The result is only for wording: screening counts every country for every part.
func SplitRemoved(s *summary.Summary, index int, origin summary.Origin) (own summary.Origin, removed RemovedStones) {
	if len(origin.Former) == 0 || origin.Disputed {
		return origin, nil
	}
	concerns := s.Concerns.OfPart(index + 1)
	ownCountries := countriesStatedFor(summary.MaterialOf(s.Parts[index].Matter), origin, concerns)
	alsoNamed := origin.AlsoNamed().Countries
	isInherited := func(country string) bool {
		return slices.Contains(alsoNamed, country) && !slices.Contains(ownCountries, country)
	}
	own = origin
	for _, former := range origin.Former {
		countries := strings.Fields(former.Origin.Countries)
		isRemovedStone := former.OnBill && IsStone(former.Matter.Material) && wasDropped(summary.MaterialOf(former.Matter), concerns)
		if !isRemovedStone || !slices.ContainsFunc(countries, isInherited) {
			continue
		}
		removed = append(removed, RemovedStone{Noun: QualifiedNoun(former.Matter), Countries: countries})
		own.Earlier.Countries = slices.DeleteFunc(slices.Clone(own.Earlier.Countries), func(country string) bool {
			return isInherited(country) && slices.Contains(countries, country)
		})
	}
	return own, removed
}

// RemovedStonesOf returns the stones of SplitRemoved for all origins of some goods. A stone may be listed several times.
func RemovedStonesOf(s *summary.Summary) (all RemovedStones) {
	for index, part := range s.Parts {
		for _, origin := range part.Origins {
			_, removed := SplitRemoved(s, index, origin)
			all = append(all, removed...)
		}
	}
	return all
}

func wasDropped(material string, concerns summary.Concerns) bool {
	drops := func(c summary.Change) bool {
		return c.Field == summary.FieldMaterial && c.Was == material && c.Now == ""
	}
	return slices.ContainsFunc(concerns, func(c summary.Concern) bool { return isAmendment(c) && slices.ContainsFunc(c.Changes, drops) })
}

// countriesStatedFor returns the countries that a document or an earlier record may have given the material itself.
func countriesStatedFor(material string, origin summary.Origin, concerns summary.Concerns) []string {
	countries := slices.Clone(origin.LateCountries)
	for _, source := range origin.Alternatives {
		if source.Metal != 0 { // the source of a removed stone is among the alternatives too
			countries = append(countries, strings.Fields(source.Countries)...)
		}
	}
	for _, c := range concerns {
		countries = slices.Concat(countries, c.Found.Countries, c.Was.Countries)
		for _, change := range c.Changes {
			if change.Field == summary.FieldCountries && change.Of == material {
				countries = append(countries, strings.Fields(change.Was)...)
			}
		}
	}
	return countries
}
