// Package terms has what every step of the reader knows of the trade: short names for the ledger's values, and tests of
// one text or material. Nothing here depends on a list or an answer.
package terms

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Short names for the ledger's values.
const (
	Diamond       = custodyv1.Material_MATERIAL_DIAMOND
	Gem           = custodyv1.Material_MATERIAL_GEM
	Pearl         = custodyv1.Material_MATERIAL_PEARL
	Metal         = custodyv1.Material_MATERIAL_METAL
	OtherMaterial = custodyv1.Material_MATERIAL_OTHER

	Gold   = custodyv1.Metal_METAL_GOLD
	Silver = custodyv1.Metal_METAL_SILVER

	Natural  = custodyv1.Nature_NATURE_NATURAL
	LabGrown = custodyv1.Nature_NATURE_LAB_GROWN

	Rough    = custodyv1.Stage_STAGE_ROUGH
	Polished = custodyv1.Stage_STAGE_POLISHED

	Single    = custodyv1.Form_FORM_SINGLE
	Parcel    = custodyv1.Form_FORM_COUNTED_PARCEL
	Bulk      = custodyv1.Form_FORM_BULK
	Component = custodyv1.Form_FORM_PART
	Finished  = custodyv1.Form_FORM_PIECE

	Calculated = custodyv1.MassBasis_MASS_BASIS_CALCULATED
)

// EitherCountry returns the origin that holds whichever of two cells is right, such as "Kenya or Zambia".
func EitherCountry(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// IsOtherStone reports whether a kind is certainly no diamond. Emerald is a shape too.
func IsOtherStone(kind parse.Kind) bool {
	return kind.Material == custodyv1.Material_MATERIAL_PEARL || kind.Species != "" && kind.Species != "emerald"
}

const OtherGem = "other gem"

// IsVague reports whether stones are gems of no named kind.
func IsVague(p parse.Part) bool {
	return p.Material == Gem && p.Name == "" && (p.Species == "" || p.Species == "other")
}

func IsCenter(group string) bool { return strings.HasPrefix(group, "center") }

// Rounding is how far the parts of a piece may differ from it because lists round their weights.
func Rounding(gross uint64) uint64 { return max(50_000, gross/200) }

func AlloyName(a parse.Alloy) string {
	switch name := words.Of(a.Metal); {
	case a.Plating:
		return name + " plating"
	case a.Metal == custodyv1.Metal_METAL_OTHER:
		return "base metal"
	case a.Fineness != 0:
		return name + " " + typedgoods.FinenessText(a.Fineness)
	default:
		return name
	}
}

func PartName(p parse.Part) string {
	name := cmp.Or(p.Name, p.Species, words.Of(p.Material))
	if p.Material == Pearl && p.Species != "" {
		name += " pearl"
	}
	if p.Name == "" && p.Nature > Natural {
		name = words.InFull(p.Nature) + " " + name
	}
	return name
}

func Grams(micrograms uint64) string { return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_GRAM) }

// IsCheap reports whether an alloy is a plating or a base metal.
func IsCheap(a parse.Alloy) bool { return a.Plating || !typedgoods.IsPrecious(a.Metal) }

// IsBare reports whether a precious metal is named without its fineness.
func IsBare(a parse.Alloy) bool { return !IsCheap(a) && a.Fineness == 0 }

func HasAmount(p parse.Part) bool { return p.Micrograms != 0 || p.Count != 0 }

// The carats of one stone, for each cubed millimeter. The heaviest is a cube of cubic zirconia with the longest side,
// and the lightest a flat amber with the shortest.
const (
	heaviestStone = 0.03
	lightestStone = 0.0007
)

// SizeAllows reports whether stones of a size in micrometers can weigh so much, and so little.
func SizeAllows(size [3]uint32, micrograms uint64, count uint32) (soMuch, soLittle bool) {
	if size[0] == 0 || micrograms == 0 {
		return true, true
	}
	cube := func(micrometres uint32) float64 { return math.Pow(float64(micrometres)/1000, 3) }
	carats := float64(micrograms) / parse.MicrogramsPerCarat / float64(max(count, 1))
	shortest := min(size[0], cmp.Or(size[1], size[0]), cmp.Or(size[2], size[0]))
	return carats <= heaviestStone*cube(slices.Max(size[:])), carats >= lightestStone*cube(shortest)
}
