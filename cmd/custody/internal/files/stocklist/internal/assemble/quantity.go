package assemble

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
)

// readQuantity returns how many equal pieces the row stands for.
func readQuantity(r *draft.Reading) uint32 {
	if count, err := parse.Count(r.ExportedCell("pieces")); err == nil {
		r.IsCounted = true
		return max(count, 1)
	}
	for _, c := range r.ByRole["quantity"] {
		text := r.Cells.Cell(c.Index)
		checkShipped(r, c)
		switch count, err := parse.Count(text); {
		case r.IsLong && !c.Means("in-stock"):
		case strings.HasPrefix(text, "-") && terms.HasDigit(text), err == nil && count == 0:
			r.Skip = "none in stock"
		case r.Text(c) != "" && r.Accept(c, err):
			if r.IsCounted = true; count > 1 {
				r.QuantityColumn = c
				return count
			}
		}
	}
	return 1
}

// askCount returns the question for a table without quantities. It offers the unread columns of whole numbers.
func askCount(t *table.Table) *dialog.Question {
	if t.CountQuestion == nil {
		q := &dialog.Question{
			Key: dialog.KeyCount, Text: "No column is known to have the quantity. How many pieces does a line stand for?",
			Choices: []string{dialog.OnePiece}, Labels: map[string]string{dialog.OnePiece: "one piece"},
		}
		for _, c := range t.Columns {
			mayCount := c.Role.Meaning == "" && (c.Field == nil || c.Means("note")) && c.Filled > 0 && c.Share(terms.IsCount) >= 80
			if mayCount {
				q.Choices = append(q.Choices, c.Name())
				q.Labels[c.Name()] = "as many as column " + terms.Quoted(c.Name()) + " says"
			}
		}
		t.CountQuestion = q
	}
	return t.CountQuestion
}

// assumeQuantity handles a row of jewelry that has no quantity.
func assumeQuantity(r *draft.Reading) {
	columns := r.ByRole["quantity"]
	hasCount := slices.ContainsFunc(columns, func(c *table.Column) bool { return terms.HasDigit(r.Cells.Cell(c.Index)) })
	form := r.Register.Form
	needsNoQuantity := hasCount || r.IsLong || r.IsExported() || form != terms.Finished && form != terms.Component
	if needsNoQuantity {
		return
	}
	q := dialog.AskUncounted
	if columns == nil {
		q = askCount(r.Table)
	}
	switch r.List.Answers[q.Key] {
	case dialog.Skip:
		r.Skip = "no quantity"
	case dialog.OnePiece:
		r.Assume("pieces", "one piece a line", readout.AsAnswered, nil)
	default:
		r.Assume("pieces", "one piece a line", readout.Unsaid, q)
	}
}

// checkShipped refuses a row that does not say how much of it has come.
func checkShipped(r *draft.Reading, c *table.Column) {
	isLeftOpen := c != nil && c.Means("shipped") && !terms.HasDigit(r.Cells.Cell(c.Index)) && r.Text(c) == ""
	if isLeftOpen {
		r.Fail(c, "the number of pieces that were shipped, or 0")
	}
}

// quantityUnit returns the unit of the row's quantity, and asks about one that is not known.
func quantityUnit(r *draft.Reading) (*table.Column, parse.QuantityUnit) {
	c, text := r.Cell("quantity-unit")
	if text != "" {
		if unit, known := parse.QuantityUnitOf(text); known {
			return c, unit
		}
		r.AskCell(c, "a unit such as piece, dozen, foot or gram", "piece", "dozen", "gross", "length")
	}
	return c, parse.QuantityUnit{Pieces: 1}
}

// timesPieces saturates above the largest count, which the rules then refuse.
func timesPieces(count, factor uint32) uint32 {
	return uint32(min(uint64(count)*uint64(factor), ledger.PiecesMax+1))
}

const sharedAmount = "it may be that of several kinds of stone"

// accountsFor reports whether a weight or count only repeats what is known of one of the lines, or of all together.
func accountsFor(lines []*draft.StoneLine, amount *draft.StoneLine) bool {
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
