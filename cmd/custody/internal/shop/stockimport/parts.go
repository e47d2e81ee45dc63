package stockimport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Fields of differences that concern no single part.
const (
	Quantity = "quantity"
	Supplier = "supplier"
	Invoice  = "invoice"

	fieldCost      = "cost"
	fieldMaterials = "materials"
	fieldWeight    = "weight"
	fieldPart      = "part" // one is added or gone
	noPart         = "none"
)

var comparedValues = slices.Concat([]string{"material", "nature", "weight", "count", "treatments"}, typedgoods.SourceNames)

// comparison holds a row against a record, part by part.
type comparison struct {
	row      *readout.Row
	was, now typedgoods.Values
	// reworded means that the row names its parts in other words than before, so that an omission counts.
	reworded bool
	// withdrawable has the subjects that the record has from a list, and that the row decides. Their omission counts.
	withdrawable []subject

	found []Difference
	fix   typedgoods.Values // turns the record into the row
}

func compareParts(row *readout.Row, goods *custodyv1.ItemRegister, k *known) *comparison {
	listed, l := row.Register, k.lot
	c := &comparison{
		row: row, was: typedgoods.ValuesOf(goods), now: typedgoods.ValuesOf(listed),
		reworded: l.isReworded(row), withdrawable: l.withdrawable(row, goods), fix: typedgoods.Values{},
	}
	const piece = custodyv1.Form_FORM_PIECE
	switch {
	case goods.Form == piece && listed.Form == piece:
		c.bill(goods.Bill, listed.Bill)
	case goods.Form != piece && listed.Form != piece:
		if format.IsJewelryOrMetal(goods) { // the quantity is compared by itself
			delete(c.now, "count")
			c.now["weight"] = ""
			if each := weightOfOne(listed); each != weightOfOne(goods) {
				c.fix["weight"] = vocabulary.Decimal(each*uint64(max(goods.Count, 1)), custodyv1.Unit_UNIT_GRAM) + " g"
			}
		}
		c.line(pairedPart{line: typedgoods.AsLine(goods)})
		for _, name := range slices.Concat(typedgoods.GradeNames, typedgoods.NumberNames) {
			if c.now[name] != "" && c.now[name] != c.was[name] {
				c.fix[name] = c.now[name]
			}
		}
	}
	if k.isWholeDelivery() { // a part has the country through its lot, and not in its own record
		c.value(pairedPart{}, string(readout.MadeIn))
	}
	return c
}

func weightOfOne(g *custodyv1.ItemRegister) uint64 {
	return g.Mass.GetMicrograms() / uint64(max(g.Count, 1))
}

// pair returns the listed line for each recorded one, or -1. Lines may have moved, so the closest go first.
func (c *comparison) pair(was, now []*custodyv1.BillLine) []int {
	pairs := slices.Repeat([]int{-1}, len(was))
	for _, names := range [][]string{comparedValues, {"material", "weight"}, {"material", "nature"}, {"material"}, nil} {
		for i := range was {
			for j := range now {
				differs := func(name string) bool {
					return c.was[typedgoods.LinePrefix(i+1)+name] != c.now[typedgoods.LinePrefix(j+1)+name]
				}
				if pairs[i] < 0 && !slices.Contains(pairs, j) && !slices.ContainsFunc(names, differs) && nounOf(was[i]) == nounOf(now[j]) {
					pairs[i] = j
				}
			}
		}
	}
	return pairs
}

// nounOf returns the metal or stone of a line, such as "gold".
func nounOf(line *custodyv1.BillLine) string {
	return format.Materials(&custodyv1.ItemRegister{Bill: []*custodyv1.BillLine{line}})[0]
}

