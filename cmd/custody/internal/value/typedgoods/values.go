package typedgoods

import (
	"cmp"
	"fmt"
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

// Values are the facts of goods as text, by name. Those of a bill line have its number first, as in "2.nature".
// Weights and counts in equal pieces are those of one piece. An empty value is unknown.
type Values map[string]string

// Names of Values.
var (
	// GradeNames are those of a description.
	GradeNames = []string{"shape", "colour", "clarity", "cut", "length", "width", "height", "depth", "table", "growth", "grade"}
	// SourceNames are those of an origin.
	SourceNames = []string{"origin", "mine", "producer", "refiner", "refiner-id"}
	// MatterNames apply to loose goods and to a line.
	MatterNames = slices.Concat([]string{"material", "weight", "count", "nature", "stage", "treatments"}, SourceNames, GradeNames)
	// NumberNames are those of outside ids.
	NumberNames = []string{"report", "inscription", "serial", "huid", "sgtin"}
	// PlaceNames are in the order of Places.
	PlaceNames = []string{"processed-in", "customs-origin", "exported-from"}
)

// Places returns the fields of PlaceNames.
func Places(g *custodyv1.ItemRegister) []*string {
	return []*string{&g.ProcessedIn, &g.CustomsOrigin, &g.ExportedFrom}
}

// LinePrefix returns the start of the names of a bill line, from 1.
func LinePrefix(line int) string { return strconv.Itoa(line) + "." }

// ValuesOf returns every value that Edit can change.
func ValuesOf(g *custodyv1.ItemRegister) Values {
	v := Values{"hs": g.HsCode}
	for i, place := range Places(g) {
		v[PlaceNames[i]] = CountryNames(strings.Fields(*place))
	}
	v.addWords("", NumberNames, FormatGoods(nil, g.OutsideIds))
	if g.Form != custodyv1.Form_FORM_PIECE {
		v.addLine("", AsLine(g), 1)
		return v
	}
	pieces := max(g.Count, 1)
	v["count"] = fmt.Sprint(pieces)
	v["weight"] = ExactWeight(g.Mass.GetMicrograms()/uint64(pieces), 0)
	v["bill-incomplete"] = strconv.FormatBool(g.BillIncomplete)
	for i, line := range g.Bill {
		v.addLine(LinePrefix(i+1), line, pieces)
	}
	return v
}

// AsLine returns the matter of loose goods, sharing their fields.
func AsLine(g *custodyv1.ItemRegister) *custodyv1.BillLine {
	return &custodyv1.BillLine{
		Material: g.Material, Form: g.Form, Nature: g.Nature, Stage: g.Stage, Mass: g.Mass, Count: g.Count, CountBasis: g.CountBasis,
		Description: g.Description, Composition: g.Composition, Treatments: g.Treatments, Origin: g.Origin,
	}
}

// SetLine is the reverse of AsLine.
func SetLine(g *custodyv1.ItemRegister, l *custodyv1.BillLine) {
	g.Material = l.Material
	g.Form = l.Form
	g.Nature = l.Nature
	g.Stage = l.Stage
	g.Mass = l.Mass
	g.Count = l.Count
	g.CountBasis = l.CountBasis
	g.Description = l.Description
	g.Composition = l.Composition
	g.Treatments = l.Treatments
	g.Origin = l.Origin
}

func (v Values) addWords(prefix string, names []string, line string) {
	for _, name := range names {
		v[prefix+name] = ""
	}
	for word := range strings.FieldsSeq(line) {
		name, value, _ := strings.Cut(word, "=")
		if name != "sgtin" { // its underscores are its own
			value = spaced(value)
		}
		v[prefix+name] = words.Join(", ", v[prefix+name], value)
	}
}

func (v Values) addLine(prefix string, l *custodyv1.BillLine, pieces uint32) {
	v.addWords(prefix, MatterNames, FormatGoods(l.Description, nil))
	add := func(name, value string) {
		if !slices.Contains(strings.Split(v[prefix+name], ", "), value) {
			v[prefix+name] = words.Join(", ", v[prefix+name], value)
		}
	}
	add("material", materialValue(l))
	add("weight", ExactWeight(l.Mass.GetMicrograms()/uint64(pieces), l.Material))
	add("nature", words.InFull(l.Nature))
	add("stage", words.Of(l.Stage))
	switch {
	case l.CountBasis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED:
		add("count", fmt.Sprint("~", l.Count/pieces))
	case l.Form != custodyv1.Form_FORM_BULK:
		add("count", fmt.Sprint(max(l.Count/pieces, 1)))
	}
	for _, code := range l.Treatments.GetCodes() {
		add("treatments", parse.TreatmentWords(code))
	}
	sources := MainSources(l)
	for _, c := range sources {
		text := originValue(c)
		if len(sources) > 1 {
			text = cmp.Or(text, unknownValue) + ": " + ExactWeight(c.Micrograms/uint64(pieces), l.Material)
		}
		for i, value := range []string{text, c.Mine, c.Producer, c.Refiner, c.RefinerId} {
			add(SourceNames[i], value)
		}
	}
}

func ExactWeight(micrograms uint64, material custodyv1.Material) string {
	switch {
	case micrograms == 0:
		return ""
	case telling.IsStone(material):
		return vocabulary.Decimal(micrograms, custodyv1.Unit_UNIT_CARAT) + " ct"
	}
	return vocabulary.Decimal(micrograms, custodyv1.Unit_UNIT_GRAM) + " g"
}

func CountryNames(codes []string) string {
	names := make([]string, len(codes))
	for i, code := range codes {
		names[i] = telling.Country(code)
	}
	return strings.Join(names, "/")
}

func originValue(c *custodyv1.OriginComponent) string {
	switch {
	case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN, c.Kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN:
		return ""
	case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED:
		return CountryNames(c.Countries)
	case provenance.Cultivated(c.Kind):
		return vocabulary.Word(c.Kind) + " in " + CountryNames(c.Countries)
	}
	return words.Join(" ", words.Of(c.Kind), strings.Join(c.Countries, "/"))
}

func materialValue(l *custodyv1.BillLine) string {
	species := l.Description.GetSpecies()
	switch {
	case l.Material == custodyv1.Material_MATERIAL_OTHER:
		return "other material"
	case l.Material == pearl, species == "other":
		return words.Join(" ", species, words.Of(l.Material))
	case l.Material != custodyv1.Material_MATERIAL_METAL:
		return cmp.Or(species, words.Of(l.Material))
	}
	metal, fineness := stampOf(l)
	switch {
	case metal == custodyv1.Metal_METAL_OTHER:
		return "base metal"
	case fineness == 0:
		return words.Of(metal)
	}
	return strings.TrimSuffix(fmt.Sprintf("%s %d.%d", words.Of(metal), fineness/10, fineness%10), ".0")
}

func mainMetalOf(l *custodyv1.BillLine) custodyv1.Metal {
	g := Goods{Metal: l.Metal}
	for _, c := range Composition(Proportions(l.Composition), 1000) {
		g.Alloy = append(g.Alloy, Share{c.Metal, c.Micrograms})
	}
	return g.mainMetal()
}

// stampOf returns the main metal of a line and, if that is precious, its fineness in 1/10,000.
func stampOf(l *custodyv1.BillLine) (custodyv1.Metal, uint32) {
	main := mainMetalOf(l)
	for _, c := range Composition(Proportions(l.Composition), 10_000) {
		if c.Metal == main && IsPrecious(main) {
			return main, uint32(c.Micrograms)
		}
	}
	return main, l.FinenessPermyriad
}

// MainSources returns the components of a line's origin, without those of its alloying metals.
func MainSources(l *custodyv1.BillLine) []*custodyv1.OriginComponent {
	return sourcesOf(l.Origin, mainMetalOf(l))
}

// OriginName returns the origin of a component as it is typed, such as "Canada", "recycled" or "unknown".
func OriginName(c *custodyv1.OriginComponent) string { return cmp.Or(originValue(c), unknownValue) }

// sourcesOf returns the components of one metal, or with zero those of other goods.
func sourcesOf(origin []*custodyv1.OriginComponent, metal custodyv1.Metal) []*custodyv1.OriginComponent {
	return slices.DeleteFunc(slices.Clone(origin), func(c *custodyv1.OriginComponent) bool { return c.Metal != metal })
}
