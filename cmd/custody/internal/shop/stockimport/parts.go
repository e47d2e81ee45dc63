package stockimport

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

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

	setLines int // how many of the last recorded lines are in items that are set in the piece
	// joined has, by the number of a recorded line, the further lines that the row counts with it as one.
	joined map[int][]int

	found []Difference
	fix   typedgoods.Values // turns the record into the row
}

// inFormOf returns the row of a mounting as loose metal if the goods are that, since earlier releases registered it so.
// It returns any other row as it is.
func inFormOf(row *readout.Row, goods *custodyv1.ItemRegister) *readout.Row {
	piece := row.Register
	isOneMetal := len(piece.Bill) == 1 && !piece.BillIncomplete && piece.Bill[0].Composition != nil
	if goods.Form != custodyv1.Form_FORM_PART || !isOneMetal {
		return row
	}
	metal := *row
	metal.Register = proto.CloneOf(piece)
	typedgoods.SetLine(metal.Register, piece.Bill[0])
	metal.Register.Form, metal.Register.Count, metal.Register.Bill = goods.Form, piece.Count, nil
	return &metal
}

func compareParts(row *readout.Row, goods *custodyv1.ItemRegister, k *known) *comparison {
	row = inFormOf(row, goods)
	listed, l := row.Register, k.lot
	c := &comparison{
		row: row, was: typedgoods.ValuesOf(goods), now: typedgoods.ValuesOf(listed),
		reworded: l.isReworded(row), withdrawable: l.withdrawable(row, goods), fix: typedgoods.Values{}, setLines: len(k.setLines),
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
		if becomesRough(goods, listed) {
			c.fix["stage"] = c.now["stage"]
		}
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

// becomesRough reports whether a row calls polished goods rough. Polished may be only the default, so the reverse is no difference.
func becomesRough(goods, listed *custodyv1.ItemRegister) bool {
	return listed.Stage == custodyv1.Stage_STAGE_ROUGH && goods.Stage == custodyv1.Stage_STAGE_POLISHED
}

func weightOfOne(g *custodyv1.ItemRegister) uint64 {
	return g.Mass.GetMicrograms() / uint64(max(g.Count, 1))
}

// pair returns the listed line for each recorded one, or -1. Lines may have moved, so the closest go first.
func (c *comparison) pair(was, now []*custodyv1.BillLine) []int {
	pairs := slices.Repeat([]int{-1}, len(was))
	for _, names := range [][]string{comparedValues, {"material", "weight"}, {"material", "nature"}, {"material"}, nil} {
		for n := range was {
			i := (n + len(was) - c.setLines) % len(was) // set items go first, since only the piece's own lines can be dropped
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
	isJoined := c.joinLines(was, now, pairs)
	for i, j := range pairs {
		if j < 0 && !isJoined[i] && c.isSet(i, was) {
			c.dropDerivedWeights(now)
		}
	}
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
			continue
		}
		// That a row does not mention a set item is no reason to doubt the bench work.
		isReplaced := next > len(was) && !c.row.Register.BillIncomplete
		isOmitted := !c.isSet(i, was) && (c.reworded || c.isDoubled(i, was, pairs))
		if !isJoined[i] && (isReplaced || isOmitted) {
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
			weight := c.now[typedgoods.LinePrefix(j+1)+"weight"]
			if isOwnLine := !c.isSet(i, was) && c.joined[i+1] == nil; isOwnLine || weight != "" && weight != c.was[own+"weight"] {
				c.fix[own+"weight"] = weight
			}
		}
	}
	c.hideDerivedWeight(now)
}

func (c *comparison) isSet(i int, bill []*custodyv1.BillLine) bool { return i >= len(bill)-c.setLines }

// isDoubled reports whether a line repeats a set item, and the row weighs the piece without that line.
func (c *comparison) isDoubled(i int, bill []*custodyv1.BillLine, pairs []int) bool {
	listedWeight := c.row.Register.Mass.GetMicrograms()
	isLighter := listedWeight > 0 && typedgoods.ExactWeight(listedWeight+bill[i].Mass.GetMicrograms(), 0) == c.was["weight"]
	for set := len(bill) - c.setLines; set < len(bill) && isLighter; set++ {
		if pairs[set] >= 0 && nounOf(bill[set]) == nounOf(bill[i]) {
			return true
		}
	}
	return false
}

// dropDerivedWeights forgets the weight that a row's metal has as the rest of the gross weight, which is too much if the row omits a part.
func (c *comparison) dropDerivedWeights(listed []*custodyv1.BillLine) {
	for j, line := range listed {
		hasAllWeight := line.Mass.GetMicrograms() == c.row.Register.Mass.GetMicrograms()
		if line.Material == custodyv1.Material_MATERIAL_METAL && (hasAllWeight || line.Mass.GetBasis() == custodyv1.MassBasis_MASS_BASIS_CALCULATED) {
			c.now[typedgoods.LinePrefix(j+1)+"weight"] = ""
		}
	}
}

// joinLines counts each recorded line that has no listed one with a paired line of the same material, and returns those lines.
// Bench work adds a line for each stone and each bit of gold, while a list names a material once.
func (c *comparison) joinLines(was, now []*custodyv1.BillLine, pairs []int) (isJoined map[int]bool) {
	if !slices.Contains(pairs, -1) {
		return nil
	}
	isJoined = map[int]bool{}
	for first, j := range pairs {
		own, listed := typedgoods.LinePrefix(first+1), typedgoods.LinePrefix(j+1)
		if j < 0 || c.now[listed+"weight"] != "" && c.now[listed+"weight"] == c.was[own+"weight"] {
			continue
		}
		group := []int{first}
		for i := range was {
			if pairs[i] < 0 && !isJoined[i] && c.was[typedgoods.LinePrefix(i+1)+"material"] == c.was[own+"material"] {
				group = append(group, i)
			}
		}
		if len(group) == 1 {
			continue
		}
		sum := c.sumOf(was, group, listed)
		addsUp := sum["weight"] != "" && sum["weight"] == c.now[listed+"weight"]
		hasSetItem := slices.ContainsFunc(group, func(i int) bool { return c.isSet(i, was) })
		if !addsUp && !hasSetItem && now[j].Material != custodyv1.Material_MATERIAL_METAL {
			continue // an earlier list had these stones apart, and this one may lack some
		}
		for name, value := range sum {
			c.was[own+name] = value
		}
		if c.joined == nil {
			c.joined = map[int][]int{}
		}
		for _, i := range group[1:] {
			isJoined[i] = true
			c.joined[first+1] = append(c.joined[first+1], i+1)
		}
	}
	return isJoined
}

// sumOf returns the values of several recorded lines as those of one. A listed origin that names all their countries is theirs.
func (c *comparison) sumOf(bill []*custodyv1.BillLine, group []int, listed string) typedgoods.Values {
	sum := typedgoods.Values{}
	for _, name := range comparedValues {
		var values []string
		for _, i := range group {
			values = append(values, cmp.Or(c.was[typedgoods.LinePrefix(i+1)+name], "unknown"))
		}
		slices.Sort(values)
		if sum[name] = strings.Join(slices.Compact(values), " and "); sum[name] == "unknown" {
			sum[name] = ""
		}
	}
	countries := func(text string) []string { return slices.Compact(slices.Sorted(strings.SplitSeq(text, "/"))) }
	var origins []string
	var lines []*custodyv1.BillLine
	var count uint32
	for _, i := range group {
		origins, lines = append(origins, c.was[typedgoods.LinePrefix(i+1)+"origin"]), append(lines, bill[i])
		count += max(bill[i].Count, 1)
	}
	if slices.Equal(countries(strings.Join(origins, "/")), countries(c.now[listed+"origin"])) {
		sum["origin"] = c.now[listed+"origin"]
	}
	pieces, _ := strconv.ParseUint(c.was["count"], 10, 32) // ValuesOf wrote it
	sum["weight"] = typedgoods.ExactWeight(typedgoods.BillMass(lines).GetMicrograms()/pieces, lines[0].Material)
	switch {
	case !telling.IsStone(lines[0].Material): // nobody counts the bits of metal in a piece
		sum["count"] = c.now[listed+"count"]
	case slices.ContainsFunc(lines, func(l *custodyv1.BillLine) bool { return l.Form == custodyv1.Form_FORM_BULK }):
		sum["count"] = ""
	default:
		sum["count"] = strconv.FormatUint(uint64(count)/pieces, 10)
	}
	return sum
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
