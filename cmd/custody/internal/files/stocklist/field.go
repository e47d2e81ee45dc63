package stocklist

import (
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// field is one thing that a column can mean.
type field struct {
	name  string // as in headers.txt and --column
	label string // for people
	// fits tells whether a cell looks like one of this field; nil if any does.
	fits func(string) bool
	// many permits several columns with this meaning.
	many bool
}

var fields = []*field{
	{name: "stock", label: "own stock number (private)", fits: func(s string) bool { return strings.ContainsAny(s, "0123456789") && !parse.Link(s) }},
	{name: "carat", label: "weight", fits: isWeight},
	{name: "pieces", label: "stones in the parcel", fits: isCount},
	{name: "material", label: "material", fits: readBy(parse.ReadKind)},
	{name: "nature", label: "natural or laboratory-grown", fits: isNature, many: true},
	{name: "species", label: "kind of stone", fits: readBy(parse.ReadKind), many: true},
	{name: "kind", label: "kind of goods", fits: isKind, many: true},
	{name: "is-lab-grown", label: "laboratory-grown, yes or no", fits: isYesNo},
	{name: "is-natural", label: "natural, yes or no", fits: isYesNo},
	{name: "shape", label: "shape", fits: readBy(parse.Shape)},
	{name: "color", label: "color", fits: readBy(parse.Colour)},
	{name: "fancy-color", label: "fancy color", many: true},
	{name: "fancy-intensity", label: "intensity of a fancy color", fits: isIntensity},
	{name: "fancy-overtone", label: "overtone of a fancy color"},
	{name: "fancy-secondary", label: "second fancy color"},
	{name: "clarity", label: "clarity", fits: readBy(parse.Clarity)},
	{name: "cut", label: "cut grade", fits: readBy(parse.Cut)},
	{name: "grade", label: "premium or standard", fits: readBy(overallGrade)},
	{name: "measurements", label: "length, width, height in mm", fits: isMeasurements},
	{name: "x", label: "length in mm", fits: readBy(parse.Length)},
	{name: "y", label: "width in mm", fits: readBy(parse.Length)},
	{name: "z", label: "height in mm", fits: isHeight},
	{name: "depth", label: "depth in percent", fits: isProportion},
	{name: "table", label: "table in percent", fits: isProportion},
	{name: "price", label: "price (private)", fits: isPrice},
	{name: "total-price", label: "total price (private)", fits: isPrice},
	{name: "price-per-carat", label: "price per carat (private)", fits: isPrice},
	{name: "currency", label: "currency"},
	{name: "cultivated", label: "farmed or grown in", fits: readBy(parse.Countries), many: true},
	{name: "origin", label: "mining country", fits: readBy(parse.Countries), many: true},
	{name: "treatment", label: "treatments", many: true},
	{name: "stage", label: "rough or polished", fits: func(s string) bool { return isYesNo(s) || isStage(s) }, many: true},
	{name: "lab", label: "laboratory", fits: isLab},
	{name: "report", label: "report number", fits: isReport, many: true},
	{name: "inscription", label: "inscription", fits: isReport},
	{name: "acquired", label: "how it came to you", fits: readBy(words.Parse[custodyv1.Acquisition])},
	{name: "basis", label: "how the weight was found", fits: readBy(words.Parse[custodyv1.MassBasis])},
	{name: "weight-unit", label: "unit of the weight", fits: func(s string) bool { return slices.Contains(weightUnits, parse.Unit(s)) }},
	{name: "quantity", label: "quantity", fits: isCount},
	{name: "in-stock", label: "quantity in stock", fits: isCount},
	{name: "shipped", label: "quantity shipped, which counts instead of the quantity ordered"},
	{name: "quantity-unit", label: "unit of the quantity"},
	{name: "stones-per-carat", label: "stones in one carat of a parcel"},
	{name: "total-carat", label: "weight of all stones of a piece together"},
	{name: "status", label: "status; rows that are sold or not yours are skipped", many: true},
	{name: "available", label: "whether you have the goods; rows with no are skipped", many: true},
	{name: "sold", label: "whether the goods are gone; rows with yes are skipped", many: true},
	{name: "owner", label: "whose the goods are", many: true},
	{name: "name", label: "name (buyers see it)"},
	{name: "mounting", label: "marks finished jewelry or metal", many: true},
	{name: "weight", label: "weight of a piece or bar; you are asked which"},
	{name: "gross-weight", label: "weight of the whole piece"},
	{name: "metal-weight", label: "weight of the metal", many: true},
	{name: "fine-weight", label: "weight of the pure metal"},
	{name: "metal", label: "metal", many: true},
	{name: "fineness", label: "fineness", many: true},
	{name: "stones", label: "stones in the piece", many: true},
	{name: "materials", label: "materials", many: true},
	{name: "description", label: "description, read for materials", many: true},
	{name: "metal-origin", label: "origin of the metal", many: true},
	{name: "made-in", label: "country where it was made"},
	{name: "serial", label: "serial of a bar"},
	{name: "brand", label: "brand of a bar"},
	{name: "refiner", label: "refiner"},
	{name: "refiner-id", label: "refiner's RMI id"},
	{name: "mine", label: "mine", many: true},
	{name: "producer", label: "producer", many: true},
	{name: "supplier", label: "supplier (private)"},
	{name: "supplier-stock", label: "supplier's own number (private)"},
	{name: "invoice", label: "supplier's invoice (private)"},
	{name: "purchased", label: "day of purchase (private)"},
	{name: "cost", label: "cost (private)"},
	{name: "customer", label: "customer (private)"},
	{name: "discount", label: "discount (private)"},
	{name: "note", label: "just a note (private)", many: true},
}

// Columns lists what a column can mean.
func Columns() []string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.name
	}
	return names
}

