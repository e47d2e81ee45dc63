package telling

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// originGroup is parts of which a customer reads one statement: a metal, or stones of one kind,
// nature and origin.
type originGroup struct {
	key      string
	name     string
	parts    []summary.Part
	origins  []summary.Origin
	concerns summary.Concerns
	removed  RemovedStones // their countries are not among those of origins
}

// partsInReadingOrder returns the indexes of the parts whose origin a customer reads, in the order of reading.
func partsInReadingOrder(s *summary.Summary) []int {
	all := make([]int, len(s.Parts))
	for i := range all {
		all[i] = i
	}
	matter := func(i int) rules.Matter { return s.Parts[i].Matter }
	told := append(stonesInOrder(all, matter), metalsInOrder(all, matter)...)
	onlyOther := len(told) == 0
	for i, part := range s.Parts {
		if part.Unlisted || onlyOther {
			told = append(told, i)
		}
	}
	return told
}

// originGroups leaves out the metals that are only alloyed with the main one.
func originGroups(s *summary.Summary, notes ShopNotes) []originGroup {
	return renamedGroups(s, func(part summary.Part) string { return notes.CoatingName(s, part) })
}

// renamedGroups is originGroups with other names for some parts. rename returns "" for all other parts.
func renamedGroups(s *summary.Summary, rename func(summary.Part) string) (groups []originGroup) {
	for _, i := range partsInReadingOrder(s) {
		part := s.Parts[i]
		var origins []summary.Origin
		var removed RemovedStones
		key := Noun(part.Matter)
		for _, o := range part.Origins {
			if o.Metal == mainMetal(part.Matter).Metal {
				own, stones := SplitRemoved(s, i, o)
				origins = append(origins, own)
				removed = append(removed, stones...)
			}
			if IsStone(part.Matter.Material) {
				key += fmt.Sprint("/", part.Matter.Nature, o.Kind, o.Countries, o.Level, o.Word.Basis)
			}
		}
		at := slices.IndexFunc(groups, func(g originGroup) bool { return g.key == key })
		if at < 0 {
			at = len(groups)
			groups = append(groups, originGroup{key: key})
		}
		groups[at].parts = append(groups[at].parts, part)
		groups[at].origins = append(groups[at].origins, origins...)
		groups[at].removed = append(groups[at].removed, removed...)
		groups[at].concerns = append(groups[at].concerns, s.Concerns.OfPart(i+1)...)
	}
	nameGroups(groups)
	for i, g := range groups {
		if name := rename(g.parts[0]); name != "" {
			groups[i].name = name
		}
	}
	return groups
}

// nameGroups calls each group by its noun, and by more if another has the same material.
func nameGroups(groups []originGroup) {
	for i, g := range groups {
		differs := func(other originGroup) bool { return !sameMaterial(g.parts[0], other.parts[0]) }
		groups[i].name = g.noun()
		if alike := slices.DeleteFunc(slices.Clone(groups), differs); len(alike) > 1 {
			groups[i].name = g.fullName(slices.ContainsFunc(alike, originGroup.isPlural))
		}
	}
}

func (g originGroup) isPlural() bool {
	m := g.parts[0].Matter
	return g.parts[0].Unlisted || IsStone(m.Material) && (m.Count > 1 || len(g.parts) > 1)
}

func (g originGroup) noun() string {
	m := g.parts[0].Matter
	if g.isPlural() {
		m.Count = max(m.Count, 2)
	}
	return QualifiedNoun(m)
}

func (g originGroup) verb() string {
	if g.isPlural() {
		return "were"
	}
	return "was"
}

// fullName returns the noun with count, weight, nature and number: 1.02 ct natural diamond GIA 2300000017.
func (g originGroup) fullName(amongMany bool) string {
	m := g.parts[0].Matter
	total, weighed := uint64(0), true
	for _, part := range g.parts {
		total += part.Matter.Mass
		weighed = weighed && part.Matter.Mass != 0
	}
	var weight, nature, number string
	if weighed {
		weight = ScaleWeight(total, m.Material)
	}
	if m.Nature == custodyv1.Nature_NATURE_NATURAL { // the noun has any other
		nature = Declared(m.Nature)
	}
	if numbers := NumbersOf(g.parts[0].Numbers); len(g.parts) == 1 && len(numbers) > 0 {
		number = "(" + numbers[0] + ")"
	}
	amount, inAll := weight, ""
	switch count := stoneCount(g.parts...); {
	case g.isPlural() && count != "":
		amount = count
		if weighed {
			inAll = "(" + weight + " in all)"
		}
	case weighed && count == "" && IsStone(m.Material):
		amount = ""
		inAll = "(" + weight + " " + TotalWeight + ")"
	case !weighed && count == "1" && amongMany:
		amount = "single"
	}
	return joinWords(amount, nature, g.noun(), inAll, number) + NatureMark(g.parts...)
}
