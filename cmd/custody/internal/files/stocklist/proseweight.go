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
func (b proseReader) placeTotalCarats() {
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
