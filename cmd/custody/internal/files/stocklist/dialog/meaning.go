package dialog

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Field is one thing that a column can mean.
type Field struct {
	Name  string // as in headers.txt and --column
	Label string // for people
	// Fits tells whether a cell looks like one of this field; nil if any does.
	Fits func(string) bool
	// Many permits several columns with this meaning.
	Many bool
}

// Fields has every meaning that a column can have.
var Fields = []*Field{
	{Name: "stock", Label: "own stock number (private)", Fits: func(s string) bool { return strings.ContainsAny(s, "0123456789") && !parse.Link(s) }},
	{Name: "carat", Label: "weight", Fits: terms.IsWeight},
	{Name: "pieces", Label: "stones in the parcel", Fits: terms.IsCount},
	{Name: "material", Label: "material", Fits: terms.ReadBy(parse.ReadKind)},
	{Name: "nature", Label: "natural or laboratory-grown", Fits: terms.IsNature, Many: true},
	{Name: "species", Label: "kind of stone", Fits: terms.ReadBy(parse.ReadKind), Many: true},
	{Name: "kind", Label: "kind of goods", Fits: terms.IsKind, Many: true},
	{Name: "is-lab-grown", Label: "laboratory-grown, yes or no", Fits: terms.IsYesNo},
	{Name: "is-natural", Label: "natural, yes or no", Fits: terms.IsYesNo},
	{Name: "shape", Label: "shape", Fits: terms.ReadBy(parse.Shape)},
	{Name: "color", Label: "color", Fits: terms.ReadBy(parse.Colour)},
	{Name: "fancy-color", Label: "fancy color", Many: true},
	{Name: "fancy-intensity", Label: "intensity of a fancy color", Fits: terms.IsIntensity},
	{Name: "fancy-overtone", Label: "overtone of a fancy color"},
	{Name: "fancy-secondary", Label: "second fancy color"},
	{Name: "clarity", Label: "clarity", Fits: terms.ReadBy(parse.Clarity)},
	{Name: "cut", Label: "cut grade", Fits: terms.ReadBy(parse.Cut)},
	{Name: "grade", Label: "premium or standard", Fits: terms.ReadBy(terms.OverallGrade)},
	{Name: "measurements", Label: "length, width, height in mm", Fits: terms.IsMeasurements},
	{Name: "x", Label: "length in mm", Fits: terms.ReadBy(parse.Length)},
	{Name: "y", Label: "width in mm", Fits: terms.ReadBy(parse.Length)},
	{Name: "z", Label: "height in mm", Fits: terms.IsHeight},
	{Name: "depth", Label: "depth in percent", Fits: terms.IsProportion},
	{Name: "table", Label: "table in percent", Fits: terms.IsProportion},
	{Name: "price", Label: "price (private)", Fits: terms.IsPrice},
	{Name: "total-price", Label: "total price (private)", Fits: terms.IsPrice},
	{Name: "price-per-carat", Label: "price per carat (private)", Fits: terms.IsPrice},
	{Name: "currency", Label: "currency"},
	{Name: "cultivated", Label: "farmed or grown in", Fits: terms.ReadBy(parse.Countries), Many: true},
	{Name: "origin", Label: "mining country", Fits: terms.ReadBy(parse.Countries), Many: true},
	{Name: "treatment", Label: "treatments", Many: true},
	{Name: "stage", Label: "rough or polished", Fits: func(s string) bool { return terms.IsYesNo(s) || terms.IsStage(s) }, Many: true},
	{Name: "lab", Label: "laboratory", Fits: terms.IsLab},
	{Name: "report", Label: "report number", Fits: terms.IsReport, Many: true},
	{Name: "inscription", Label: "inscription", Fits: terms.IsReport},
	{Name: "acquired", Label: "how it came to you", Fits: terms.ReadBy(words.Parse[custodyv1.Acquisition])},
	{Name: "basis", Label: "how the weight was found", Fits: terms.ReadBy(words.Parse[custodyv1.MassBasis])},
	{Name: "weight-unit", Label: "unit of the weight", Fits: func(s string) bool { return slices.Contains(WeightUnits, parse.Unit(s)) }},
	{Name: "quantity", Label: "quantity", Fits: terms.IsCount},
	{Name: "in-stock", Label: "quantity in stock", Fits: terms.IsCount},
	{Name: "shipped", Label: "quantity shipped, which counts instead of the quantity ordered"},
	{Name: "quantity-unit", Label: "unit of the quantity"},
	{Name: "stones-per-carat", Label: "stones in one carat of a parcel"},
	{Name: "total-carat", Label: "weight of all stones of a piece together"},
	{Name: "status", Label: "status; rows that are sold or not yours are skipped", Many: true},
	{Name: "available", Label: "whether you have the goods; rows with no are skipped", Many: true},
	{Name: "sold", Label: "whether the goods are gone; rows with yes are skipped", Many: true},
	{Name: "owner", Label: "whose the goods are", Many: true},
	{Name: "name", Label: "name (buyers see it)"},
	{Name: "mounting", Label: "marks finished jewelry or metal", Many: true},
	{Name: "weight", Label: "weight of a piece or bar; you are asked which"},
	{Name: "gross-weight", Label: "weight of the whole piece"},
	{Name: "metal-weight", Label: "weight of the metal", Many: true},
	{Name: "fine-weight", Label: "weight of the pure metal"},
	{Name: "metal", Label: "metal", Many: true},
	{Name: "fineness", Label: "fineness", Many: true},
	{Name: "stones", Label: "stones in the piece", Many: true},
	{Name: "materials", Label: "materials", Many: true},
	{Name: "description", Label: "description, read for materials", Many: true},
	{Name: "metal-origin", Label: "origin of the metal", Many: true},
	{Name: "made-in", Label: "country where it was made"},
	{Name: "serial", Label: "serial of a bar"},
	{Name: "brand", Label: "brand of a bar"},
	{Name: "refiner", Label: "refiner"},
	{Name: "refiner-id", Label: "refiner's RMI id"},
	{Name: "mine", Label: "mine", Many: true},
	{Name: "producer", Label: "producer", Many: true},
	{Name: "supplier", Label: "supplier (private)"},
	{Name: "supplier-stock", Label: "supplier's own number (private)"},
	{Name: "invoice", Label: "supplier's invoice (private)"},
	{Name: "purchased", Label: "day of purchase (private)"},
	{Name: "cost", Label: "cost (private)"},
	{Name: "customer", Label: "customer (private)"},
	{Name: "discount", Label: "discount (private)"},
	{Name: "note", Label: "just a note (private)", Many: true},
}

// Columns lists what a column can mean.
func Columns() []string {
	names := make([]string, len(Fields))
	for i, f := range Fields {
		names[i] = f.Name
	}
	return names
}

// FieldNamed returns nil if no field has the name.
func FieldNamed(name string) *Field {
	if at := slices.IndexFunc(Fields, func(f *Field) bool { return f.Name == name }); at >= 0 {
		return Fields[at]
	}
	return nil
}

// PriceFields are the meanings of prices, the preferred one first.
var PriceFields = []string{"total-price", "price", "price-per-carat"}

// PartMeanings are the meanings that name, weigh or count a part of a piece.
var PartMeanings = []string{"materials", "stones", "carat", "pieces", "metal", "metal-weight"}
