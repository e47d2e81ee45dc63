package stock

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// What returns the shop's own name for the goods, then their Specs.
func (l *Item) What() string { return words.Join(", ", words.OneLine(l.Name), l.Specs()) }

// Specs returns the facts that follow a name: "14K yellow · 3.6 dwt". Loose goods, pieces without a name and
// pieces with items set in them keep their full description.
func (l *Item) Specs() string { return cmp.Or(l.shortSpecs(telling.Tag{}), l.Stone) }

func (l *Item) shortSpecs(tag telling.Tag) string {
	if l.Goods == nil {
		return l.ShortSpecs
	}
	named := NamedGoods(&l.Row)
	isShort := l.Name != "" && named.Form == custodyv1.Form_FORM_PIECE
	switch {
	case !isShort && named == l.Goods, !l.stoneFitsGoods():
		return ""
	case !isShort:
		return (&records.Record{Copy: book.Copy{Goods: named}}).NameIn(tag)
	}
	return format.Specs(named, l.Name+"\n"+l.Details, tag)
}

// wordedGoods is goods with the Stone that describes them alone.
type wordedGoods struct {
	goods *custodyv1.ItemRegister
	stone string
}

// stoneFitsGoods reports whether Stone says no more than the line's own goods do.
func (l *Item) stoneFitsGoods() bool {
	goods := CorrectedGoods(&l.Row)
	return l.worded == wordedGoods{goods, l.Stone} || records.Unregistered(goods).Stone == l.Stone
}

// SpecsIn returns a line's Specs with the weights of a tag.
func (s *Service) SpecsIn(l *Item, tag telling.Tag) string {
	if specs := l.shortSpecs(tag); specs != "" {
		return specs
	}
	return s.StoneIn(l, tag)
}

// StoneIn returns a line's Stone with the weights of a tag and the shop's names of gems, or as it is if the book lacks a part.
func (s *Service) StoneIn(l *Item, tag telling.Tag) string {
	if l.Goods == nil {
		return l.Stone
	}
	whole := withFigures(s.records.WithParts(l.Copy, 0), l.Figures)
	if whole.NameIn(telling.Tag{}) != l.Stone {
		return l.Stone
	}
	whole.Goods = NamedGoods(&l.Row)
	s.nameGems(whole.Parts)
	return whole.NameIn(tag)
}

// Title names the item in a sentence, as it is recorded: AL-101 (round diamond 1.01 ct, GIA 2141438171).
func (l *Item) Title() string {
	what := words.Join(", ", words.OneLine(l.Name), l.Stone)
	switch l.Label {
	case "":
		return words.Join(", ", what, l.Report)
	case l.Report:
		return l.Label + " (" + what + ")"
	}
	return l.Label + " (" + words.Join(", ", what, l.Report) + ")"
}

// PaperName returns format.PaperName for a row, which may be brief.
func PaperName(s *Service, row *book.Row) string { return PaperNamer(s)(row) }

// PaperNamer returns PaperName for many rows, with one reading of the book's corrections.
func PaperNamer(s *Service) func(*book.Row) string {
	found, _ := s.unrecorded.Corrections() // lists and plans report the error
	return func(row *book.Row) string { return s.paperName(row, found.Figures[row.ID]) }
}

func (s *Service) paperName(row *book.Row, figures []book.Figure) string {
	if row.Name == "" {
		return ""
	}
	item := row.Copy
	if item.View == nil {
		if whole, err := s.Item(row.ID); err == nil { // without parts, no claim is borne out
			item = whole.Copy
		}
	}
	top := withFigures(s.records.WithParts(item, 0), figures)
	goods := &summary.Summary{Matter: telling.MatterOf(top.Goods)}
	goods.Matter.Incomplete = item.Goods.GetBillIncomplete()
	var chains []summary.Chain
	if item.View.GetLastIndex() != item.View.GetRegisteredIndex() && s.Book.HasLostLine(row.ID) { // any line may be its replacement
		chains = []summary.Chain{{Acquired: []string{summary.Added}}}
	}
	for open := []*records.Record{top}; len(open) > 0; open = append(open[1:], open[0].Parts...) {
		g := open[0].Goods
		goods.Parts = slices.Grow(goods.Parts, 1+len(g.GetBill()))
		whole := statedPart(telling.MatterOf(g), g.GetOrigin())
		whole.Description = g.GetDescription()
		for _, id := range g.GetOutsideIds() {
			whole.Numbers = append(whole.Numbers, rules.OutsideID{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number})
		}
		if goods.Parts = append(goods.Parts, whole); open[0].ID == row.ID {
			goods.Numbers = whole.Numbers
		}
		for i, line := range g.GetBill() {
			p := statedPart(telling.MatterOf(line), line.Origin)
			p.Line, p.Description, p.Chains = i+1, line.Description, chains
			goods.Parts = append(goods.Parts, p)
		}
	}
	return format.PaperName(row.Name, goods)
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

// LineName returns PaperName for a line of an invoice, with the figures that the book corrects.
func LineName(s *Service, row *book.Row) string {
	c := unrecorded.FigureConcern(s.unrecorded.Figures(row.ID))
	if c.Changes == nil {
		return PaperName(s, row)
	}
	return words.Join(". ", PaperName(s, row), "By the seller's word, "+telling.Correction(c))
}

// Labels names goods. It describes those that have no stock number.
func Labels(lines []*Item) (labels []string) {
	for _, line := range lines {
		label := line.Label
		if line.Stock == "" {
			label += " (" + line.What() + ")"
		}
		labels = append(labels, label)
	}
	return labels
}
