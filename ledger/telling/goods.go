package telling

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Weight writes a mass in the unit of its trade: carats for stones and pearls, else grams.
func Weight(micrograms uint64, m custodyv1.Material) string {
	if micrograms == 0 || micrograms > ledger.MassMicrogramsMax {
		return strconv.FormatUint(micrograms/1_000_000, 10) + " g"
	}
	return vocabulary.Format(micrograms, Unit(m))
}

// WeightUnknown stands wherever goods have no recorded mass.
const WeightUnknown = "weight unknown"

// GoodsWeight is Weight for the mass of goods or of a component, which is unknown if it is 0.
func GoodsWeight(micrograms uint64, m custodyv1.Material) string {
	if micrograms == 0 {
		return WeightUnknown
	}
	return Weight(micrograms, m)
}

// SumWeight is Weight for a sum that leaves out goods of unknown mass, if there are any.
func SumWeight(micrograms uint64, unweighed bool, m custodyv1.Material) string {
	switch {
	case !unweighed:
		return Weight(micrograms, m)
	case micrograms == 0:
		return WeightUnknown
	}
	return "more than " + Weight(micrograms, m)
}

// unlistedName stands for whatever an incomplete bill leaves out.
const unlistedName = "parts not listed"

// isUnlisted recognizes the matter of a provenance.Part that is Unlisted.
func isUnlisted(m rules.Matter) bool { return m.Material == 0 && m.Form == 0 }

func unknownNature(m rules.Matter) string {
	if m.NatureUnknown() {
		return "of unknown nature"
	}
	return ""
}

// Unit is what the trade weighs a material in.
func Unit(m custodyv1.Material) custodyv1.Unit {
	if IsStone(m) {
		return custodyv1.Unit_UNIT_CARAT
	}
	return custodyv1.Unit_UNIT_GRAM
}

// IsStone is true of diamonds, gems and pearls.
func IsStone(m custodyv1.Material) bool {
	return m == custodyv1.Material_MATERIAL_DIAMOND || m == custodyv1.Material_MATERIAL_GEM || m == custodyv1.Material_MATERIAL_PEARL
}

// Goods says what goods are, without their mass: parcel of 12 polished natural diamonds.
func Goods(m rules.Matter) string {
	switch {
	case isUnlisted(m):
		return unlistedName
	case m.Form != custodyv1.Form_FORM_PIECE:
		return joinWords(formName(m), Declared(m.Stage), Declared(m.Nature), materialNoun(m), unknownNature(m))
	case m.Count > 1:
		return fmt.Sprintf("%d equal pieces", m.Count)
	}
	return "piece"
}

// Material says what goods consist of, whatever their form: natural polished diamond, polished imitation ruby.
// Of an alloy it names the metals given.
func Material(m rules.Matter, metals ...custodyv1.Metal) string {
	if isUnlisted(m) {
		return unlistedName
	}
	var names []string
	for _, metal := range metals {
		names = append(names, Declared(metal))
	}
	name := cmp.Or(joinWords(names...), Declared(m.Metal), speciesName(m), vocabulary.Word(m.Material))
	if q := natureQualifier(m); q != "" {
		return joinWords(Declared(m.Stage), q, name)
	}
	return joinWords(Declared(m.Nature), Declared(m.Stage), name, unknownNature(m))
}

// Substance names a metal, or else a material.
func Substance(m custodyv1.Material, metal custodyv1.Metal) string {
	return cmp.Or(Declared(metal), Declared(m), unlistedName)
}

// Pieces writes how many things the goods are: 12, about 300, or "" if nobody counted.
func Pieces(m rules.Matter) string {
	switch {
	case m.Count > 0 && m.CountBasis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED:
		return fmt.Sprintf("about %d", m.Count)
	case m.Count > 0 || m.Form == custodyv1.Form_FORM_SINGLE:
		return fmt.Sprint(max(m.Count, 1))
	}
	return ""
}

