package doubt

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// This file makes a row whose cells contradict each other record only what all of them allow.

// settleContradictions holds the columns of a piece against its name.
func (b billChecker) settleContradictions() {
	// In a web shop's export, one name covers variants of several materials.
	if b.Shop != nil || !b.Materials.Has(readout.Competing) {
		return
	}
	var stones []parse.Part
	var metals []parse.Alloy
	for _, k := range b.Claims {
		if k.Column.Plays("name") || k.Column.Plays("description") && b.ByRole["name"] == nil {
			stones, metals = append(stones, k.Parts...), append(metals, k.Metals...)
		}
	}
	b.settleRivalStones(stones)
	b.settleRivalMetals(parse.MergeMetals(metals))
}

// settleRivalStones takes the kind from a column's stones if the name has another kind in their place.
func (b billChecker) settleRivalStones(named []parse.Part) {
	var confirmed []*draft.StoneLine
	var rivals []parse.Part
	for _, p := range named {
		lines := b.LinesOf(p)
		confirmed = append(confirmed, lines...)
		isRival := lines == nil && p.Material != terms.OtherMaterial && !terms.IsVague(p) && !b.IsWatch()
		if isRival {
			rivals = append(rivals, p)
		}
	}
	for _, s := range b.Stones {
		isVariety := func(p parse.Part) bool {
			return s.Species != "" && s.Name == "" && vocabulary.SpeciesGroup(p.Species) == s.Species
		}
		isSubstitute := s.Name != "" && s.Nature > terms.Natural // sellers name cubic zirconia after what it imitates
		switch {
		case rivals == nil, !s.ByName, s.Material == terms.OtherMaterial, isSubstitute:
		case slices.Contains(confirmed, s), slices.ContainsFunc(rivals, isVariety):
		case s.Material == terms.Gem && slices.ContainsFunc(rivals, func(p parse.Part) bool { return p.Material == terms.Gem }):
			b.Mark(readout.Competing, terms.PartName(s.Part))
			*s = draft.StoneLine{Part: parse.Part{Material: terms.Gem}, Slot: s.Slot, ByName: true}
		case len(b.Stones) == 1 && s.Slot == "":
			b.Mark(readout.Competing, terms.PartName(s.Part))
			b.Stones = nil
		}
	}
}

// settleRivalMetals drops the fineness, or the whole metal, that the name contradicts. A bare "gold" may be a color.
func (b billChecker) settleRivalMetals(named []parse.Alloy) {
	hasNoRival := len(b.Metals) != 1 || len(named) != 1 || named[0].Plating || b.HasMetal(named[0])
	if hasNoRival {
		return
	}
	switch m, rival := b.Metals[0], named[0]; {
	case m.Metal == rival.Metal:
		m.Fineness = 0
	case !terms.IsBare(rival) || rival.Metal != terms.Gold && rival.Metal != terms.Silver:
		b.Mark(readout.Competing, terms.AlloyName(m.Alloy))
		b.Metals = nil
	}
}

// settleRivalFineness leaves the fineness unknown if the column of metals and that of finenesses give different ones.
func (b billChecker) settleRivalFineness() {
	if len(b.ByRole["fineness"]) != 1 {
		return
	}
	ofMetal, name := b.RoleCell("metal")
	ofFineness, mark := b.RoleCell("fineness")
	if name == "" || mark == "" {
		return
	}
	named, marked := parse.MergeMetals(ofMetal.MetalsIn(name)), parse.MergeMetals(ofFineness.MetalsIn(mark))
	if len(named) != 1 || len(marked) != 1 {
		return
	}
	if named[0].Metal != marked[0].Metal {
		if len(b.Metals) == 2 && !b.Metals[0].Plating && !b.Metals[1].Plating { // the karat may be that of a plating
			b.Doubt(readout.Competing, b.Cite(ofMetal), b.Cite(ofFineness))
			b.Metals = slices.DeleteFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Metal == marked[0].Metal })
		}
		return
	}
	const slack = 20 // 14K is stamped 583 or 585
	if low := min(named[0].Fineness, marked[0].Fineness); low == 0 || max(named[0].Fineness, marked[0].Fineness)-low <= slack {
		return
	}
	b.Mark(readout.Competing, b.Cite(ofMetal), b.Cite(ofFineness))
	b.Metals = slices.DeleteFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Metal == named[0].Metal && !m.Plating })
	b.Metals = append(b.Metals, &draft.MetalLine{Alloy: parse.Alloy{Metal: named[0].Metal}})
}

// settleRivalWeight leaves a piece unweighed if its texts give one weight, and no column comes near that.
func (b billChecker) settleRivalWeight() {
	isNotComparable := b.Shop != nil || b.Gross == 0 || b.Form != terms.Finished || b.List.Answers[dialog.KeyQuantity] == "all"
	if isNotComparable {
		return
	}
	stated := b.StatedWeights(func(w parse.Weighing) []uint64 { return w.Piece })
	isNear := func(weight uint64) bool { return max(weight, stated[0])-min(weight, stated[0]) <= weight/10 }
	if len(stated) == 1 && !isNear(b.Gross) && !slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return isNear(m.Micrograms) }) {
		b.Mark(readout.Competing, terms.Grams(stated[0]), terms.Grams(b.Gross))
		b.Gross = 0
	}
}

var deniesTreatment = lazyregexp.New(`(?i)\b(un|no[nt]?[ -]?)(heat|treat|oil)`)
