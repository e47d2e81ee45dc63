package stocklist

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// excludesLocation reports whether the shop's answers keep a column out of a catalog's quantity.
func (a Answers) excludesLocation(header string) bool {
	if own := a[ColumnKey(header)]; own != "" {
		return own != "in-stock"
	}
	return a.namesColumn("in-stock") || a.namesColumn("quantity")
}

func (a Answers) namesColumn(meaning string) bool {
	for key, value := range a {
		if value == meaning && strings.HasPrefix(key, columnPrefix) {
			return true
		}
	}
	return false
}

// applyProfile presets the meanings that the shop has not given to other columns.
func (t *table) applyProfile() {
	for _, c := range t.columns {
		uniform := c.share(func(text string) bool { return parse.Key(text) == parse.Key(c.samples[0]) }) == 100
		c.preset = t.shop.Meaning(c.index, uniform)
		if c.preset != "" && !fieldNamed(c.preset).many && t.list.answers.namesColumn(c.preset) {
			c.preset = "note"
		}
	}
}

// describeProfile adds to the preview what the profile did.
func (t *table) describeProfile() {
	p := t.list.Preview
	p.Profile = t.shop.Name
	for line, name := range t.shop.NoStock {
		p.Skipped++
		p.warn(Place{t.sheet.Name, line}, "skipped: a service, a bundle or the heading of variants", quoted(name))
	}
	if t.shop.Locations != nil {
		p.warn(Place{}, "the quantity is the sum of "+telling.List(t.shop.Locations, "and"), "")
	}
}
