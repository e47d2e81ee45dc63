package stocklist

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// This file has the columns and cells that change what another column's weight or count means.

// These match the keys of headers.
var (
	shippedHeader = lazyregexp.New(`^((qty|quantity|pcs|units)?(shipped|delivered|shpd)(qty|quantity)?|shipqty|qtyship)$`)
	unitHeader    = lazyregexp.New(`^(stock|qty|quantity|sales|purchase)?(uom|um|units?|unitofmeasure(ment)?)$`)
	perCaratKey   = lazyregexp.New(`^((pcs|pieces|stones)(per)?|per)ct$`)
	chargeHeader  = lazyregexp.New(`^rhodium(plating|cost|charges?)?$|labou?r`)
)

// presetAmounts recognizes such columns by their header, their cells and the columns beside them.
func (t headerReader) presetAmounts() {
	has := func(fits func(*column) bool) bool { return slices.ContainsFunc(t.columns, fits) }
	hasRole := func(meanings ...string) bool {
		return has(func(c *column) bool { return c.filled > 0 && slices.Contains(meanings, readRole(c.text).meaning) })
	}
	isOrdered := func(c *column) bool { return c.mayMean("quantity") || strings.Contains(c.key, "ordered") }
	isOnHand := func(c *column) bool { return c.mayMean("in-stock") && !c.mayMean("stock") }
	done := map[string]bool{} // a repeated header is looked at once
	for _, c := range t.columns {
		if c.preset != "" || t.stated(c) != "" || done[c.key] {
			continue
		}
		done[c.key] = true
		replacesOrdered := func() bool {
			return shippedHeader.MatchString(c.key) && (c.share(isCount) >= 80 || c.filled == 0 && t.hasZero(c)) &&
				has(isOrdered) && !has(isOnHand)
		}
		isUnitOfQuantity := func() bool {
			return unitHeader.MatchString(c.key) && c.filled > 0 && c.share(hasDigit) < 50 && (has(isOrdered) || has(isOnHand))
		}
		isMakersCharge := func() bool {
			return chargeHeader.MatchString(c.key) && c.candidates == nil && c.share(isPrice) == 100 && c.share(isYesNo) < 100
		}
		switch {
		case replacesOrdered():
			c.preset = "shipped"
		case isUnitOfQuantity():
			isWeightUnit := func(text string) bool { return isMassUnit(text) || parse.Unit(text) == "pt" }
			hasWeights := hasRole("weight", "carat", "gross-weight", "metal-weight", "fine-weight", "materials") ||
				has(func(c *column) bool { return c.mayMean("carat") })
			if c.share(isWeightUnit) < 50 || !hasWeights {
				c.preset = "quantity-unit"
			}
		case isMakersCharge():
			c.preset, c.isCharge = "note", true
		case perCaratKey.MatchString(c.key) && (c.key != "perct" || t.countsStonesPerCarat(c)):
			c.preset = "stones-per-carat"
			if at := slices.IndexFunc(t.columns, func(o *column) bool { return o.key == "rate" }); at >= 0 && c.key == "perct" {
				t.columns[at].preset = "price-per-carat"
			}
		}
	}
}

func (t headerReader) hasZero(c *column) bool {
	for row := range t.rows {
		if row.Cell(c.index) == "0" {
			return true
		}
	}
	return false
}

// countsStonesPerCarat tells "Per ct" from a price: in most rows, that many stones of the row's size weigh one carat.
func (t headerReader) countsStonesPerCarat(c *column) bool {
	at := slices.IndexFunc(t.columns, func(o *column) bool { return o.mayMean("measurements") })
	fitting := 0
	for row := range t.rows {
		if at < 0 {
			break
		}
		size, _ := parse.Measurements(row.Cell(at))
		count, _ := strconv.ParseFloat(row.Cell(c.index), 64)
		const roundDiamond = 0.0037 // carats, for each cubed millimeter of its diameter
		if carats := count * roundDiamond * math.Pow(float64(size[0])/1000, 3); carats > 0.4 && carats < 2.5 {
			fitting++
		}
	}
	return fitting*2 > c.filled
}

// preferShipped makes the shipped quantity the only one that counts.
func (t *table) preferShipped() {
	if shipped := t.byField["shipped"]; shipped != nil {
		t.byRole["quantity"], t.byField["quantity"], t.byField["in-stock"] = shipped, shipped, nil
	}
}

// checkShipped refuses a row that does not say how much of it has come.
func (r *reading) checkShipped(c *column) {
	isLeftOpen := c != nil && c.means("shipped") && !hasDigit(r.cells.Cell(c.index)) && r.text(c) == ""
	if isLeftOpen {
		r.fail(c, "the number of pieces that were shipped, or 0")
	}
}

// quantityUnit returns the unit of the row's quantity, and asks about one that is not known.
func (r *reading) quantityUnit() (*column, parse.QuantityUnit) {
	c, text := r.cell("quantity-unit")
	if text != "" {
		if unit, known := parse.QuantityUnitOf(text); known {
			return c, unit
		}
		r.askCell(c, "a unit such as piece, dozen, foot or gram", "piece", "dozen", "gross", "length")
	}
	return c, parse.QuantityUnit{Pieces: 1}
}

