package stocklist

import "slices"

const onePiece = "one"

var askUncounted = &Question{
	Key: KeyUncounted, Text: "Some lines have no quantity. How many of each do you have?", Choices: []string{onePiece, Skip},
	Labels: map[string]string{onePiece: "one piece", Skip: "none, or not known: leave them out"},
}

// askCount returns the question for a table without quantities. It offers the unread columns of whole numbers.
func (t *table) askCount() *Question {
	if t.countQuestion == nil {
		q := &Question{
			Key: KeyCount, Text: "No column is known to have the quantity. How many pieces does a line stand for?",
			Choices: []string{onePiece}, Labels: map[string]string{onePiece: "one piece"},
		}
		for _, c := range t.columns {
			mayCount := c.role.meaning == "" && (c.field == nil || c.means("note")) && c.filled > 0 && c.share(isCount) >= 80
			if mayCount {
				q.Choices = append(q.Choices, c.name())
				q.Labels[c.name()] = "as many as column " + quoted(c.name()) + " says"
			}
		}
		t.countQuestion = q
	}
	return t.countQuestion
}

// assumeQuantity handles a row of jewelry that has no quantity.
func (r *reading) assumeQuantity() {
	columns := r.byRole["quantity"]
	hasCount := slices.ContainsFunc(columns, func(c *column) bool { return hasDigit(r.cells.Cell(c.index)) })
	form := r.Register.Form
	needsNoQuantity := hasCount || r.isLong || r.isExported() || form != finished && form != component
	if needsNoQuantity {
		return
	}
	q := askUncounted
	if columns == nil {
		q = r.askCount()
	}
	switch r.list.answers[q.Key] {
	case Skip:
		r.skip = "no quantity"
	case onePiece:
		r.assume("pieces", "one piece a line", asAnswered, nil)
	default:
		r.assume("pieces", "one piece a line", unsaid, q)
	}
}
