package dialog

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// This file has what a person can choose for a Mapping, in a shop's words.

// Option is one entry of a menu.
type Option struct{ Value, Label string }

// Section is a part of the menu of meanings. The columns with these meanings are shown together under its title.
type Section struct {
	Title   string
	Group   string // of stones
	Options []Option
}

// Has reports whether a use belongs to the section.
func (s Section) Has(use ColumnUse) bool { return s.Group == use.Group && s.LabelOf(use.Meaning) != "" }

// LabelOf returns "" if the section lacks the meaning.
func (s Section) LabelOf(meaning string) string {
	for _, o := range s.Options {
		if o.Value == meaning {
			return o.Label
		}
	}
	return ""
}

var (
	itemMeanings = Section{Title: "The item", Options: []Option{
		{"stock", "Stock number"}, {"name", "Name"}, {"kind", "Kind of goods"}, {"description", "Description"},
		{"quantity", "Quantity"}, {"in-stock", "Quantity (weights are of each)"}, {"shipped", "Quantity shipped"},
		{"quantity-unit", "Unit of the quantity"}, {"materials", "Metals and stones"}, {"metal", "Metal and karat"},
		{"fineness", "Karat or fineness"}, {"gross-weight", "Whole item weight"}, {"metal-weight", "Metal weight"},
		{"fine-weight", "Pure metal weight"}, {"total-carat", "Total weight of all stones"}, {"weight", "Weight (we ask of what)"},
		{"weight-unit", "Unit of the weight"}, {"metal-origin", "Metal origin"}, {"made-in", "Country where it was made"},
		{"mounting", "Filled in only for jewelry"},
	}}
	stoneMeanings = Section{Options: []Option{
		{"stones", "kind"}, {"carat", "weight"}, {"pieces", "count"}, {"nature", "natural or grown"},
		{"is-lab-grown", "grown, yes or no"}, {"is-natural", "natural, yes or no"}, {"origin", "origin"}, {"treatment", "treatment"},
		{"shape", "shape"}, {"color", "color"}, {"clarity", "clarity"}, {"measurements", "size in mm"},
		{"lab", "laboratory"}, {"report", "report no."}, {"mine", "mine"}, {"producer", "producer"},
	}}
	LooseGrades = Section{Title: "Loose stones only", Options: []Option{
		{"cut", "Cut grade"}, {"x", "Length in mm"}, {"y", "Width in mm"}, {"z", "Height in mm"}, {"depth", "Depth in %"},
		{"table", "Table in %"}, {"stones-per-carat", "Stones per carat"}, {"stage", "Rough or polished"},
		{"fancy-color", "Fancy color"}, {"fancy-intensity", "Fancy intensity"}, {"fancy-overtone", "Fancy overtone"},
		{"fancy-secondary", "Second fancy color"}, {"grade", "Premium or standard"}, {"inscription", "Inscription"},
		{"cultivated", "Farmed or grown in"},
	}}
	barMeanings = Section{Title: "Bars and refiners", Options: []Option{
		{"serial", "Serial of a bar"}, {"brand", "Brand of a bar"}, {"refiner", "Refiner"}, {"refiner-id", "Refiner’s RMI number"},
	}}
	stateMeanings = Section{Title: "Whether and how you have it", Options: []Option{
		{"status", "Status"}, {"available", "In stock, yes or no"}, {"sold", "Sold, yes or no"}, {"owner", "Whose it is"},
		{"acquired", "How it came to you"}, {"basis", "How it was weighed"},
	}}
	privateMeanings = Section{Title: "Private or ignored", Options: []Option{
		{"price", "Price"}, {"total-price", "Tag or total price"}, {"price-per-carat", "Price per carat"}, {"cost", "Cost"},
		{"currency", "Currency"}, {"discount", "Discount"}, {"supplier", "Supplier"}, {"supplier-stock", "Supplier’s own number"},
		{"invoice", "Supplier’s invoice"}, {"purchased", "Day of purchase"}, {"customer", "Customer"},
		{"note", "Keep as a note"}, {LeftOut, "Ignore this column"},
	}}
)

