package cells

import (
	"iter"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// billRowsMax is the most rows that one piece may have.
const billRowsMax = 256

// Groups yields each row with the rows below it that list further parts of the same piece.
func Groups(t *table.Table) iter.Seq[[]sheet.Row] {
	return func(yield func([]sheet.Row) bool) {
		var group []sheet.Row
		for row := range t.Rows {
			if !t.HasGoods {
				if !yield([]sheet.Row{row}) {
					return
				}
				continue
			}
			if group != nil && row.Copied != nil {
				// The further parts of a piece do not repeat the weights and counts that are merged over its rows.
				if own := withoutCopiedAmounts(t, row); continues(t, group, own) {
					row = own
				}
			}
			if group != nil && (len(group) == billRowsMax || !continues(t, group, row)) {
				if !yield(group) {
					return
				}
				group = nil
			}
			row.Cells = slices.Clone(row.Cells)
			group = append(group, row)
		}
		if group != nil {
			yield(group)
		}
	}
}

// continues reports whether a row has only further parts of the piece that a group begins.
func continues(t *table.Table, group []sheet.Row, row sheet.Row) bool {
	key, first := t.KeyColumn(), group[0]
	cannotContinue := key == nil || first.Cell(key.Index) == "" || t.Shop != nil
	if cannotContinue {
		return false
	}
	repeatsKey := row.Cell(key.Index) == first.Cell(key.Index)
	isOtherRow := !repeatsKey && row.Cell(key.Index) != "" || slices.ContainsFunc(row.Cells, parse.Total)
	if isOtherRow {
		return false
	}
	if repeatsKey && key.Plays("name") && !t.IsLong {
		return false // many pieces are called "Halo ring"
	}
	hasPart := false
	for _, c := range t.Columns {
		text := row.Cell(c.Index)
		namesPart := c.Plays(dialog.PartMeanings...) && (t.IsLong || !repeatsKey || !c.Plays("metal", "metal-weight"))
		switch {
		case c.IsEmpty(text):
		case namesPart:
			hasPart = hasPart || !repeatsKey || text != group[len(group)-1].Cell(c.Index)
		case t.IsLong && c.Plays("weight"):
			hasPart = hasPart || text != group[len(group)-1].Cell(c.Index)
		case text == first.Cell(c.Index), t.IsLong && !c.Plays("name", "gross-weight"):
		case c.Plays("name", "kind", "gross-weight", "weight", "metal", "metal-weight", "fineness"), c.Means(dialog.PriceFields...), c.Key == "ledgeritem":
			return false
		}
	}
	return hasPart && (t.IsLong || t.MarksGoods(first))
}

// withoutCopiedAmounts returns a row without the weights, counts and stock number that it has from merged cells.
func withoutCopiedAmounts(t *table.Table, row sheet.Row) sheet.Row {
	row.Cells = slices.Clone(row.Cells)
	for _, index := range row.Copied {
		if index < len(t.Columns) && (t.Columns[index].IsAmount() || t.Columns[index] == t.KeyColumn()) {
			row.Cells[index] = ""
		}
	}
	return row
}

// FillSpans copies a cell that is merged across columns into those that ask for the same thing, such as the origins of
// two stone groups. A country that is merged into the column of mines is no mine.
func FillSpans(t *table.Table, row sheet.Row) sheet.Row {
	if row.Spans == nil || row.Filled() == 1 {
		return row
	}
	row.Cells = append(slices.Clone(row.Cells), make([]string, max(len(t.Columns)-len(row.Cells), 0))...)
	next := 0 // ranges do not overlap, except in a damaged file
	for _, span := range slices.SortedFunc(slices.Values(row.Spans), func(a, b sheet.Span) int { return a.First - b.First }) {
		for next = max(next, span.First+1); next <= span.Last && next < len(t.Columns); next++ {
			first, c := t.Columns[span.First], t.Columns[next]
			asksTheSame := first.Role.Meaning != "" && c.Plays(first.Role.Meaning) && !c.IsAmount() || first.Means("x") && c.Means("y")
			if asksTheSame {
				row.Cells[next] = row.Cells[span.First]
			}
		}
	}
	return row
}
