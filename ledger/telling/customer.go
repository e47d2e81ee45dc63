package telling

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Karats gives the karats of gold by its fineness in thousandths.
var Karats = map[uint64]int{
	333: 8, 375: 9, 416: 10, 417: 10, 500: 12, 583: 14, 585: 14, 625: 15, 666: 16, 750: 18, 792: 19, 833: 20, 875: 21,
	916: 22, 917: 22, 958: 23, 999: 24, 1000: 24,
}

// Name is NameOf for a reader with the entries.
func Name(item *provenance.Item, own string) string { return NameOf(goodsOf(item), own) }

// PartName is PartNameOf for a reader with the entries.
func PartName(part provenance.Part) string { return PartNameOf(partOf(part)) }

// goodsOf returns as much of a summary as names need, without reading any history.
func goodsOf(item *provenance.Item) *summary.Summary {
	s := &summary.Summary{Matter: item.Matter}
	for _, part := range item.Parts() {
		s.Parts = append(s.Parts, partOf(part))
	}
	return s
}

func partOf(p provenance.Part) summary.Part {
	return summary.Part{Matter: p.Matter, Unlisted: p.Unlisted, Description: p.Description()}
}

// NameOf calls an item what a customer would: "ring, 18K gold, oval diamond 0.72 ct F VS2".
// The ledger has no word such as ring; own is the shop's word for a piece, or "".
func NameOf(s *summary.Summary, own string) string {
	var mainAlloy string
	if metals := MetalsOf(s); len(metals) > 0 {
		mainAlloy = AlloyName(metals[0].Matter)
	}
	return nameWithMetals(s, own, mainAlloy)
}

// nameWithMetals is NameOf with the given words for the metals of a piece.
func nameWithMetals(s *summary.Summary, own, metals string) string {
	if s.Matter.Form != custodyv1.Form_FORM_PIECE {
		return PartNameOf(s.Parts[0])
	}
	words := []string{cmp.Or(own, "piece of jewelry")}
	if own == "" && s.Matter.Count > 1 {
		words[0] = Goods(s.Matter)
	} else if s.Matter.Count > 1 { // the figures that follow are of the whole lot
		words = append(words, Goods(s.Matter))
	}
	if metals != "" {
		words = append(words, metals)
	}
	stones := StonesOf(s)
	if len(stones) > 0 {
		words = append(words, PartNameOf(stones[0]))
	}
	if len(stones) > 1 {
		words = append(words, "and "+otherStones(stones[0], stones[1:]))
	}
	return strings.Join(words, ", ")
}

// PartNameOf is NameOf for one part. As in the trade, a stone is natural unless the name says otherwise.
func PartNameOf(part summary.Part) string { return Tag{Scale: true}.PartName(part) }

// TagWeight is Weight with at least two decimals, as on a price tag. A converted weight is cut to three
// decimals in carats, which must not be overstated, and rounded to three in grams. A mass of 0 is unknown.
// What was weighed in pennyweights or troy ounces has both units: 2.7 dwt (4.20 g).
func TagWeight(micrograms uint64, m custodyv1.Material) string {
	switch {
	case micrograms == 0:
		return WeightUnknown
	case micrograms < 1000:
	case IsStone(m):
		micrograms -= micrograms % 200
	case TroyWeight(micrograms) != "":
		centigrams := (micrograms + 5000) / 10_000
		return fmt.Sprintf("%s (%d.%02d g)", TroyWeight(micrograms), centigrams/100, centigrams%100)
	default:
		micrograms = (micrograms + 500) / 1000 * 1000
	}
	number, unit, _ := strings.Cut(Weight(micrograms, m), " ")
	whole, decimals, _ := strings.Cut(number, ".")
	return whole + "." + decimals + "00"[min(len(decimals), 2):] + " " + unit
}

// TroyWeight writes a mass in pennyweights or troy ounces if it evidently was weighed in them: it is a whole number
// of hundredths of a pennyweight, and not of tenths of a milligram. Otherwise, and above 100 kg, it returns "".
// A mass of 30 troy ounces or more is taken for that of a bar, which weight lists give to a thousandth of an ounce.
func TroyWeight(micrograms uint64) string {
	const (
		hundredth = 155_517_384 // of a pennyweight, in ten-thousandths of a microgram
		slack     = 20_000      // 2 µg, since each term of a sum was rounded
		ounce     = 2000        // in hundredths of a pennyweight
		barMin    = 30 * ounce
	)
	if micrograms > 100e9 {
		return ""
	}
	scaled := micrograms * 10_000
	n := (scaled + hundredth/2) / hundredth
	if n == 0 || max(scaled, n*hundredth)-min(scaled, n*hundredth) > slack {
		return ""
	}
	// A bar that was weighed in grams has no more than two decimals.
	if n >= barMin && n%2 == 0 && micrograms%10_000 != 0 {
		return strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%03d", n/ounce, n%ounce/2), "0"), ".") + " ozt"
	}
	if micrograms%100 == 0 {
		return ""
	}
	unit := " dwt"
	if n%ounce == 0 || n >= 5*ounce && n%20 == 0 {
		n, unit = n/20, " ozt"
	}
	return strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%02d", n/100, n%100), "0"), ".") + unit
}

