package assemble

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// readVariations keeps the alternatives of a listing from being read as the parts of one piece.
func readVariations(b *draft.Bill) {
	if b.Shop == nil {
		return
	}
	v := b.Shop.Variations(b.Cells)
	metals := differing(v.Options, func(text string) any { return parse.MergeMetals(parse.Metals(text)) })
	stones := differing(v.Options, func(text string) any {
		if parse.MassUnit(text) == "ct" {
			return text
		}
		return fmt.Sprint(parse.Stones(text), parse.Mentions(text).Nature)
	})
	if v.SKUs != nil {
		b.Warn("variations with one quantity become one item; an order that names one of their SKUs will not find it", words.Some(v.SKUs, 3, "and"))
	}
	if metals == nil && stones == nil && !v.Listed {
		return
	}
	if metals != nil {
		b.Metals = nil
	}
	if stones != nil {
		b.Stones = nil
	}
	b.Incomplete = b.Incomplete || metals != nil || stones != nil
	switch b.List.Answers[dialog.KeyVariants] {
	case dialog.Skip:
		b.Skip = "variations with one quantity, as you said"
	case "":
		found := slices.Concat(metals, stones)
		if found == nil {
			found = v.SKUs
		}
		b.Fail(nil, "a row for each, or to be told how they go in").Got = "one quantity for the variations " + terms.Quoted(strings.Join(found, ", "))
		b.Questions = append(b.Questions, dialog.AskVariants)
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
