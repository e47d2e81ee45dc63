package tradeform

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// goods is an item of a form.
type goods struct {
	Goods
	about Point
}

// part is a part of an item of a form.
type part struct {
	*summary.Part
	about      Point
	route      PartRoute
	wasDiamond bool                   // before an amendment
	components []provenance.Component // nil without the entries
	correction string                 // both values of what the issuer corrects, or ""
}

// addGoods adds an item with its parts and concerns.
func (d *Document) addGoods(item Goods) {
	s := item.Summary
	id := item.ID.String()
	whole := Point{Item: id, Subject: "item " + d.itemName(item.ID)}
	d.goods = append(d.goods, goods{item, whole})
	subjects := []string{whole.Subject}
	var entries []provenance.Part
	if item.entries != nil {
		entries = item.entries.Parts()
	}
	d.parts = slices.Grow(d.parts, len(s.Parts))
	for i, route := range RoutesOf(s) {
		p := part{Part: &s.Parts[i], route: route, wasDiamond: slices.ContainsFunc(s.Concerns.OfPart(i+1), amendsDiamond)}
		p.about = Point{Item: id, Subject: d.itemName(item.ID), Concern: summary.Concern{Part: i + 1}}
		p.correction = correctionOf(s, i, d.details.Corrections[item.ID])
		if i < len(entries) {
			p.about.Subject = d.name(entries[i])
			p.components = entries[i].Components
		} else if len(s.Parts) > 1 {
			p.about.Subject += ", part " + strconv.Itoa(i+1)
		}
		d.parts = append(d.parts, p)
		subjects = append(subjects, p.about.Subject)
	}
	d.Concerns.AddIn(id, s, s.Concerns.Public())
	worded := telling.ConcernsOf(s).Adverse()
	isForCustomer := d.goesToCustomer(item)
	for i, c := range telling.WithoutRecalculations(s).Concerns.Public().Adverse() {
		if isForCustomer {
			worded[i] = telling.WithoutLot(worded[i])
		}
		point := Point{id, c, subjects[c.Part], telling.Clause(worded[i])}
		if isForCustomer && telling.IsCalm(s, c) {
			d.addCalm(point, whole.Subject, telling.CalmLine(s, c, d.countries[d.details.From]))
		}
		d.Points = append(d.Points, point)
	}
}

// correctionOf words those corrections of goods that are about the part with an index.
func correctionOf(goods *summary.Summary, index int, corrections summary.Concerns) string {
	var ofPart summary.Concern
	for _, c := range corrections {
		of := c.Changes[0].Of
		if c.Part == index+1 || c.Part == 0 && (of == "" || of == summary.MaterialOf(goods.Parts[index].Matter)) {
			ofPart.Changes = append(ofPart.Changes, c.Changes...)
		}
	}
	return telling.Correction(ofPart)
}

// amendsDiamond reports whether a concern is an amendment that dropped a diamond, or made it something else.
func amendsDiamond(c summary.Concern) bool {
	return c.Code == summary.Amended && slices.ContainsFunc(c.Changes, func(change summary.Change) bool {
		return change.Field == summary.FieldMaterial && change.Was == "diamond"
	})
}

// lines lists the parts that are wanted, or all, and returns their mass; 0 if some of it is unknown.
func (d *Document) lines(wanted func(rules.Matter) bool) (total uint64) {
	unweighed := false
	for _, p := range d.parts {
		if p.Unlisted {
			d.raise(PartsUnlisted, p.about)
		}
		if wanted != nil && !wanted(p.Matter) {
			continue
		}
		if p.Matter.Mass == 0 && !p.Unlisted {
			d.raise(WeightUnknown, p.about)
		}
		if p.Matter.NatureUnknown() {
			d.raise(NatureUnknown, p.about)
		}
		line := d.line(p)
		line.What += telling.NatureMark(*p.Part)
		if p.correction != "" {
			line.What += "; the seller corrects the record: " + p.correction
		}
		d.Lines = append(d.Lines, line)
		total = provenance.Sum(total, p.Matter.Mass)
		unweighed = unweighed || p.Matter.Mass == 0
		d.Total = d.weight(total)
	}
	if !unweighed {
		return total
	}
	if total > 0 {
		d.Total = "more than " + d.Total
	}
	return 0
}

// diamondLines lists the diamonds that the form is about.
func (d *Document) diamondLines() {
	switch d.lines(d.Kind.Lists); {
	case len(d.Lines) > 0:
	case d.Kind == UKGrown:
		d.raise(NoGrownDiamond, Point{})
	default:
		d.raise(NoDiamond, Point{})
	}
}

// weight writes all masses of a form in one unit, so that a reader can add them up.
func (d *Document) weight(micrograms uint64) string {
	unit := custodyv1.Material_MATERIAL_DIAMOND
	if d.Kind == Transfer {
		unit = custodyv1.Material_MATERIAL_METAL
	}
	return telling.Tag{Scale: d.details.InWords}.Weight(micrograms, unit, 1)
}

// sum writes a mass in grams that may leave out unweighed goods. It is exact unless the form is in words.
func (d *Document) sum(micrograms uint64, unweighed bool) string {
	if !d.details.InWords || micrograms == 0 {
		return telling.SumWeight(micrograms, unweighed, 0)
	}
	text := telling.ScaleWeight(micrograms, custodyv1.Material_MATERIAL_METAL)
	if unweighed {
		return "more than " + text
	}
	return text
}

func (d *Document) line(p part) Line {
	m := p.Matter
	l := Line{Item: p.about.Subject, Treatments: telling.TreatmentWords(p.Treatments()), Route: p.route.String()}
	if l.Route != "" && p.Derived && d.Kind.Destination() != "" {
		l.Route += " (in no order, and including what the goods were made of, such as the rough)"
	}
	l.Numbers = strings.Join(telling.NumbersOf(p.Numbers), ", ")
	var metals []custodyv1.Metal
	for _, c := range m.Composition {
		metals = append(metals, c.Metal)
	}
	l.What = telling.Material(m, metals...)
	l.Count = telling.Pieces(m)
	l.Mass = telling.GoodsWeight(m.Mass, m.Material)
	l.Origin = d.origin(p.Origins)
	if d.details.InWords {
		l.What = telling.PartNameOf(*p.Part)
		l.Mass = d.weight(m.Mass)
	}
	return l
}

// origin says where a part is from, as the record has it.
func (d *Document) origin(origins []summary.Origin) string {
	if len(origins) == 0 {
		return "not known"
	}
	var texts []string
	for _, o := range origins {
		text := "not known"
		if !o.Unknown() {
			level := vocabulary.Word(o.Level)
			if reported := d.names().Reported(o); reported != "" {
				level += ", " + reported
			}
			text = d.names().Place(o) + " (" + level + ")"
		}
		text = strings.Join(append([]string{text}, telling.Refining(o)...), ", ")
		if !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, "; ")
}

func (d *Document) names() telling.Names { return telling.Names{InWords: d.details.InWords} }

func (d *Document) name(part provenance.Part) string {
	if part.Line > 0 {
		return fmt.Sprintf("%s, line %d", d.itemName(part.Item.ID), part.Line)
	}
	return d.itemName(part.Item.ID)
}

// itemName in words is the stock number, or else enough of the id to find the item.
func (d *Document) itemName(item ledger.ItemID) string {
	if d.details.InWords {
		return cmp.Or(d.details.StockNumbers[item], item.String()[:8])
	}
	return item.String()
}