func formName(m rules.Matter) string {
	switch {
	case m.Form == custodyv1.Form_FORM_COUNTED_PARCEL:
		return "parcel of " + Pieces(m)
	case m.Form == custodyv1.Form_FORM_BULK:
		return "bulk"
	case m.Form == custodyv1.Form_FORM_PART && m.Count > 1:
		return fmt.Sprintf("%d parts,", m.Count)
	case m.Form == custodyv1.Form_FORM_PART:
		return "part,"
	}
	return ""
}

func materialNoun(m rules.Matter) string {
	plural := ""
	if m.Form == custodyv1.Form_FORM_COUNTED_PARCEL {
		plural = "s"
	}
	switch m.Material {
	case custodyv1.Material_MATERIAL_DIAMOND:
		return "diamond" + plural
	case custodyv1.Material_MATERIAL_GEM:
		return speciesName(m)
	case custodyv1.Material_MATERIAL_METAL:
		return alloyComposition(m)
	case custodyv1.Material_MATERIAL_PEARL:
		return joinWords(m.Species, "pearl"+plural)
	}
	return vocabulary.Word(m.Material)
}

// alloyComposition names the metals of an alloy, in thousandths where there is more than one.
func alloyComposition(m rules.Matter) string {
	if m.Metal != 0 {
		return AlloyName(m)
	}
	if len(m.Composition) == 1 {
		return vocabulary.Word(m.Composition[0].Metal)
	}
	var words []string
	for _, c := range m.Composition {
		words = append(words, fmt.Sprintf("%s %d", vocabulary.Word(c.Metal), thousandths(c.Micrograms, m.Mass)))
	}
	return cmp.Or(strings.Join(words, "/"), "metal")
}

// thousandths rounds to the nearest; a thousand times the largest mass fits 64 bits.
func thousandths(part, whole uint64) uint64 { return (part*1000 + whole/2) / max(whole, 1) }

// Grade gives "premium" or "standard" for a laboratory-grown diamond that has such a grade, and else "".
func Grade(d *custodyv1.Description) string { return Declared(d.GetGrade()) }

// Millimetres writes micrometres with at least two decimals.
func Millimetres(um uint32) string {
	return strings.TrimSuffix(fmt.Sprintf("%d.%03d", um/1000, um%1000), "0")
}

// Size writes the sides of a stone that were measured, with a sign between them; "" if none was.
func Size(d *custodyv1.Description, by string, side func(um uint32) string) string {
	var sides []string
	for _, um := range []uint32{d.GetLengthUm(), d.GetWidthUm(), d.GetHeightUm()} {
		if um > 0 {
			sides = append(sides, side(um))
		}
	}
	if sides == nil {
		return ""
	}
	return strings.Join(sides, by) + " mm"
}

// Described is what a registration, an output and a line of a bill have alike.
type Described interface {
	GetMaterial() custodyv1.Material
	GetForm() custodyv1.Form
	GetNature() custodyv1.Nature
	GetStage() custodyv1.Stage
	GetMass() *custodyv1.Mass
	GetCount() uint32
	GetCountBasis() custodyv1.CountBasis
	GetComposition() []*custodyv1.Constituent
	GetDescription() *custodyv1.Description
}

// MatterOf gives what such goods consist of, without their origin.
func MatterOf(g Described) (m rules.Matter) {
	m.Material, m.Form, m.Nature, m.Stage = g.GetMaterial(), g.GetForm(), g.GetNature(), g.GetStage()
	m.Species, m.Mass = g.GetDescription().GetSpecies(), g.GetMass().GetMicrograms()
	m.Count, m.CountBasis = g.GetCount(), g.GetCountBasis()
	for _, c := range g.GetComposition() {
		m.Composition = append(m.Composition, rules.Constituent{Metal: c.Metal, Micrograms: c.Micrograms})
	}
	if line, ok := g.(*custodyv1.BillLine); ok {
		m.Metal = line.Metal
		m.Fineness = line.FinenessPermyriad
	}
	return m
}
