package stocklist

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// This file makes a row whose cells contradict each other record only what all of them allow.

// settleContradictions holds the columns of a piece against its name.
func (b billChecker) settleContradictions() {
	// In a web shop's export, one name covers variants of several materials.
	if b.shop != nil || !b.Materials.has(Competing) {
		return
	}
	var stones []parse.Part
	var metals []parse.Alloy
	for _, k := range b.claims {
		if k.column.plays("name") || k.column.plays("description") && b.byRole["name"] == nil {
			stones, metals = append(stones, k.Parts...), append(metals, k.Metals...)
		}
	}
	b.settleRivalStones(stones)
	b.settleRivalMetals(parse.MergeMetals(metals))
}

// settleRivalStones takes the kind from a column's stones if the name has another kind in their place.
func (b billChecker) settleRivalStones(named []parse.Part) {
	var confirmed []*stoneLine
	var rivals []parse.Part
	for _, p := range named {
		lines := b.linesOf(p)
		confirmed = append(confirmed, lines...)
		isRival := lines == nil && p.Material != otherMaterial && !isVague(p) && !b.isWatch()
		if isRival {
			rivals = append(rivals, p)
		}
	}
	for _, s := range b.stones {
		isVariety := func(p parse.Part) bool {
			return s.Species != "" && s.Name == "" && vocabulary.SpeciesGroup(p.Species) == s.Species
		}
		isSubstitute := s.Name != "" && s.Nature > natural // sellers name cubic zirconia after what it imitates
		switch {
		case rivals == nil, !s.byName, s.Material == otherMaterial, isSubstitute:
		case slices.Contains(confirmed, s), slices.ContainsFunc(rivals, isVariety):
		case s.Material == gem && slices.ContainsFunc(rivals, func(p parse.Part) bool { return p.Material == gem }):
			b.mark(Competing, partName(s.Part))
			*s = stoneLine{Part: parse.Part{Material: gem}, slot: s.slot, byName: true}
		case len(b.stones) == 1 && s.slot == "":
			b.mark(Competing, partName(s.Part))
			b.stones = nil
		}
	}
}

// settleRivalMetals drops the fineness, or the whole metal, that the name contradicts. A bare "gold" may be a color.
func (b billChecker) settleRivalMetals(named []parse.Alloy) {
	hasNoRival := len(b.metals) != 1 || len(named) != 1 || named[0].Plating || b.hasMetal(named[0])
	if hasNoRival {
		return
	}
	switch m, rival := b.metals[0], named[0]; {
	case m.Metal == rival.Metal:
		m.Fineness = 0
	case !isBare(rival) || rival.Metal != gold && rival.Metal != silver:
		b.mark(Competing, alloyName(m.Alloy))
		b.metals = nil
	}
}

// settleRivalFineness leaves the fineness unknown if the column of metals and that of finenesses give different ones.
func (b billChecker) settleRivalFineness() {
	if len(b.byRole["fineness"]) != 1 {
		return
	}
	ofMetal, name := b.roleCell("metal")
	ofFineness, mark := b.roleCell("fineness")
	if name == "" || mark == "" {
		return
	}
	named, marked := parse.MergeMetals(ofMetal.metalsIn(name)), parse.MergeMetals(ofFineness.metalsIn(mark))
	if len(named) != 1 || len(marked) != 1 {
		return
	}
	if named[0].Metal != marked[0].Metal {
		if len(b.metals) == 2 && !b.metals[0].Plating && !b.metals[1].Plating { // the karat may be that of a plating
			b.doubt(Competing, b.cite(ofMetal), b.cite(ofFineness))
			b.metals = slices.DeleteFunc(b.metals, func(m *metalLine) bool { return m.Metal == marked[0].Metal })
		}
		return
	}
	const slack = 20 // 14K is stamped 583 or 585
	if low := min(named[0].Fineness, marked[0].Fineness); low == 0 || max(named[0].Fineness, marked[0].Fineness)-low <= slack {
		return
	}
	b.mark(Competing, b.cite(ofMetal), b.cite(ofFineness))
	b.metals = slices.DeleteFunc(b.metals, func(m *metalLine) bool { return m.Metal == named[0].Metal && !m.Plating })
	b.metals = append(b.metals, &metalLine{Alloy: parse.Alloy{Metal: named[0].Metal}})
}

// agreed returns the amount that one of two cells states, or both. If they differ, it marks the row and returns 0.
func agreed[T uint32 | uint64](b *bill, stone parse.Part, first, second T) T {
	if first != 0 && second != 0 && first != second {
		b.mark(Competing, "the amount of "+partName(stone))
		return 0
	}
	return max(first, second)
}

// settleRivalWeight leaves a piece unweighed if its texts give one weight, and no column comes near that.
func (b billChecker) settleRivalWeight() {
	isNotComparable := b.shop != nil || b.gross == 0 || b.form != finished || b.list.answers[KeyQuantity] == "all"
	if isNotComparable {
		return
	}
	stated := b.statedWeights(func(w parse.Weighing) []uint64 { return w.Piece })
	isNear := func(weight uint64) bool { return max(weight, stated[0])-min(weight, stated[0]) <= weight/10 }
	if len(stated) == 1 && !isNear(b.gross) && !slices.ContainsFunc(b.metals, func(m *metalLine) bool { return isNear(m.Micrograms) }) {
		b.mark(Competing, grams(stated[0]), grams(b.gross))
		b.gross = 0
	}
}

var deniesTreatment = lazyregexp.New(`(?i)\b(un|no[nt]?[ -]?)(heat|treat|oil)`)

// eitherCountry returns the origin that holds whichever of two cells is right, such as "Kenya or Zambia".
func eitherCountry(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
