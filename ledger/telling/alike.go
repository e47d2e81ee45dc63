package telling

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func sameMaterial(a, b summary.Part) bool {
	a.Matter.Count = 1
	b.Matter.Count = 1
	return Noun(a.Matter) == Noun(b.Matter)
}

// stoneCount is Pieces for several parts together. It returns "" if one of them is not counted.
func stoneCount(parts ...summary.Part) string {
	var all rules.Matter
	for _, p := range parts {
		if Pieces(p.Matter) == "" {
			return ""
		}
		all.Count += max(p.Matter.Count, 1)
		if p.Matter.CountBasis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED {
			all.CountBasis = p.Matter.CountBasis
		}
	}
	return Pieces(all)
}

// otherStones names the stones after the first, by number if they are of its kind: 20 more diamonds.
func otherStones(first summary.Part, rest []summary.Part) string {
	m, count, vague := first.Matter, stoneCount(rest...), "other stones"
	m.Count = 2
	if count == "1" {
		m.Count = 1
		vague = "another stone"
	}
	differs := func(p summary.Part) bool { return !sameMaterial(first, p) || p.Matter.Nature != m.Nature }
	if count == "" || slices.ContainsFunc(rest, differs) {
		return vague
	}
	return joinWords(count, "more", QualifiedNoun(m))
}

// partLabel calls a part by its noun or, if one of the others has the same material, by count and weight too.
func partLabel(part summary.Part, others []summary.Part) string {
	switch {
	case !slices.ContainsFunc(others, func(p summary.Part) bool { return sameMaterial(part, p) }):
		return QualifiedNoun(part.Matter)
	case IsStone(part.Matter.Material) && stoneCount(part) == "1":
		return "1 " + PartNameOf(part)
	}
	return PartNameOf(part)
}
