package table

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// This file presets the meanings of columns that their neighbors or a web shop's profile explain.

// These match the keys of headers.
var (
	shippedHeader = lazyregexp.New(`^((qty|quantity|pcs|units)?(shipped|delivered|shpd)(qty|quantity)?|shipqty|qtyship)$`)
	unitHeader    = lazyregexp.New(`^(stock|qty|quantity|sales|purchase)?(uom|um|units?|unitofmeasure(ment)?)$`)
	perCaratKey   = lazyregexp.New(`^((pcs|pieces|stones)(per)?|per)ct$`)
	chargeHeader  = lazyregexp.New(`^rhodium(plating|cost|charges?)?$|labou?r`)
)

// presetAmounts recognizes such columns by their header, their cells and the columns beside them.
func (t headerReader) presetAmounts() {
	has := func(fits func(*Column) bool) bool { return slices.ContainsFunc(t.Columns, fits) }
	hasRole := func(meanings ...string) bool {
		return has(func(c *Column) bool { return c.Filled > 0 && slices.Contains(meanings, ReadRole(c.Text).Meaning) })
	}
	isOrdered := func(c *Column) bool { return c.MayMean("quantity") || strings.Contains(c.Key, "ordered") }
	isOnHand := func(c *Column) bool { return c.MayMean("in-stock") && !c.MayMean("stock") }
	done := map[string]bool{} // a repeated header is looked at once
	for _, c := range t.Columns {
		if c.Preset != "" || t.Stated(c) != "" || done[c.Key] {
			continue
		}
		done[c.Key] = true
		replacesOrdered := func() bool {
			return shippedHeader.MatchString(c.Key) && (c.Share(terms.IsCount) >= 80 || c.Filled == 0 && t.hasZero(c)) &&
				has(isOrdered) && !has(isOnHand)
		}
		isUnitOfQuantity := func() bool {
			return unitHeader.MatchString(c.Key) && c.Filled > 0 && c.Share(terms.HasDigit) < 50 && (has(isOrdered) || has(isOnHand))
		}
		isMakersCharge := func() bool {
			return chargeHeader.MatchString(c.Key) && c.Candidates == nil && c.Share(terms.IsPrice) == 100 && c.Share(terms.IsYesNo) < 100
		}
		switch {
		case replacesOrdered():
			c.Preset = "shipped"
		case isUnitOfQuantity():
			isWeightUnit := func(text string) bool { return isMassUnit(text) || parse.Unit(text) == "pt" }
			hasWeights := hasRole("weight", "carat", "gross-weight", "metal-weight", "fine-weight", "materials") ||
				has(func(c *Column) bool { return c.MayMean("carat") })
			if c.Share(isWeightUnit) < 50 || !hasWeights {
				c.Preset = "quantity-unit"
			}
		case isMakersCharge():
			c.Preset, c.IsCharge = "note", true
		case perCaratKey.MatchString(c.Key) && (c.Key != "perct" || t.countsStonesPerCarat(c)):
			c.Preset = "stones-per-carat"
			if at := slices.IndexFunc(t.Columns, func(o *Column) bool { return o.Key == "rate" }); at >= 0 && c.Key == "perct" {
				t.Columns[at].Preset = "price-per-carat"
			}
		}
	}
}

func (t headerReader) hasZero(c *Column) bool {
	for row := range t.Rows {
		if row.Cell(c.Index) == "0" {
			return true
		}
	}
	return false
}

// countsStonesPerCarat tells "Per ct" from a price: in most rows, that many stones of the row's size weigh one carat.
func (t headerReader) countsStonesPerCarat(c *Column) bool {
	at := slices.IndexFunc(t.Columns, func(o *Column) bool { return o.MayMean("measurements") })
	fitting := 0
	for row := range t.Rows {
		if at < 0 {
			break
		}
		size, _ := parse.Measurements(row.Cell(at))
		count, _ := strconv.ParseFloat(row.Cell(c.Index), 64)
		const roundDiamond = 0.0037 // carats, for each cubed millimeter of its diameter
		if carats := count * roundDiamond * math.Pow(float64(size[0])/1000, 3); carats > 0.4 && carats < 2.5 {
			fitting++
		}
	}
	return fitting*2 > c.Filled
}

func (c *Column) IsAmount() bool {
	return c.Plays("carat", "total-carat", "pieces", "weight", "gross-weight", "metal-weight", "fine-weight") || c.Means("carat", "pieces")
}

// applyProfile presets the meanings that the shop has not given to other columns.
func (t headerReader) applyProfile() {
	for _, c := range t.Columns {
		uniform := c.Share(func(text string) bool { return parse.Key(text) == parse.Key(c.Samples[0]) }) == 100
		c.Preset = t.Shop.Meaning(c.Index, uniform)
		if c.Preset != "" && !dialog.FieldNamed(c.Preset).Many && t.List.Answers.NamesColumn(c.Preset) {
			c.Preset = "note"
		}
	}
}

// DescribeProfile adds to the preview what the profile did.
func (t *Table) DescribeProfile() {
	p := t.List.Preview
	p.Profile = t.Shop.Name
	for line, name := range t.Shop.NoStock {
		p.Skipped++
		p.Warn(readout.Place{Sheet: t.Source.Name, Line: line}, "skipped: a service, a bundle or the heading of variants", terms.Quoted(name))
	}
	if t.Shop.Locations != nil {
		p.Warn(readout.Place{}, "the quantity is the sum of "+telling.List(t.Shop.Locations, "and"), "")
	}
}
