package stock

import (
	"cmp"
	"iter"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Title names the item in a sentence: AL-101 (round diamond 1.01 ct, GIA 2141438171).
func (item *Item) Title() string {
	what := words.Join(", ", words.OneLine(item.Name), item.Description)
	switch item.Label {
	case "":
		return words.Join(", ", what, item.Report)
	case item.Report:
		return item.Label + " (" + what + ")"
	}
	return item.Label + " (" + words.Join(", ", what, item.Report) + ")"
}

// What returns the shop's own name for the goods, followed by their Specs.
func (item *Item) What() string { return words.Join(", ", words.OneLine(item.Name), item.Specs()) }

// Specs returns the facts that follow a name: "14K yellow · 3.6 dwt". Loose goods, pieces without a name and pieces
// with items set in them keep their full Description.
func (item *Item) Specs() string { return cmp.Or(item.shortSpecs(telling.Tag{}), item.Description) }

// SpecsIn returns Specs with the units of a tag.
func (item *Item) SpecsIn(tag telling.Tag) string {
	if specs := item.shortSpecs(tag); specs != "" {
		return specs
	}
	return item.DescriptionIn(tag)
}

// figuresText words the item's Figures with both values. It returns "" if there are none.
func (item *Item) figuresText() string {
	return telling.Correction(unrecorded.FigureConcern(item.Figures))
}

// withFigures adds the item's Figures to a description of its record, so that no wrong karat or weight stands alone.
func (item *Item) withFigures(description string) string {
	if item.Figures == nil {
		return description
	}
	if figures := "; corrected: " + item.figuresText(); !strings.HasSuffix(description, figures) { // an item may be refreshed
		return description + figures
	}
	return description
}

// isDescribedBy reports whether a record has all the parts that the Description mentions.
func (item *Item) isDescribedBy(whole *records.Record) bool {
	return item.withFigures(whole.NameIn(telling.Tag{})) == item.Description
}

// shortSpecs returns "" if the Description has to stand.
func (item *Item) shortSpecs(tag telling.Tag) string {
	if item.Figures != nil {
		return ""
	}
	if item.Goods.ItemRegister == nil {
		return item.row.ShortSpecs
	}
	named := item.NamedGoods()
	isNamedPiece := item.Name != "" && named.Form == custodyv1.Form_FORM_PIECE
	hasGemNames := named != item.Goods
	switch {
	case !isNamedPiece && !hasGemNames, item.describesMoreThanGoods():
		return ""
	case isNamedPiece:
		return format.Specs(named.ItemRegister, item.Name+"\n"+item.Details, tag)
	}
	return (&records.Record{Copy: book.Copy{Goods: named.ItemRegister}}).NameIn(tag)
}

// describesMoreThanGoods reports whether the Description says what Goods do not, such as the stones set in a piece.
func (item *Item) describesMoreThanGoods() bool {
	hasNoSetItems := item.row.View != nil && !item.HasSetItems()
	if hasNoSetItems && item.Description == item.row.Stone { // the usual case needs no wording
		return false
	}
	return records.Unregistered(item.Goods.ItemRegister).Stone != item.Description
}

// DescriptionIn returns the Description with the units of a tag and the shop's names of gems. If the book lacks a part
// that the Description mentions, it returns the Description as it is.
func (item *Item) DescriptionIn(tag telling.Tag) string {
	return item.descriptionWith(tag, func(rules.Matter) string { return "" })
}

// descriptionWith is DescriptionIn with other names for some lines; see records.Record.NameWith.
func (item *Item) descriptionWith(tag telling.Tag, rename func(rules.Matter) string) string {
	if item.Goods.ItemRegister == nil {
		return item.Description
	}
	whole := item.recordedParts()
	if !item.isDescribedBy(whole) {
		return item.Description
	}
	return item.withFigures(item.withGemNames(whole).NameWith(tag, rename))
}

// withGemNames returns a copy of a record in which all gems have the shop's names.
func (item *Item) withGemNames(record *records.Record) *records.Record {
	named := &records.Record{Copy: record.Copy}
	named.Goods = item.gemNamesOf(record.ID).Goods(record.Goods)
	for _, part := range record.Parts {
		named.Parts = append(named.Parts, item.withGemNames(part))
	}
	return named
}

// DescribePortion describes a part of a lot, and says nothing of the rest. A nil portion is the whole lot.
func (item *Item) DescribePortion(portion *custodyv1.Portion) string {
	if portion == nil || item.Goods.ItemRegister == nil {
		return item.Description
	}
	return item.withFigures(item.Goods.describePortion(portion))
}

// DescribeNamedPortion is DescribePortion with the shop's names of gems. It returns "" if the shop has named none.
func (item *Item) DescribeNamedPortion(portion *custodyv1.Portion) string {
	switch {
	case item.GemNames() == nil:
		return ""
	case portion == nil || item.Goods.ItemRegister == nil:
		return item.DescriptionIn(telling.Tag{})
	}
	return item.withFigures(item.NamedGoods().describePortion(portion))
}

func (lot Goods) describePortion(portion *custodyv1.Portion) string {
	g := proto.CloneOf(lot.ItemRegister)
	g.Mass = &custodyv1.Mass{Micrograms: portion.Micrograms}
	g.Count = portion.Count
	weight := telling.TagWeight(portion.Micrograms, g.Material)
	if g.Form == custodyv1.Form_FORM_PIECE && g.Count > 1 && portion.Micrograms > 0 {
		return telling.Goods(telling.MatterOf(g)) + ", " + weight + " in all"
	}
	if g.Form == custodyv1.Form_FORM_COUNTED_PARCEL && g.Count == 1 {
		g.Form = custodyv1.Form_FORM_SINGLE
	}
	if g.Material != custodyv1.Material_MATERIAL_METAL {
		return words.OneLine(format.Name(g))
	}
	// The composition is in micrograms of the whole lot, so only the lot gives the right alloy.
	name := telling.AlloyName(telling.MatterOf(lot.ItemRegister)) + " " + weight
	if g.Count > 1 {
		return telling.Count(int(g.Count), "piece") + ", " + name + " in all"
	}
	return name
}

// eachRecord yields a record and all that is set in it, the outer records first.
func eachRecord(whole *records.Record) iter.Seq[*records.Record] {
	return func(yield func(*records.Record) bool) {
		queue := []*records.Record{whole}
		for len(queue) > 0 && yield(queue[0]) {
			queue = append(queue[1:], queue[0].Parts...)
		}
	}
}

// Labels names goods. It describes those that have no stock number.
func Labels(items []*Item) (labels []string) {
	for _, line := range items {
		label := line.Label
		if line.Stock == "" {
			label += " (" + line.What() + ")"
		}
		labels = append(labels, label)
	}
	return labels
}
