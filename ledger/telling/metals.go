package telling

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// MayBeCoating is MayBePlatingOf for every precious metal. Silver and the platinum metals count only beside a cheaper
// metal, because solid platinum often has no recorded fineness, and nobody plates gold with silver.
func MayBeCoating(s *summary.Summary, part summary.Part) bool {
	if !isRecordedPlating(part.Matter) {
		return false
	}
	if part.Matter.Metal == custodyv1.Metal_METAL_GOLD {
		return MayBePlatingOf(s, part)
	}
	return slices.ContainsFunc(MetalsOf(s), func(other summary.Part) bool { return metalRank(other.Matter) < metalRank(part.Matter) })
}

// isRecordedPlating reports whether matter is precious metal without a weight and a fineness, which is how a plating is recorded.
func isRecordedPlating(m rules.Matter) bool {
	return isPrecious(m.Metal) && m.Fineness == 0 && m.Mass == 0
}

// metalRank ranks base metal below silver, and silver below the other precious metals.
func metalRank(m rules.Matter) int {
	switch metal := mainMetal(m).Metal; {
	case !isPrecious(metal):
		return 0
	case metal == custodyv1.Metal_METAL_SILVER:
		return 1
	}
	return 2
}

// IsPlating reports whether the notes say that a part is only a plating.
func (n ShopNotes) IsPlating(s *summary.Summary, part summary.Part) bool {
	return isRecordedPlating(part.Matter) && n.isPlatedWith(part.Matter.Metal) || n.Gold != "" && MayBePlatingOf(s, part)
}

// CoatingName names a part that is or may be a plating. It returns "" for any other part.
func (n ShopNotes) CoatingName(s *summary.Summary, part summary.Part) string {
	switch {
	case n.IsPlating(s, part):
		return n.PlatingName(part.Matter.Metal)
	case MayBeCoating(s, part):
		return joinWords(vocabulary.Word(part.Matter.Metal), wordPossiblyPlating)
	}
	return ""
}

// MetalName names a part of metal on a paper: "14K gold", "silver plating".
func (n ShopNotes) MetalName(s *summary.Summary, part summary.Part) string {
	return cmp.Or(n.CoatingName(s, part), karatName(part.Matter))
}

// karatName is AlloyName with a karat before all gold of a known fineness (16 CFR 23.3). If the trade has no karat
// for the fineness, the karat is cut to one decimal: "21.6K gold (900)".
func karatName(m rules.Matter) string {
	fineness := finenessOf(m)
	if mainMetal(m).Metal != custodyv1.Metal_METAL_GOLD || fineness == 0 || Karats[fineness] > 0 {
		return AlloyName(m)
	}
	tenths := fineness * 240 / 1000
	return fmt.Sprintf("%gK gold (%d)", float64(tenths)/10, fineness)
}

// UnlistedPlatings returns the platings for which the goods have no part, as is usual for rhodium. If the record has
// solid metal of the same kind, the record stands.
func (n ShopNotes) UnlistedPlatings(s *summary.Summary) []custodyv1.Metal {
	if s.Matter.Form != custodyv1.Form_FORM_PIECE && s.Matter.Material != custodyv1.Material_MATERIAL_METAL {
		return nil // the notes of a loose stone may describe the piece that it came from
	}
	return slices.DeleteFunc(n.Platings(), func(metal custodyv1.Metal) bool {
		return slices.ContainsFunc(MetalsOf(s), func(p summary.Part) bool { return mainMetal(p.Matter).Metal == metal })
	})
}

// PlatingsOf returns all metals that the goods are plated with, if the notes are right.
func (n ShopNotes) PlatingsOf(s *summary.Summary) (metals []custodyv1.Metal) {
	for _, part := range MetalsOf(s) {
		if n.IsPlating(s, part) && !slices.Contains(metals, part.Matter.Metal) {
			metals = append(metals, part.Matter.Metal)
		}
	}
	return append(metals, n.UnlistedPlatings(s)...)
}

// Plated words all platings of goods: "gold plated and rhodium plated". It returns "" if the notes have none.
func (n ShopNotes) Plated(s *summary.Summary) string {
	var platings []string
	for _, metal := range n.PlatingsOf(s) {
		platings = append(platings, n.PlatedWith(metal))
	}
	return List(platings, "and")
}

// Metals names every metal of goods, and then their platings: "silver 925 and 14K gold, rhodium plated".
// isPlain is true if there is at most one alloy, and no plating.
func (n ShopNotes) Metals(s *summary.Summary) (text string, isPlain bool) {
	var solid, coatings []string
	for _, part := range n.MetalsInOrder(s) {
		switch {
		case n.IsPlating(s, part):
		case MayBeCoating(s, part):
			coatings = addOnce(coatings, n.CoatingName(s, part))
		default:
			solid = addOnce(solid, karatName(part.Matter))
		}
	}
	if plated := n.Plated(s); plated != "" {
		coatings = append(coatings, plated)
	}
	isPlain = len(solid) < 2 && coatings == nil
	if solid == nil {
		return joinCommas(coatings), isPlain
	}
	return joinCommas(append([]string{List(solid, "and")}, coatings...)), isPlain
}

// MetalsInOrder lists the metal parts as a paper must (16 CFR 23.8): the heaviest alloy first, and coatings last.
// If the record does not show which alloy is the heaviest, the cheapest comes first, so that no paper overstates.
func (n ShopNotes) MetalsInOrder(s *summary.Summary) []summary.Part {
	var solid, coatings []summary.Part
	masses := map[string]uint64{}
	var heaviest uint64
	areAllWeighed := true
	for _, part := range MetalsOf(s) {
		if n.CoatingName(s, part) != "" {
			coatings = append(coatings, part)
			continue
		}
		solid = append(solid, part)
		alloy := AlloyName(part.Matter)
		masses[alloy] += part.Matter.Mass
		heaviest = max(heaviest, masses[alloy])
		areAllWeighed = areAllWeighed && part.Matter.Mass > 0
	}
	isHeaviestKnown := areAllWeighed || s.Matter.Mass > 0 && 2*heaviest > s.Matter.Mass
	slices.SortStableFunc(solid, func(a, b summary.Part) int {
		if isHeaviestKnown {
			return cmp.Compare(masses[AlloyName(b.Matter)], masses[AlloyName(a.Matter)])
		}
		return cmp.Compare(metalRank(a.Matter), metalRank(b.Matter))
	})
	return append(solid, coatings...)
}
