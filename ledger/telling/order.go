package telling

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// StonesOf lists the stones and pearls of an item, the largest first.
func StonesOf(s *summary.Summary) []summary.Part { return stones(s.Parts, summaryMatter) }

// MetalsOf lists the metal parts of an item, the heaviest first, and last what may be gold plating.
func MetalsOf(s *summary.Summary) []summary.Part { return metals(s.Parts, summaryMatter) }

// Stones is StonesOf for a reader with the entries.
func Stones(item *provenance.Item) []provenance.Part { return stones(item.Parts(), recordedMatter) }

// Metals is MetalsOf for a reader with the entries.
func Metals(item *provenance.Item) []provenance.Part { return metals(item.Parts(), recordedMatter) }

func summaryMatter(p summary.Part) rules.Matter     { return p.Matter }
func recordedMatter(p provenance.Part) rules.Matter { return p.Matter }

func stones[P any](all []P, matter func(P) rules.Matter) []P {
	parts := slices.DeleteFunc(slices.Clone(all), func(p P) bool { return !IsStone(matter(p).Material) })
	each := func(p P) uint64 { return matter(p).Mass / uint64(max(matter(p).Count, 1)) }
	slices.SortStableFunc(parts, func(a, b P) int { return cmp.Compare(each(b), each(a)) })
	return parts
}

func metals[P any](all []P, matter func(P) rules.Matter) []P {
	isOther := func(p P) bool { return matter(p).Material != custodyv1.Material_MATERIAL_METAL }
	parts := slices.DeleteFunc(slices.Clone(all), isOther)
	rank := func(p P) uint64 {
		if isBareGold(matter(p)) {
			return 0
		}
		return matter(p).Mass + 1
	}
	slices.SortStableFunc(parts, func(a, b P) int { return cmp.Compare(rank(b), rank(a)) })
	return parts
}
