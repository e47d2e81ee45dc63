package stocklist

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// textGrossMax is the heaviest piece whose weight is taken from a name or description, in micrograms.
const textGrossMax = 500_000_000

const grossFromText = "the weight of the piece is that in its name or description"

// statedWeights returns the different weights of one sort that the row's texts give.
func (b *bill) statedWeights(of func(parse.Weighing) []uint64) (all []uint64) {
	for _, k := range b.claims {
		if k.rank > inColumn && k.rank < inAside {
			all = append(all, of(k.Weighing)...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// placeTotalCarats gives "Total carat weight: 0.50" to the row's only stones.
func (b *bill) placeTotalCarats() {
	totals := b.statedWeights(func(w parse.Weighing) []uint64 {
		return slices.DeleteFunc([]uint64{w.Stones}, func(weight uint64) bool { return weight == 0 })
	})
	hasNoSoleOwner := len(totals) != 1 || len(b.stones) != 1 || b.stones[0].Material == otherMaterial || b.stones[0].amountsFrom == nil
	if hasNoSoleOwner {
		return
	}
	s := b.stones[0]
	mayHaveOthers := b.anyClaim(func(k claim) bool {
		return k.rank < inAside && (k.Suspect != nil || k.Unnamed != nil || k.Accents != nil && s.Material != diamond)
	})
	switch {
	case mayHaveOthers, s.Micrograms == totals[0]:
	case s.Micrograms == 0:
		s.Micrograms = totals[0]
	default:
		b.dropAmounts(s)
	}
}

// readTextWeights takes the weights of a finished piece and of its metal from its texts, if no column gives either.
func (b *bill) readTextWeights() {
	isWeighed := func(m *metalLine) bool { return m.Micrograms != 0 }
	needsNoTextWeight := b.form != finished || b.gross+b.fine+b.anyMetal > 0 || slices.ContainsFunc(b.metals, isWeighed) || len(b.metals) == 0
	if needsNoTextWeight {
		return
	}
	gross := b.statedWeights(func(w parse.Weighing) []uint64 { return w.Piece })
	metal := b.statedWeights(func(w parse.Weighing) []uint64 { return w.Metal })
	known, _ := b.weighed()
	weighsOnlyMetal := len(metal) == 1 && len(b.metals) == 1 && !b.metals[0].Plating && metal[0] <= textGrossMax
	if weighsOnlyMetal {
		b.metals[0].Micrograms = metal[0]
		known += metal[0]
	}
	isImplausible := func() bool {
		return len(gross) != 1 || len(metal) > 1 || gross[0] > textGrossMax || known > gross[0] || known == gross[0] && metal == nil
	}
	switch {
	case gross == nil && len(metal) < 2:
	case isImplausible():
		b.mark(UnclearAmount, "the weight of the piece")
	default:
		b.gross, b.grossIsFromText = gross[0], true
		b.assume(KeyWeighs, grossFromText, "no column gives it", nil)
	}
}

// hasOnlyTextWeights reports whether every weight and count of the row comes from a name or description.
func (b *bill) hasOnlyTextWeights() bool {
	return !IsTyped(b.answer) && !slices.ContainsFunc(b.columns, func(c *column) bool {
		text := b.text(c)
		return text != "" && c.plays("gross-weight", "metal-weight", "fine-weight", "weight", "carat", "pieces") ||
			c.plays("materials", "stones") && slices.ContainsFunc(c.stonesIn(text), hasAmount) ||
			c.plays("materials", "metal") && slices.ContainsFunc(c.metalsIn(text), func(a parse.Alloy) bool { return a.Micrograms != 0 })
	})
}

// dropWeights leaves out all weights and counts.
func (b *bill) dropWeights() {
	b.gross = 0
	for _, m := range b.metals {
		m.Micrograms = 0
	}
	for _, s := range b.stones {
		s.Micrograms, s.Count = 0, 0
	}
	b.assumptions = slices.DeleteFunc(b.assumptions, func(a Assumption) bool { return a.Value == grossFromText })
}