// Noun is the one word for goods: diamond, diamonds, sapphire, gold.
func Noun(m rules.Matter) string {
	switch {
	case isUnlisted(m):
		return unlistedName
	case m.Material == custodyv1.Material_MATERIAL_METAL:
		return metalName(mainMetal(m).Metal)
	case m.Material == custodyv1.Material_MATERIAL_GEM && m.Species == otherSpecies && m.Count > 1:
		return otherGem + "s"
	case m.Material == custodyv1.Material_MATERIAL_GEM && m.Species == otherSpecies:
		return otherGem
	case m.Material == custodyv1.Material_MATERIAL_GEM && m.Count > 1:
		return m.Species + " stones"
	case m.Material == custodyv1.Material_MATERIAL_GEM:
		return m.Species
	case IsStone(m.Material) && m.Count > 1:
		return joinWords(m.Species, vocabulary.Word(m.Material)+"s")
	}
	return joinWords(m.Species, vocabulary.Word(m.Material))
}

// AlloyName names a metal as a hallmark does: 18K gold, platinum 950.
func AlloyName(m rules.Matter) string {
	main, fineness := mainMetal(m), finenessOf(m)
	switch {
	case m.Metal > custodyv1.Metal_METAL_RUTHENIUM: // base metal has no fineness
	case m.Metal != 0 && m.Fineness == 0:
		return vocabulary.Word(m.Metal) + " of unknown fineness"
	case main.Metal == custodyv1.Metal_METAL_GOLD && Karats[fineness] > 0:
		return fmt.Sprintf("%dK gold", Karats[fineness])
	case fineness < 1000:
		return fmt.Sprintf("%s %d", metalName(main.Metal), fineness)
	}
	return metalName(main.Metal)
}

// finenessOf returns the thousandths of the main metal in an alloy, or 0 if they are unknown.
func finenessOf(m rules.Matter) uint64 {
	if m.Metal != 0 {
		return thousandths(uint64(m.Fineness), 10_000)
	}
	return thousandths(mainMetal(m).Micrograms, m.Mass)
}

// The ledger has no species for moissanite, cubic zirconia and some others, so a reader learns only their nature.
const otherSpecies, otherGem = "other", "stone"

// speciesName returns the word for the species of goods, or "".
func speciesName(m rules.Matter) string {
	if m.Material == custodyv1.Material_MATERIAL_GEM && m.Species == otherSpecies {
		return otherGem
	}
	return m.Species
}

// Karat returns "14K" for gold of a fineness in parts of 10,000, or "" if the trade has no karat for it.
func Karat(fineness uint64) string {
	if karats := Karats[fineness/10]; karats > 0 && fineness%10 == 0 {
		return fmt.Sprintf("%dK", karats)
	}
	return ""
}

func metalName(metal custodyv1.Metal) string {
	if metal == custodyv1.Metal_METAL_OTHER {
		return "base metal"
	}
	return vocabulary.Word(metal)
}

// Layer is the shop's word for gold of which MayBePlatingOf is true. It is "" if the shop has none.
type Layer string

// The shop's words for a layer.
const (
	Plated Layer = "gold " + wordPlated
	Filled Layer = "gold filled"
)

// PossiblyPlating is what the record alone says of such gold.
const PossiblyPlating = "gold " + wordPossiblyPlating

// Noun names the gold as a material.
func (l Layer) Noun() string {
	return cmp.Or(map[Layer]string{Plated: "gold " + wordPlating, Filled: "gold-filled layer"}[l], PossiblyPlating)
}

// MayBePlatingOf reports whether a part is gold without weight and fineness in a piece that also has another metal.
// The ledger records plating that way, and cannot tell it from solid gold that nobody weighed or assayed.
func MayBePlatingOf(s *summary.Summary, part summary.Part) bool {
	isOther := func(p summary.Part) bool { return mainMetal(p.Matter).Metal != custodyv1.Metal_METAL_GOLD }
	return isBareGold(part.Matter) && slices.ContainsFunc(MetalsOf(s), isOther)
}

func isBareGold(m rules.Matter) bool {
	return m.Metal == custodyv1.Metal_METAL_GOLD && m.Fineness == 0 && m.Mass == 0
}

// mainMetal is gold if an alloy has a third of it, as 8 k has, and else what it has most of.
func mainMetal(m rules.Matter) (main rules.Constituent) {
	main.Metal = m.Metal
	for _, c := range m.Composition {
		if c.Metal == custodyv1.Metal_METAL_GOLD && thousandths(c.Micrograms, m.Mass) >= 333 {
			return c
		}
		if c.Micrograms > main.Micrograms {
			main = c
		}
	}
	return main
}

// PartNumbers is Numbers for one part.
func PartNumbers(part provenance.Part) []string { return NumbersOf(part.Numbers()) }

// NumbersOf returns each Number once.
func NumbersOf(ids []rules.OutsideID) (numbers []string) {
	for _, id := range ids {
		numbers = addOnce(numbers, Number(id))
	}
	return numbers
}

// Number returns a number with its issuer: GIA 2300000017.
func Number(id rules.OutsideID) string {
	if id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT {
		id.Issuer = cmp.Or(id.Issuer, "report")
	}
	return joinWords(id.Issuer, id.Number)
}
