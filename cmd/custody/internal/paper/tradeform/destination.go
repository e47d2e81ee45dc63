package tradeform

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// halfCarat is the weight in micrograms from which a loose diamond needs a statement.
const halfCarat = 100_000

var withoutSeparators = strings.NewReplacer(".", "", " ", "")

// KindsFor returns the statements that goods need to enter "US", "EU" or "UK", in the order of Kinds. Any other
// destination, such as "customer", needs none. hsCode is the declarant's tariff code, or "" for the recorded one.
// A stone of unknown weight or nature gets every statement that it may need, and a code that contradicts it removes none.
func KindsFor(destination string, s *summary.Summary, hsCode string) (kinds []Kind) {
	code := withoutSeparators.Replace(cmp.Or(hsCode, s.HSCode))
	for _, kind := range Kinds {
		if kind.Destination() == destination && slices.ContainsFunc(s.Parts, func(p summary.Part) bool { return kind.needed(p, code) }) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// Destination returns "US", "EU" or "UK", or "" for a form that is not for customs.
func (k Kind) Destination() string {
	switch k {
	case USLoose, USJewelry, USGrandfathered:
		return "US"
	case EUOrigin:
		return "EU"
	case UKOrigin, UKGrown:
		return "UK"
	}
	return ""
}

// Lists reports whether the form has a line for a part of this matter.
func (k Kind) Lists(m rules.Matter) bool {
	if k == UKGrown {
		return m.Material == custodyv1.Material_MATERIAL_DIAMOND && (m.Nature == custodyv1.Nature_NATURE_LAB_GROWN || m.NatureUnknown())
	}
	return k == Transfer || naturalDiamond(m)
}

func (k Kind) needed(p summary.Part, hsCode string) bool {
	if p.ContradictsTariff(hsCode) {
		hsCode = ""
	}
	switch {
	case !k.Lists(p.Matter):
		return false
	case p.Screening.Set:
		return k == USJewelry
	case industrial(p, hsCode):
		return false
	case strings.HasPrefix(hsCode, "710210") && k.Destination() == "US": // unsorted
		return k == USJewelry
	}
	return slices.ContainsFunc(originsOf(p), func(o summary.Origin) bool {
		large := p.LargestStone(o).High >= halfCarat
		switch k {
		case USLoose:
			return large && !grandfathered(o)
		case USGrandfathered:
			return large && grandfathered(o)
		case EUOrigin:
			return large && p.Matter.Stage != custodyv1.Stage_STAGE_ROUGH
		case UKOrigin, UKGrown: // the record does not tell unworked rough from sawn, which the ban covers
			return large
		}
		return false
	})
}

func industrial(p summary.Part, hsCode string) bool {
	return strings.HasPrefix(hsCode, "71022") && !p.ContradictsTariff(hsCode)
}

// originsOf returns an unknown origin for a part that has none.
func originsOf(p summary.Part) []summary.Origin {
	if len(p.Origins) == 0 {
		return []summary.Origin{{Source: rules.Source{Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}}}
	}
	return p.Origins
}
