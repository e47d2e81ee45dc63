package sheet

import (
	"slices"
	"strings"
	"unicode"
)

// headerRowsMax is how far down a header is looked for.
const headerRowsMax = 60

// Header finds the first row with the most different known headers, and counts those. If none is known, it gives the
// first of the widest rows. It passes over the rows of a table that has begun, whatever words they have.
func (s *Sheet) Header(known func(header string) bool) (header Row, count int) {
	var rows []candidate
	for row := range s.Rows {
		if rows = append(rows, newCandidate(row, known)); len(rows) == headerRowsMax {
			break
		}
	}
	if rows == nil {
		return Row{}, 0
	}
	rows = append(rows, candidate{}) // Every row then has a next one.
	best := 0
	for i, row := range rows[:len(rows)-1] {
		top := rows[best]
		ranksHigher := row.count > top.count || top.count == 0 && row.Filled() > top.Filled()
		if ranksHigher && !row.hasFiguresUnder(top) && !row.hasWordsUnder(top, rows[best+1], rows[i+1]) {
			best = i
		}
	}
	return rows[best].Row, rows[best].count
}

// candidate is a row that may be the header.
type candidate struct {
	Row
	known   []int // the columns with a known header
	figures []int // the columns with a number, an amount, a date or a stock number
	count   int   // of different known headers, so that a row of tick marks counts once
}

func newCandidate(row Row, known func(string) bool) candidate {
	c := candidate{Row: row}
	different := map[string]bool{}
	for at, cell := range row.Cells {
		if cell != "" && known(cell) {
			c.known = append(c.known, at)
			different[strings.ToLower(cell)] = true
		} else if isFigure(cell) {
			c.figures = append(c.figures, at)
		}
	}
	c.count = len(different)
	return c
}

// isFigure reports whether a cell has a digit, and no more letters than a unit or a currency.
func isFigure(cell string) bool {
	letters := 0
	for _, r := range cell {
		if unicode.IsLetter(r) {
			letters++
		}
	}
	return letters <= 3 && strings.ContainsFunc(cell, unicode.IsDigit)
}

// hasFiguresUnder reports whether a row's figures show that it belongs to the table that top heads.
func (c candidate) hasFiguresUnder(top candidate) bool {
	isNarrowTitle := 2*top.Filled() <= c.Filled()
	if isNarrowTitle || len(c.figures) <= len(top.figures) {
		return false
	}
	// A header may have a figure too, such as a year. Most of its other cells are then known.
	isMostlyKnown := 2*c.count > c.Filled()
	return shareColumn(top.known, c.figures) || !isMostlyKnown
}

// hasWordsUnder reports whether a row fits into the table that top heads, and has a value under each known header.
// first is the row after top, and next is the row after this one.
func (c candidate) hasWordsUnder(top, first, next candidate) bool {
	isHeaded := top.count > 0 && top.figures == nil && first.Line == top.Line+1
	headsFigures := shareColumn(c.known, next.figures)
	if !isHeaded || headsFigures || shareColumn(top.known, c.known) {
		return false
	}
	for at, cell := range c.Cells {
		if cell != "" && top.Cell(at) == "" {
			return false
		}
	}
	return true
}

// shareColumn reports whether two sorted lists of columns have one in common.
func shareColumn(some, others []int) bool {
	return slices.ContainsFunc(some, func(at int) bool {
		_, found := slices.BinarySearch(others, at)
		return found
	})
}
