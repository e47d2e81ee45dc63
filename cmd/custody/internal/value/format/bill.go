package format

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// GoodsFacts are what a stock list can say of jewelry and metal, beside Facts.
var GoodsFacts = []Fact{
	{"form", false, func(g *registration) string { return words.Of(g.Form) }},
	{"gross weight (g)", true, func(g *registration) string {
		if !IsJewelryOrMetal(g) {
			return ""
		}
		return vocabulary.Decimal(g.Mass.GetMicrograms(), custodyv1.Unit_UNIT_GRAM)
	}},
	{"bill", false, func(g *registration) string { return forSpreadsheets.bill(g, telling.WeightUnknown) }},
	{"serial", false, func(g *registration) string {
		id := firstID(g, custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL)
		return words.Join(":", id.GetIssuer(), id.GetNumber())
	}},
}

// IsJewelryOrMetal reports whether goods are weighed in grams and described by their materials.
func IsJewelryOrMetal(g *custodyv1.ItemRegister) bool {
	return g.Form == custodyv1.Form_FORM_PIECE || g.Material == custodyv1.Material_MATERIAL_METAL
}

func billOf(g *registration) []*custodyv1.BillLine {
	if g.Material == custodyv1.Material_MATERIAL_METAL {
		return []*custodyv1.BillLine{{Material: g.Material, Mass: g.Mass, Composition: g.Composition, Origin: g.Origin}}
	}
	return g.Bill
}

// Bill lists the materials of jewelry or metal so that an import reads them again. It returns "" for other goods.
func Bill(g *custodyv1.ItemRegister) string { return exact.bill(g, telling.WeightUnknown) }

// ShortBill is Bill for a person: it rounds grams, gives karats, and does not say which origins are unknown.
// A part without a weight is marked with unweighed, which may be empty.
func ShortBill(g *custodyv1.ItemRegister, unweighed string) string {
	return forPeople.bill(g, unweighed)
}

func (s style) bill(g *custodyv1.ItemRegister, unweighed string) string {
	var parts []string
	for _, line := range billOf(g) {
		parts = append(parts, s.billLine(line, unweighed))
	}
	if g.BillIncomplete {
		parts = append(parts, parse.MoreParts)
	}
	return strings.Join(parts, "; ")
}

// Materials returns the names of the metals and stones in jewelry or metal, sorted and each once.
func Materials(g *custodyv1.ItemRegister) (names []string) {
	for _, line := range billOf(g) {
		name, _ := materialName(line)
		names = append(names, name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// materialName returns a line's metal or stone, and the fineness of metal in parts of 10,000.
func materialName(l *custodyv1.BillLine) (name string, fineness uint64) {
	species := l.Description.GetSpecies()
	switch {
	case l.Material == custodyv1.Material_MATERIAL_OTHER:
		return "other material", 0
	case l.Material == custodyv1.Material_MATERIAL_PEARL:
		return words.Join(" ", species, "pearl"), 0
	case species == "other":
		return otherGem, 0
	case l.Material != custodyv1.Material_MATERIAL_METAL:
		return cmp.Or(species, words.Of(l.Material)), 0
	}
	metal, fineness := l.Metal, uint64(l.FinenessPermyriad)
	var most uint64
	for _, c := range l.Composition {
		if precious := c.Metal <= custodyv1.Metal_METAL_RUTHENIUM; most == 0 || precious && c.Micrograms > most {
			metal, most = c.Metal, c.Micrograms
			if high, low := bits.Mul64(most, 20_000); precious && high < l.Mass.GetMicrograms() {
				fineness, _ = bits.Div64(high, low, l.Mass.Micrograms)
				fineness = (fineness + 1) / 2
			}
		}
	}
	if metal == custodyv1.Metal_METAL_OTHER {
		return "base metal", 0
	}
	return words.Of(metal), fineness
}

func (s style) billLine(l *custodyv1.BillLine, unweighed string) string {
	name, fineness := materialName(l)
	weight, count := "", ""
	if l.Mass.GetMicrograms() != 0 {
		weight = s.mass(l.Material, l.Mass.Micrograms)
	}
	if s == forPeople && name == otherGem {
		name = telling.Noun(telling.MatterOf(l))
	}
	if karat := telling.Karat(fineness); s == forPeople && name == "gold" && karat != "" {
		name = karat + " gold"
	} else if fineness != 0 {
		name += " " + strings.TrimSuffix(fmt.Sprintf("%d.%d", fineness/10, fineness%10), ".0")
	}
	isStone := telling.IsStone(l.Material)
	if isStone && (l.Count > 0 || l.Form == custodyv1.Form_FORM_SINGLE) {
		count = strconv.Itoa(int(max(l.Count, 1)))
	}
	switch isTotal := weight != "" && telling.IsUncounted(telling.MatterOf(l)); {
	case isTotal && s == forPeople:
		weight += " " + telling.TotalWeight
	case isTotal && s == forSpreadsheets:
		weight = parse.FormatCarats(l.Mass.Micrograms) + " ctw"
	}
	stage := strings.TrimPrefix(words.Of(l.Stage), "polished")
	parts := []string{words.Join(" ", count, stage, words.InFull(l.Nature), name, weight)}
	if weight == "" {
		parts = append(parts, unweighed)
	}
	if l.NatureUnknown {
		parts = append(parts, "nature unknown")
	}
	for _, code := range l.Treatments.GetCodes() {
		parts = append(parts, parse.TreatmentWords(code))
	}
	hasCountries := slices.ContainsFunc(l.Origin, func(c *custodyv1.OriginComponent) bool { return len(c.Countries) > 0 })
	if (l.Nature != custodyv1.Nature_NATURE_LAB_GROWN || hasCountries) && l.Material != custodyv1.Material_MATERIAL_OTHER {
		parts = append(parts, s.sources(l.Material, l.Origin))
	}
	return words.Join(", ", parts...)
}

const originUnknown = "origin unknown"

func (s style) sources(material custodyv1.Material, components []*custodyv1.OriginComponent) string {
	var sources []string
	for _, c := range components {
		var countries []string
		for _, code := range c.Countries {
			countries = append(countries, telling.Country(code))
		}
		text := words.InFull(c.Kind)
		if provenance.Cultivated(c.Kind) {
			text = vocabulary.Word(c.Kind) + " in " + strings.Join(countries, " or ")
		} else if countries != nil && material == custodyv1.Material_MATERIAL_PEARL {
			text = "from " + strings.Join(countries, " or ")
		} else if countries != nil {
			text = "mined in " + strings.Join(countries, " or ")
		} else if c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN {
			text = originUnknown
		}
		text += words.After(", mine ", c.Mine) + words.After(", producer ", c.Producer) + words.After(", refiner ", c.Refiner)
		if !slices.Contains(sources, text) && (c.Metal != custodyv1.Metal_METAL_OTHER || len(components) == 1) {
			sources = append(sources, text)
		}
	}
	if s == forPeople {
		return words.Join(", ", slices.DeleteFunc(sources, func(source string) bool { return source == originUnknown })...)
	}
	return cmp.Or(strings.Join(sources, ", "), originUnknown)
}
