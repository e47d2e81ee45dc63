package typedgoods

import (
	"fmt"
	"math"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of doubts.
const (
	GrownReport   fault.Code = "grown-report"
	UnlikelyValue fault.Code = "unlikely-value"
)

// Doubt is something that the ledger accepts, but that is more often a mistake.
type Doubt struct {
	Code               fault.Code
	Field, Text, Value string
}

const (
	VeryHeavy = "very heavy for one stone"
	NotGIA    = "not the 7 to 10 digits of a GIA report"
)

// Doubts returns what an import would question about typed goods and their stock number.
func Doubts(g *custodyv1.ItemRegister, stock string) (doubts []Doubt) {
	for _, id := range g.OutsideIds {
		isReport := id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT
		switch {
		case g.Nature == natural && GrownNumber.MatchString(id.Number):
			doubts = append(doubts, Doubt{GrownReport, "nature",
				"entered as natural, but numbers with LG are for laboratory-grown stones", id.Issuer + " " + id.Number})
		case isReport && id.Issuer == "GIA" && !GIANumber.MatchString(id.Number):
			doubts = append(doubts, Doubt{UnlikelyValue, "report", NotGIA, id.Number})
		}
	}
	if OwnerCode(stock) != "" {
		doubts = append(doubts, Doubt{UnlikelyValue, "stock", "entered as your own, but the stock number suggests otherwise", stock})
	}
	if g.Nature == natural && GrownCode.MatchString(stock) {
		doubts = append(doubts, Doubt{UnlikelyValue, "stock", "entered as natural, but the stock number suggests otherwise", stock})
	}
	isStone := g.Material == diamond || g.Material == gem || g.Material == custodyv1.Material_MATERIAL_PEARL
	if isStone && g.Form != custodyv1.Form_FORM_BULK {
		doubts = append(doubts, SizeDoubts(g)...)
	}
	return doubts
}

func SizeDoubts(g *custodyv1.ItemRegister) (doubts []Doubt) {
	add := func(field, text, value string) { doubts = append(doubts, Doubt{UnlikelyValue, field, text, value}) }
	d := g.GetDescription()
	carats := float64(g.Mass.Micrograms) / parse.MicrogramsPerCarat
	box := float64(d.GetLengthUm()) * float64(d.GetWidthUm()) * float64(d.GetHeightUm()) / 1e9 // mm³
	// Diamond weighs 0.0176 ct per mm³, and a cut stone fills from a quarter to two thirds of its box.
	lightest, heaviest, largest := 0.004, 0.0125, 30.0
	if g.Material != diamond {
		lightest, heaviest, largest = 0.0015, 0.02, 1_000
	}
	switch longest := max(d.GetLengthUm(), d.GetWidthUm(), d.GetHeightUm()); {
	case float64(longest) > 20_000*math.Cbrt(carats) && longest > 10_000:
		add("carat", "too large for its weight", fmt.Sprintf("%s mm, %s ct", parse.FormatMillimetres(longest), parse.FormatCarats(g.Mass.Micrograms)))
	case g.Count == 0 && box > 0 && (carats < box*lightest || carats > box*heaviest):
		add("carat", "weight and measurements do not fit", parse.FormatCarats(g.Mass.Micrograms)+" ct")
	case g.Count == 0 && box == 0 && carats > largest:
		add("carat", VeryHeavy, parse.FormatCarats(g.Mass.Micrograms)+" ct")
	}
	for _, permyriad := range []uint32{d.GetDepthPermyriad(), d.GetTablePermyriad()} {
		if permyriad > 100_00 || permyriad > 0 && permyriad < ProportionMin*100 {
			add("", "an unlikely depth or table", parse.FormatPercent(permyriad)+" %")
		}
	}
	return doubts
}

var (
	FirmName = lazyregexp.New(`(?i)^.*\b(inc|ltd|llc|gmbh|bv|nv|jewell?ers)\b|^.*\S\s+jewel(le)?ry\b`)
	NotAFirm = lazyregexp.New(`(?i)^(finished|estate|fine|diamond|gold|bridal) jewel`)
	NoteMark = lazyregexp.New(`\*+|†+|‡+|\^|[¹²³⁴]|[(\[][1-9a-d][)\]]`)
	// GrownCode matches within a stock number or a laboratory's name.
	GrownCode = lazyregexp.New(`(?i)(?:^|\PL)(lgd?|lab ?grown|cvd|hpht|syn|moiss?|cz)(?:\PL|$)|^(lab)[-_]?\d`)
)

// OwnerCode returns the word of a stock number that speaks of ownership, as MEMO in MEMO-4, or "".
func OwnerCode(number string) string {
	for _, word := range parse.Words(number) {
		word = strings.Trim(word, "0123456789")
		if word == "cons" || len(word) > 2 && parse.TopicsOf(word).Has(parse.Ownership) {
			return strings.ToUpper(word)
		}
	}
	return ""
}

// ProportionMin tells depths apart: few stones are 25 mm deep, and few are flatter than 25 %.
const ProportionMin = 25
