package summary

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Size is a range of micrograms, both ends included.
type Size struct {
	Low  uint64 `json:"low"`
	High uint64 `json:"high"`
}

// LargestStone returns the size of the largest stone of one of the part's origins.
func (p Part) LargestStone(o Origin) Size { return LargestStone(p.recorded(), o.Micrograms) }

// LargestStone returns the size of the largest stone in a component of goods; zero if they are no stones.
// Of n stones the largest weighs at least the average, and at most the total.
func LargestStone(m rules.Matter, micrograms uint64) Size {
	switch {
	case !isStone(m.Material):
		return Size{}
	case m.Mass == 0:
		return Size{1, ledger.MassMicrogramsMax}
	case m.Form == custodyv1.Form_FORM_SINGLE:
		return Size{m.Mass, m.Mass}
	case m.EqualPieces && m.Count > 0:
		return Size{m.Mass / uint64(m.Count), m.Mass / uint64(m.Count)}
	}
	high := m.Mass
	if len(m.Origin) > 1 { // what the scales show more or less may be anywhere
		high = min(m.Mass, micrograms+max(m.Mass, m.Book())-m.Book())
	}
	if m.Count == 0 || m.CountBasis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED {
		return Size{1, high}
	}
	low := uint64(1)
	if len(m.Origin) <= 1 {
		low = (m.Mass + uint64(m.Count) - 1) / uint64(m.Count)
	} else if others := uint32(len(m.Origin) - 1); m.Count > others {
		least := micrograms - min(micrograms, m.Book()-min(m.Book(), m.Mass))
		low = max(1, least/uint64(m.Count-others))
	}
	return Size{low, max(low, high)}
}

// coarse hides the total weight of a parcel. It still says whether that is below half a carat, or below one.
func (s Size) coarse() Size {
	for _, bound := range []uint64{100_000 - 1, 200_000 - 1, ledger.MassMicrogramsMax} {
		if s.Low < s.High && s.High <= bound {
			return Size{s.Low, bound}
		}
	}
	return s
}

func isStone(m custodyv1.Material) bool {
	return m == custodyv1.Material_MATERIAL_DIAMOND || m == custodyv1.Material_MATERIAL_GEM || m == custodyv1.Material_MATERIAL_PEARL
}
