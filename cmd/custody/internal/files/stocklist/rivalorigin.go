package stocklist

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/deploy/policies"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file chooses among several columns that give the origin of the same material.

// originColumn returns the column to read the origin from, or nil if there are no columns. The other cells stay in the
// private book. If cells name different origins, the row is refused until a person says which column is right.
func (r originReader) originColumn(columns []*column, nature custodyv1.Nature) *column {
	if len(columns) == 0 {
		return nil
	}
	chosen := columns[0]
	if len(columns) > 1 {
		chosen = r.chooseOrigin(columns, nature)
	}
	for _, c := range columns {
		if c != chosen {
			r.partly = append(r.partly, c)
		}
	}
	return chosen
}

func (r originReader) chooseOrigin(columns []*column, nature custodyv1.Nature) *column {
	var naming []*column
	var first *typedgoods.Origin
	differ := false
	for i, c := range columns {
		origin, err := r.peekOrigin(c, nature)
		if err != nil && (i == 0 || c.role.mined) {
			return c // reading this cell raises the question what it means
		}
		if origin == nil {
			continue
		}
		if naming = append(naming, c); first == nil {
			first = origin
		}
		differ = differ || origin.Kind != first.Kind || !slices.Equal(origin.Countries, first.Countries)
	}
	switch {
	case naming == nil: // reading a filled cell tells the shop why the cell is not recorded
		return columns[max(0, slices.IndexFunc(columns, func(c *column) bool { return r.cells.Cell(c.index) != "" }))]
	case differ:
		return r.askWhichOrigin(naming, nature)
	}
	return naming[0]
}

// peekOrigin returns the origin that a cell names, without asking or warning. It returns nil if the cell leaves the
// origin open, or if goods of this nature cannot have the origin. It returns an error if the cell cannot be read.
func (r *rowCells) peekOrigin(c *column, nature custodyv1.Nature) (*typedgoods.Origin, error) {
	cultivation, text := r.cultivationIn(c, nature)
	if nature != labGrown && cultivation == 0 && isGrown(text) {
		return &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN}, nil
	}
	if c.isEmpty(text) || c.statesNature(text) || cultivation != typedgoods.CultivationOf(nature) {
		return nil, nil
	}
	origin, err := c.parseOrigin(text)
	switch {
	case errors.Is(err, parse.ErrNoWord), origin.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN:
		return nil, nil
	case err != nil:
		return nil, err
	}
	slices.Sort(origin.Countries)
	return origin, nil
}

// askWhichOrigin returns the column that a person has chosen for the rows in which these columns differ.
// Without that answer it refuses the row, and returns any of the columns.
func (r originReader) askWhichOrigin(rivals []*column, nature custodyv1.Nature) *column {
	rivals = slices.SortedFunc(slices.Values(rivals), func(a, b *column) int { return a.index - b.index })
	var names []string
	for _, c := range rivals {
		name := words.OneLine(c.name())
		if slices.ContainsFunc(rivals, func(other *column) bool { return other != c && strings.EqualFold(other.text, c.text) }) {
			name = fmt.Sprint("column ", c.index+1)
		}
		names = append(names, name)
	}

	// The key has the form of an answer about a cell, because older releases share the book and refuse other keys.
	key := "origin:" + strings.ToLower(strings.Join(names, " or "))
	answer := r.list.answers[key]
	if at := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, answer) }); at >= 0 {
		r.warnOfSetAside(rivals[at], rivals, nature)
		r.waived = append(r.waived, rivals...)
		return rivals[at]
	}

	var cells []string
	for _, c := range rivals {
		cells = append(cells, r.cite(c))
	}
	r.mark(Competing, cells...)
	last := rivals[len(rivals)-1]
	r.ask(last, "one origin, but the row has "+telling.List(cells, "and"), &Question{
		Key: key, Column: last.number, Choices: names,
		Text: telling.List(names, "and") + " name different origins. Where they differ, which column says where the goods were mined or grown?",
	})
	return rivals[0]
}

// warnOfSetAside warns if a column that lost to the chosen one names a country that import rules list. One answer
// settles all rows, so the person may never have seen this row.
func (r originReader) warnOfSetAside(chosen *column, rivals []*column, nature custodyv1.Nature) {
	countriesIn := func(c *column) []string {
		if origin, err := r.peekOrigin(c, nature); err == nil && origin != nil {
			return origin.Countries
		}
		return nil
	}
	recorded := countriesIn(chosen)
	for _, c := range rivals {
		for _, country := range countriesIn(c) {
			if !slices.Contains(recorded, country) && policies.Mentions([]string{country}, nil) {
				r.warn(fmt.Sprintf("%s names %s, which import rules list; you chose %s, so that country is not recorded and not screened",
					words.OneLine(c.name()), telling.Country(country), words.OneLine(chosen.name())), r.cite(chosen))
			}
		}
	}
}
