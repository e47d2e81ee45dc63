package paper

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lines lists the parts that are wanted, or all, and returns their mass; 0 if some of it is unknown.
func (d *Document) lines(items []*provenance.Item, wanted func(provenance.Part) bool) (total uint64) {
	unweighed := false
	for _, item := range items {
		for _, part := range item.Parts() {
			if part.Unlisted {
				d.warn("item %s: its list of parts is incomplete; nothing is known of the rest", d.itemName(part.Item))
			}
			if wanted != nil && !wanted(part) {
				continue
			}
			d.Lines = append(d.Lines, d.line(part))
			d.doubts(part)
			total = provenance.Sum(total, part.Matter.Mass)
			unweighed = unweighed || part.Matter.Mass == 0
			d.Total = d.weight(total)
		}
	}
	if !unweighed {
		return total
	}
	if total > 0 {
		d.Total = "more than " + d.Total
	}
	return 0
}

// doubts warns of what is unknown about a listed part, and of what speaks against it.
func (d *Document) doubts(part provenance.Part) {
	if part.Matter.Mass == 0 && !part.Unlisted {
		d.warn("%s: its weight is not known", d.name(part))
	}
	if part.Matter.NatureUnknown() {
		d.warn("%s: whether it is natural is not known", d.name(part))
	}
	for _, u := range part.Item.OwnUpheldDisputes() {
		d.warn("%s: %s", d.name(part), telling.Upheld(u.Ground))
	}
	for _, c := range part.Components {
		for _, w := range c.Origin().Warnings {
			d.warn("%s: %s", d.name(part), strings.TrimSuffix(telling.Names{InWords: d.details.InWords}.Warning(w), "."))
		}
	}
}

// weight writes all masses of a form in one unit, so that a reader can add them up.
func (d *Document) weight(micrograms uint64) string {
	if d.Kind == Transfer {
		return telling.TagWeight(micrograms, custodyv1.Material_MATERIAL_METAL)
	}
	return telling.TagWeight(micrograms, custodyv1.Material_MATERIAL_DIAMOND)
}

func (d *Document) line(part provenance.Part) Line {
	m := part.Matter
	l := Line{Item: d.name(part)}
	l.Numbers = strings.Join(telling.PartNumbers(part), ", ")
	var metals []custodyv1.Metal
	for _, c := range m.Composition {
		metals = append(metals, c.Metal)
	}
	l.What = telling.Material(m, metals...)
	l.Count = telling.Pieces(m)
	l.Mass = telling.GoodsWeight(m.Mass, m.Material)
	l.Origin = d.origin(part.Components)
	if d.details.InWords {
		l.What = telling.PartName(part)
		l.Mass = d.weight(m.Mass)
	}
	return l
}

// origin says where a part is from, as the record has it.
func (d *Document) origin(components []provenance.Component) string {
	if len(components) == 0 {
		return "not known"
	}
	var texts []string
	for _, c := range components {
		c.Source = c.Said()
		text := vocabulary.Word(c.Kind)
		if c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN {
			text = "not known"
		} else {
			if c.Countries != "" {
				text += " in " + d.countries(c, " or ")
			}
			level := vocabulary.Word(c.Level)
			if c.Reported != nil {
				level += ", reported on " + telling.Names{InWords: d.details.InWords}.Date(c.Reported.Document.RecordedAt)
			}
			text += " (" + level + ")"
		}
		if c.Refiner != "" {
			text += ", refiner " + telling.Refiner(c.Source)
		}
		if !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, "; ")
}

func (d *Document) countries(c provenance.Component, separator string) string {
	list := strings.Fields(c.Countries)
	for i, code := range list {
		list[i] = telling.Names{InWords: d.details.InWords}.Countries(code, "")
	}
	return strings.Join(list, separator)
}

func (d *Document) name(part provenance.Part) string {
	if part.Line > 0 {
		return fmt.Sprintf("%s, line %d", d.itemName(part.Item), part.Line)
	}
	return d.itemName(part.Item)
}

// itemName in words is the stock number, or else enough of the id to find the item.
func (d *Document) itemName(item *provenance.Item) string {
	if d.details.InWords {
		return cmp.Or(d.details.StockNumbers[item.ID], item.ID.String()[:8])
	}
	return item.ID.String()
}