// IsOfStones reports whether a column with the meaning belongs to a stone group.
func IsOfStones(meaning string) bool { return stoneMeanings.LabelOf(meaning) != "" }

func IsMoney(meaning string) bool { return meaning == "cost" || slices.Contains(PriceFields, meaning) }

func GroupTitle(group string) string {
	switch {
	case group == "":
		return "Stones"
	case group == "center":
		return "Center stone"
	case group == "side", group == "colored":
		group += " stones"
	case terms.IsCount(group):
		return "Stone group " + group
	}
	return strings.ToUpper(group[:1]) + group[1:]
}

// Label returns the meaning and the group as the menu has them.
func (use ColumnUse) Label() string {
	if label := stoneMeanings.LabelOf(use.Meaning); label != "" {
		return GroupTitle(use.Group) + ": " + label
	}
	for _, s := range []Section{itemMeanings, LooseGrades, barMeanings, stateMeanings} {
		if label := s.LabelOf(use.Meaning); label != "" {
			return label
		}
	}
	return privateMeanings.LabelOf(use.Meaning)
}

// Menu returns all meanings that a column can have. It offers the stone groups in use, the usual ones, and a new one.
func (m *Mapping) Menu() []Section {
	groups := []string{"", "center", "side"}
	for _, number := range slices.Sorted(maps.Keys(m.Columns)) {
		groups = words.AppendOnce(groups, m.Columns[number].Group)
	}
	unused := 2
	for slices.Contains(groups, strconv.Itoa(unused)) {
		unused++
	}
	menu := []Section{itemMeanings}
	for _, group := range append(groups, strconv.Itoa(unused)) {
		s := Section{Title: GroupTitle(group), Group: group}
		for _, o := range stoneMeanings.Options {
			s.Options = append(s.Options, Option{o.Value, ColumnUse{Meaning: o.Value, Group: group}.Label()})
		}
		menu = append(menu, s)
	}
	menu[len(menu)-1].Title = "Start another stone group"
	return append(menu, LooseGrades, barMeanings, stateMeanings, privateMeanings)
}

// CaratsEach is the unit of a column that weighs one stone of several.
const CaratsEach = "ct-each"

var UnitNames = map[string]string{
	"ct": "Carats", CaratsEach: "Carats, each stone", "pt": "Points", "g": "Grams", "momme": "Momme", "dwt": "Pennyweights",
	"ozt": "Troy ounces", "avdp": "Ordinary ounces", "kg": "Kilograms", "mg": "Milligrams", "lb": "Pounds", "tola": "Tolas",
	UnknownAnswer: "I don’t know",
}

var (
	Currencies    = strings.Fields("USD EUR GBP INR HKD CHF CAD AUD CNY JPY AED THB")
	NatureChoices = []string{"natural", "laboratory-grown", "imitation", UnknownAnswer}
)

// UnitsOf returns the units that a column with the meaning can have.
func UnitsOf(meaning string) []string {
	switch meaning {
	case "carat":
		return []string{"ct", CaratsEach, "pt", "g", "momme"}
	case "total-carat":
		return []string{"ct", "pt", "g"}
	case "weight", "gross-weight", "metal-weight", "fine-weight":
		return []string{"g", "dwt", "ozt", "avdp", "kg", "mg", "lb", "tola", "momme", "ct", UnknownAnswer}
	}
	if IsMoney(meaning) {
		return Currencies
	}
	return nil
}

// AskGroupStone asks for the kind of the stones that a group only weighs or counts.
func AskGroupStone(group string) *Question {
	if group == "" {
		return AskStone.AsOptional()
	}
	return &Question{
		Key: groupStonePrefix + group, Text: GroupTitle(group) + ": which stones are these, where no cell says?",
		Choices: []string{"diamond", "cubic zirconia", "moissanite"}, Open: true, Optional: true,
	}
}

// FactsOfGroup returns what a person can state for all stones of a named group.
func FactsOfGroup(group string) []*Question {
	stone := AskGroupStone(group)
	stone.Text = "Stone, if not named"
	return []*Question{stone, {Key: GroupNaturePrefix + group, Text: "Nature, if not marked", Choices: NatureChoices}}
}

var EachOrAll = map[string]string{"each": "of each", "all": "of all together"}
