package telling

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// StonesOf lists the stones and pearls of an item, the largest first.
func StonesOf(s *summary.Summary) []summary.Part { return stonesInOrder(s.Parts, summaryMatter) }

// MetalsOf lists the metal parts of an item, the heaviest first, and last what may be gold plating.
func MetalsOf(s *summary.Summary) []summary.Part { return metalsInOrder(s.Parts, summaryMatter) }

func summaryMatter(p summary.Part) rules.Matter { return p.Matter }

func stonesInOrder[P any](all []P, matter func(P) rules.Matter) []P {
	return partsByRank(all, matter, func(m rules.Matter) (uint64, bool) { return m.Mass / uint64(max(m.Count, 1)), IsStone(m.Material) })
}

func metalsInOrder[P any](all []P, matter func(P) rules.Matter) []P {
	return partsByRank(all, matter, func(m rules.Matter) (uint64, bool) {
		isMetal := m.Material == custodyv1.Material_MATERIAL_METAL
		if isBareGold(m) {
			return 0, isMetal
		}
		return m.Mass + 1, isMetal
	})
}

// partsByRank returns the parts that have a rank, the highest first. Parts are large, so it sorts their indexes.
func partsByRank[P any](all []P, matter func(P) rules.Matter, rank func(rules.Matter) (uint64, bool)) []P {
	type place struct {
		index int
		rank  uint64
	}
	places := make([]place, 0, 8)
	for i := range all {
		if r, ok := rank(matter(all[i])); ok {
			places = append(places, place{i, r})
		}
	}
	slices.SortStableFunc(places, func(a, b place) int { return cmp.Compare(b.rank, a.rank) })
	parts := slices.Grow(all[:0:0], len(places))
	for _, p := range places {
		parts = append(parts, all[p.index])
	}
	return parts
}