func (c *comparison) bill(was, now []*custodyv1.BillLine) {
	pairs := c.pair(was, now)
	next := len(was)
	for j, line := range now {
		if slices.Contains(pairs, j) {
			continue
		}
		next++
		c.found = append(c.found, Difference{Field: fieldPart, Was: noPart, Now: c.now[typedgoods.LinePrefix(j+1)+"material"], named: true})
		for _, name := range typedgoods.MatterNames {
			if value := c.now[typedgoods.LinePrefix(j+1)+name]; value != "" && (name != "stage" || telling.IsStone(line.Material)) {
				c.fix[typedgoods.LinePrefix(next)+name] = value
			}
		}
	}
	for i, j := range pairs {
		own := typedgoods.LinePrefix(i + 1)
		if j >= 0 {
			c.line(pairedPart{line: was[i], noun: nounOf(was[i]), own: own, listed: typedgoods.LinePrefix(j + 1)})
		} else if c.reworded || next > len(was) && !c.row.Register.BillIncomplete {
			c.found = append(c.found, Difference{Field: fieldPart, Was: c.was[own+"material"], Now: noPart, named: true})
			c.fix[own+"material"] = ""
		}
	}
	otherParts := slices.ContainsFunc(c.found, func(d Difference) bool { return d.Field == fieldPart })
	if otherParts {
		c.fix["bill-incomplete"] = c.now["bill-incomplete"]
	}
	if c.now["weight"] == "" || len(c.fix) == 0 && c.now["weight"] == c.was["weight"] {
		return
	}
	c.fix["weight"] = c.now["weight"]
	for i, j := range pairs { // the weight of metal follows from the others
		if own := typedgoods.LinePrefix(i + 1); j >= 0 && otherParts && was[i].Material == custodyv1.Material_MATERIAL_METAL {
			c.fix[own+"weight"] = c.now[typedgoods.LinePrefix(j+1)+"weight"]
		}
	}
	c.hideDerivedWeight(now)
}

// hideDerivedWeight omits the weight of the only metal if another weight explains it.
func (c *comparison) hideDerivedWeight(bill []*custodyv1.BillLine) {
	metals := slices.DeleteFunc(slices.Clone(bill), func(l *custodyv1.BillLine) bool { return l.Material != custodyv1.Material_MATERIAL_METAL })
	if len(metals) == 1 && (len(c.found) > 1 || c.now["weight"] != c.was["weight"]) {
		c.found = slices.DeleteFunc(c.found, func(d Difference) bool { return d.Field == nounOf(metals[0])+" weight" })
	}
}

// pairedPart is a recorded line, with the prefixes of its values in the record and in the row.
type pairedPart struct {
	line              *custodyv1.BillLine
	noun, own, listed string
}

func (c *comparison) line(p pairedPart) {
	for _, name := range comparedValues {
		c.value(p, name)
	}
}

// value compares one value of a part. An empty cell differs from nothing.
func (c *comparison) value(p pairedPart, name string) {
	was, now := c.was[p.own+name], c.now[p.listed+name]
	if was == now {
		return
	}
	d := Difference{Field: words.Join(" ", p.noun, name), Was: was, Now: cmp.Or(now, "unknown"), named: name == "material"}
	d.subject, d.value = subjectOf(name, p.line), p.own+name
	becomesGrown := c.now[p.listed+"nature"] == words.InFull(custodyv1.Nature_NATURE_LAB_GROWN) && p.line.GetNature() != custodyv1.Nature_NATURE_LAB_GROWN
	d.isForced = name == "origin" && becomesGrown
	omitsOnlyFineness := name == "material" && strings.HasPrefix(was, now+" ") && !c.reworded
	isLeftOut := now == "" && !d.isForced && !slices.Contains(c.withdrawable, d.subject) && !c.doubts(name)
	if isLeftOut || omitsOnlyFineness {
		return
	}
	if name == "material" && p.noun != "" {
		d.Field = "fineness"
	}
	c.fix[d.value] = now
	c.found = append(c.found, d)
}

// doubts reports whether new words cast doubt on a value that the row leaves unknown.
func (c *comparison) doubts(name string) bool {
	return c.reworded && slices.ContainsFunc(c.row.Materials.Doubts, func(d readout.MaterialDoubt) bool {
		return d.Code == readout.UnclearNature && name == "nature" || d.Code == readout.UnclearAmount && (name == "count" || name == "weight")
	})
}