func fieldNamed(name string) *field {
	if at := slices.IndexFunc(fields, func(f *field) bool { return f.name == name }); at >= 0 {
		return fields[at]
	}
	return nil
}

func readBy[T any](read func(string) (T, error)) func(string) bool {
	return func(text string) bool {
		_, err := read(text)
		return err == nil
	}
}

var anyStyle = parse.Style{Decimal: parse.Point | parse.Comma}

func isWeight(text string) bool {
	_, err := parse.Weight(text, anyStyle)
	return err == nil
}

func isPrice(text string) bool {
	_, err := parse.Price(text, anyStyle)
	return err == nil
}

var isStage = readBy(parse.StageWord)

func isKind(text string) bool { return len(text) > 1 && readBy(parse.ReadKind)(text) }

func isNature(text string) bool {
	kind, _ := parse.ReadKind(text)
	return kind.Nature != 0 && !isYesNo(text)
}

func isYesNo(text string) bool {
	_, ok := parse.YesNo(text)
	return ok
}

// isIntensity keeps out the intensity of fluorescence.
func isIntensity(text string) bool {
	intensity, _ := parse.Intensity(text)
	return strings.HasPrefix(intensity, "fancy")
}

func isMeasurements(text string) bool {
	_, err := parse.Measurements(text)
	return err == nil && !isWeight(text)
}

func isHeight(text string) bool {
	micrometres, err := parse.Length(text)
	return err == nil && micrometres < typedgoods.ProportionMin*1_000
}

func isProportion(text string) bool {
	permyriad, err := parse.Percent(text)
	return err == nil && permyriad >= typedgoods.ProportionMin*100
}

func isLab(text string) bool {
	_, known := parse.Lab(text)
	return known && !isYesNo(text)
}

func isReport(text string) bool {
	_, number, err := parse.Report(text)
	return errors.Is(err, parse.ErrShortened) || err == nil && len(number) > 2
}

// isPlainNumber reports whether a cell has only digits and points, and so no word that could matter.
func isPlainNumber(text string) bool {
	for i := range len(text) {
		if text[i] != '.' && (text[i] < '0' || text[i] > '9') {
			return false
		}
	}
	return text != ""
}
