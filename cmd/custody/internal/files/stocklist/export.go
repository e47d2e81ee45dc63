package stocklist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// excludesLocation reports whether the shop's answers keep a column out of a catalog's quantity.
func (a Answers) excludesLocation(header string) bool {
	if own := a[ColumnKey(header)]; own != "" {
		return own != "in-stock" && own != "quantity"
	}
	if count := a[KeyCount]; count != "" && count != onePiece {
		return !strings.EqualFold(count, header)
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
func (t headerReader) applyProfile() {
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

const together = "together"

var askVariants = &Question{
	Key: KeyVariants, Choices: []string{Skip, together},
	Text: "Some listings have one quantity for several variations, and the file does not say how many you have of each. How should they go in?",
	Labels: map[string]string{
		Skip:     "leave them out: I will list each variation in a row of its own",
		together: "as one item for each listing, without the materials in which its variations differ",
	},
}

// readVariations keeps the alternatives of a listing from being read as the parts of one piece.
func (b *bill) readVariations() {
	if b.shop == nil {
		return
	}
	v := b.shop.Variations(b.cells)
	metals := differing(v.Options, func(text string) any { return parse.MergeMetals(parse.Metals(text)) })
	stones := differing(v.Options, func(text string) any {
		if parse.MassUnit(text) == "ct" {
			return text
		}
		return fmt.Sprint(parse.Stones(text), parse.Mentions(text).Nature)
	})
	if v.SKUs != nil {
		b.warn("variations with one quantity become one item; an order that names one of their SKUs will not find it", words.Some(v.SKUs, 3, "and"))
	}
	if metals == nil && stones == nil && !v.Listed {
		return
	}
	if metals != nil {
		b.metals = nil
	}
	if stones != nil {
		b.stones = nil
	}
	b.incomplete = b.incomplete || metals != nil || stones != nil
	switch b.list.answers[KeyVariants] {
	case Skip:
		b.skip = "variations with one quantity, as you said"
	case "":
		found := slices.Concat(metals, stones)
		if found == nil {
			found = v.SKUs
		}
		b.fail(nil, "a row for each, or to be told how they go in").Got = "one quantity for the variations " + quoted(strings.Join(found, ", "))
		b.questions = append(b.questions, askVariants)
	}
}

// differing returns the values of the first option that are not all read alike.
func differing(options [][]string, read func(string) any) []string {
	for _, values := range options {
		first := fmt.Sprint(read(values[0]))
		if slices.ContainsFunc(values[1:], func(text string) bool { return fmt.Sprint(read(text)) != first }) {
			return values
		}
	}
	return nil
}
