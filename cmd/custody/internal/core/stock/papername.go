package stock

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PaperName returns as much of the shop's own name for the goods as they bear out; see format.PaperName.
func (item *Item) PaperName() string {
	if item.Name == "" {
		return ""
	}
	item = item.WithGoods()
	outline := item.outline(item.recordedParts())
	outline = NewSummary(&records.Summary{Summary: outline}, item.Concerns.Filter(summary.Concern.Corrects)).Summary
	name := NameDespite(item.NameWithoutOldSize(), item.Concerns)
	if item.Summary != nil {
		return format.PaperNameWith(name, outline, item.Summary.Summary)
	}
	return format.PaperName(name, outline)
}

// NameDespite returns the shop's name for goods with some concerns. If one of them corrects a karat or weight, the
// record bears out no metal or number, so of a name that has any it returns only the kind of piece, or "".
func NameDespite(name string, concerns summary.Concerns) string {
	isFigure := func(c summary.Concern) bool { return c.Corrects() && unrecorded.IsFigure(c.Changes[0]) }
	if slices.ContainsFunc(concerns, isFigure) && (strings.ContainsAny(name, "0123456789") || len(parse.Metals(name)) > 0) {
		return format.KindOfPiece(name)
	}
	return name
}

// NameWithoutOldSize returns the shop's name for the goods, without a size that they no longer have.
func (item *Item) NameWithoutOldSize() string { return format.WithoutOldSize(item.Name, item.Details) }

// NameSurvives reports whether papers would give as much of the shop's name if the item had other goods.
func (item *Item) NameSurvives(goods *custodyv1.ItemRegister) bool {
	fixed := *item.recordedParts()
	fixed.Goods = goods
	name, before := item.NameWithoutOldSize(), item.outline(item.WithGoods().recordedParts())
	return len(format.PaperName(name, item.outline(&fixed))) >= len(format.PaperName(name, before))
}

// InvoiceName returns NameWithNotes for a line of an invoice, followed by the figures that the book corrects.
func (item *Item) InvoiceName(notes telling.ShopNotes) string {
	if item.Figures == nil {
		return item.NameWithNotes(notes)
	}
	return words.Join(". ", item.NameWithNotes(notes), "According to the seller, "+item.figuresText())
}

// outline returns the materials, numbers and stated countries of the goods in the form of a summary. That is enough to
// judge a name, and much cheaper than Describe.
func (item *Item) outline(whole *records.Record) *summary.Summary {
	outline := &summary.Summary{Matter: telling.MatterOf(whole.Goods)}
	outline.Matter.Incomplete = whole.Goods.GetBillIncomplete()

	// If bench work has removed a line of the bill, any other line may be its replacement.
	var chains []summary.Chain
	hasHistory := whole.View.GetLastIndex() != whole.View.GetRegisteredIndex()
	if hasHistory && item.builder != nil && item.builder.Book.HasLostLine(item.ID) {
		chains = []summary.Chain{{Acquired: []string{summary.Added}}}
	}

	for record := range eachRecord(whole) {
		goods := record.Goods
		own := statedPart(telling.MatterOf(goods), goods.GetOrigin())
		own.Description = goods.GetDescription()
		own.Matter.Treatments = cmp.Or(record.View.GetMatter().GetTreatments(), goods.GetTreatments()).GetCodes()
		own.Numbers = numbersOf(goods)
		if record == whole {
			outline.Numbers = own.Numbers
		}
		outline.Parts = append(slices.Grow(outline.Parts, 1+len(goods.GetBill())), own)
		for i, line := range goods.GetBill() {
			part := statedPart(telling.MatterOf(line), line.Origin)
			part.Line = i + 1
			part.Description = line.Description
			part.Matter.Treatments = line.Treatments.GetCodes()
			part.Chains = chains
			outline.Parts = append(outline.Parts, part)
		}
	}
	return outline
}

// statedPart omits unknown origins, which a later document may have filled in.
func statedPart(m rules.Matter, origin []*custodyv1.OriginComponent) summary.Part {
	p := summary.Part{Matter: m}
	for _, c := range origin {
		if len(c.Countries) > 0 {
			source := rules.Source{Metal: cmp.Or(c.Metal, m.Metal), Countries: strings.Join(c.Countries, " ")}
			p.Origins = append(p.Origins, summary.Origin{Source: source})
		}
	}
	return p
}

// PieceSpecs returns the Specs of one piece of a lot, as a tag or a web shop gives them.
// They mention each plating of the notes. A tag may cut its text short, so Figures take the place of the recorded facts.
func (item *Item) PieceSpecs(notes telling.ShopNotes) string {
	item = item.WithGoods()
	if item.Figures != nil {
		return words.Join(", ", item.figuresText(), notes.Plated(item.materials()))
	}
	tag := telling.Tag{Scale: true}
	goods := item.NamedGoods().ItemRegister
	isLot := goods.GetCount() > 1
	switch {
	case isLot && goods.Form == custodyv1.Form_FORM_PART:
		lot := summary.Summary{Matter: telling.MatterOf(goods)}
		one := summary.Part{Matter: lot.OnePiece().Matter, Description: goods.Description}
		name := cmp.Or(format.PaperAlloyName(one.Matter, tag), tag.PartName(one))
		return words.Join(", ", name, notes.Plated(item.materials()))
	case isLot && goods.Form == custodyv1.Form_FORM_PIECE && !item.HasSetItems():
		return format.PieceSpecs(goods, item.Name+"\n"+item.Details, tag)
	}
	if specs := item.shortSpecs(tag); specs != "" {
		return specs
	}
	return words.Join(", ", item.DescriptionIn(tag), notes.Plated(item.materials()))
}