// timesPieces saturates above the largest count, which the rules then refuse.
func timesPieces(count, factor uint32) uint32 {
	return uint32(min(uint64(count)*uint64(factor), ledger.PiecesMax+1))
}

// splitRepeatedGroups numbers the stone groups of a table that repeats its headers: Stone, Stone Wt, Stone, Stone Wt.
func (t *guess) splitRepeatedGroups() {
	twins := map[string][]*column{}
	repeats := map[string]int{} // how often the weight of a slot stands in the table
	for _, c := range t.columns {
		header := strings.ToLower(strings.TrimSuffix(c.text, numberAfterPoint.FindString(c.text)))
		isNoTwin := t.stated(c) != "" || c.preset != "" || header == "" || twins[header] == nil && header != strings.ToLower(c.text)
		if isNoTwin {
			continue
		}
		twins[header] = append(twins[header], c)
		if first := twins[header][0]; first.plays("carat") {
			repeats[first.role.slot] = max(repeats[first.role.slot], len(twins[header]))
		}
	}
	for _, columns := range twins {
		shared := columns[0].role
		if f := columns[0].field; shared.meaning == "" && f != nil {
			shared.meaning = rolesOfFields[f.name]
		}
		if shared.meaning == "quantity" && len(columns) == repeats[shared.slot] {
			shared.meaning = "pieces"
		}
		isNoRepeatedGroup := !t.hasGoods || len(columns) < 2 || len(columns) != repeats[shared.slot] || !IsOfStones(shared.meaning)
		if isNoRepeatedGroup {
			continue
		}
		for n, c := range columns {
			c.role = shared
			c.role.slot = words.Join(" ", shared.slot, strconv.Itoa(n+1))
		}
	}
}

// numberAfterPoint matches what programs add to a header that occurs again, as in "Stone Wt.1".
var numberAfterPoint = lazyregexp.New(`\.\d+$`)

const sharedAmount = "it may be that of several kinds of stone"

// accountsFor reports whether a weight or count only repeats what is known of one of the lines, or of all together.
func accountsFor(lines []*stoneLine, amount *stoneLine) bool {
	repeats := func(p parse.Part) bool {
		return (amount.Micrograms == 0 || amount.Micrograms == p.Micrograms) && (amount.Count == 0 || amount.Count == p.Count)
	}
	var sum parse.Part
	for _, s := range lines {
		if repeats(s.Part) {
			return true
		}
		sum.Micrograms, sum.Count = sum.Micrograms+s.Micrograms, sum.Count+s.Count
	}
	return repeats(sum)
}

var diamondTotal = lazyregexp.New(`(?i)tdw|dtw`)

func (c *column) isAmount() bool {
	return c.plays("carat", "total-carat", "pieces", "weight", "gross-weight", "metal-weight", "fine-weight") || c.means("carat", "pieces")
}

// withoutCopiedAmounts returns a row without the weights, counts and stock number that it has from merged cells.
func (t *table) withoutCopiedAmounts(row sheet.Row) sheet.Row {
	row.Cells = slices.Clone(row.Cells)
	for _, index := range row.Copied {
		if index < len(t.columns) && (t.columns[index].isAmount() || t.columns[index] == t.keyColumn()) {
			row.Cells[index] = ""
		}
	}
	return row
}

// warnOfCopiedAmounts doubts a weight that is merged over several items, since it may be that of all together.
func (r *reading) warnOfCopiedAmounts() {
	for _, index := range r.cells.Copied {
		if index < len(r.columns) && r.columns[index].isAmount() && !IsTyped(r.answer) {
			r.doubtCell(UnclearAmount, r.columns[index])
			r.warn("a weight or count that is merged over several rows is recorded for each of them", r.cite(r.columns[index]))
		}
	}
}

// fillSpans copies a cell that is merged across columns into those that ask for the same thing, such as the origins of
// two stone groups. A country that is merged into the column of mines is no mine.
func (t *table) fillSpans(row sheet.Row) sheet.Row {
	if row.Spans == nil || row.Filled() == 1 {
		return row
	}
	row.Cells = append(slices.Clone(row.Cells), make([]string, max(len(t.columns)-len(row.Cells), 0))...)
	next := 0 // ranges do not overlap, except in a damaged file
	for _, span := range slices.SortedFunc(slices.Values(row.Spans), func(a, b sheet.Span) int { return a.First - b.First }) {
		for next = max(next, span.First+1); next <= span.Last && next < len(t.columns); next++ {
			first, c := t.columns[span.First], t.columns[next]
			asksTheSame := first.role.meaning != "" && c.plays(first.role.meaning) && !c.isAmount() || first.means("x") && c.means("y")
			if asksTheSame {
				row.Cells[next] = row.Cells[span.First]
			}
		}
	}
	return row
}
