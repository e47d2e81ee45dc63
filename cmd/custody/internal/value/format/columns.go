package format

import (
	"cmp"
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

// Fact is one column of a table of goods, named and written so that an import reads it again.
type Fact struct {
	Name   string
	Number bool
	// Of gives "" where the goods do not say it.
	Of func(*custodyv1.ItemRegister) string
}

type (
	registration = custodyv1.ItemRegister
	description  = custodyv1.Description
)

// Facts are what a stock list can say of goods.
var Facts = []Fact{
	{"material", false, func(g *registration) string { return cmp.Or(words.Of(g.Material), "jewelry") }},
	{"nature", false, func(g *registration) string { return words.InFull(g.Nature) }},
	{"species", false, func(g *registration) string { return g.Description.GetSpecies() }},
	{"carat", true, func(g *registration) string {
		if IsJewelryOrMetal(g) {
			return ""
		}
		return caratCell(g.Mass.GetMicrograms())
	}},
	{"pieces", true, func(g *registration) string {
		if telling.IsUncounted(telling.MatterOf(g)) {
			return ""
		}
		return strconv.Itoa(int(max(g.Count, 1)))
	}},
	{"shape", false, func(g *registration) string { return g.Description.GetShape() }},
	{"colour", false, func(g *registration) string { return g.Description.GetColour() }},
	{"clarity", false, func(g *registration) string { return g.Description.GetClarity() }},
	{"grade", false, func(g *registration) string { return telling.Grade(g.Description) }},
	{"cut", false, func(g *registration) string { return g.Description.GetCut() }},
	{"length", true, measured((*description).GetLengthUm, parse.FormatMillimetres)},
	{"width", true, measured((*description).GetWidthUm, parse.FormatMillimetres)},
	{"height", true, measured((*description).GetHeightUm, parse.FormatMillimetres)},
	{"depth %", true, measured((*description).GetDepthPermyriad, parse.FormatPercent)},
	{"table %", true, measured((*description).GetTablePermyriad, parse.FormatPercent)},
	{"lab", false, func(g *registration) string {
		return cmp.Or(firstID(g, reportID), firstID(g, inscriptionID)).GetIssuer()
	}},
	{"report", false, func(g *registration) string { return firstID(g, reportID).GetNumber() }},
	{"inscription", false, func(g *registration) string { return firstID(g, inscriptionID).GetNumber() }},
	{"origin", false, originCell},
	{"treatment", false, func(g *registration) string { return strings.Join(g.Treatments.GetCodes(), " and ") }},
}

// caratCell leaves an unknown weight empty.
func caratCell(micrograms uint64) string {
	if micrograms == 0 {
		return ""
	}
	return parse.FormatCarats(micrograms)
}

func measured(get func(*description) uint32, format func(uint32) string) func(*registration) string {
	return func(g *registration) string {
		if get(g.Description) == 0 {
			return ""
		}
		return format(get(g.Description))
	}
}

const (
	reportID      = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT
	inscriptionID = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION
)

func firstID(g *registration, kind custodyv1.OutsideIdKind) *custodyv1.OutsideId {
	if at := slices.IndexFunc(g.OutsideIds, func(id *custodyv1.OutsideId) bool { return id.Kind == kind }); at >= 0 {
		return g.OutsideIds[at]
	}
	return nil
}

func originCell(g *registration) string {
	var parts []string
	for _, o := range g.Origin {
		for _, code := range o.Countries {
			parts = append(parts, telling.Country(code))
		}
		saysNothing := o.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN || o.Kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
		if len(o.Countries) == 0 && (len(g.Origin) > 1 || !saysNothing) {
			parts = append(parts, words.InFull(o.Kind))
		}
	}
	slices.Sort(parts)
	text := strings.Join(slices.Compact(parts), "/")
	if at := slices.IndexFunc(g.Origin, func(o *custodyv1.OriginComponent) bool { return provenance.Cultivated(o.Kind) }); at >= 0 {
		return vocabulary.Word(g.Origin[at].Kind) + " in " + text
	}
	return text
}

// Brief is Name with the report number.
func Brief(g *custodyv1.ItemRegister) string {
	report := firstID(g, reportID)
	return words.OneLine(Name(g) + " " + report.GetIssuer() + " " + report.GetNumber())
}
