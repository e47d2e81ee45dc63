package stocklist

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// readAndCheck reads the row, leniently if its mapping is confirmed, and holds the record against the row.
func (start reading) readAndCheck() (r *reading) {
	if start.isConfirmed {
		r = start.readLeniently()
	} else {
		r = start.readOnce()
	}
	checkRecord(r)
	if r.goods || r.mayNeedReview() {
		r.citeCells()
	}
	return r
}

// readLeniently sets aside each cell of a confirmed column that cannot be read and tries again, so that the row records
// less and is doubtful. The row stays bad only if it would say something false without the cell.
func (start reading) readLeniently() *reading {
	var questions []*Question
	for {
		r := start.readOnce()
		r.checkLooseRules() // a cell that breaks a rule may be dispensable; the review checks all other rows, once
		questions = append(questions, r.questions...)
		dispensable := r.dispensableCells()
		if dispensable == nil {
			r.settleQuestions(questions)
			return r
		}
		start.unread, start.rivalWeights = slices.Concat(start.unread, dispensable), r.rivalWeights
		for _, c := range dispensable {
			if c.plays("stones") { // its weight must not go to another stone
				start.unreadGroups = append(slices.Clip(start.unreadGroups), c.role.slot)
			}
		}
	}
}

// mayNeedReview reports whether loose stones are in doubt, or may have an answer. Other rows need no id.
func (r *reading) mayNeedReview() bool {
	return len(r.problems) > 0 || !r.Materials.Sure() || r.mayHaveAnswer() || r.listsAllRows()
}

func (r *reading) mayHaveAnswer() bool {
	return r.trial != nil || r.list.mayHaveRowAnswers()
}

// reviewedRowsMax is the most rows of a table whose review has all of them. A dealer's feed of diamonds can be far longer.
const reviewedRowsMax = 5_000

// listsAllRows reports whether the review has the loose stones that are sure, too.
func (t *table) listsAllRows() bool {
	return t.list.Reviewed && t.isConfirmed && t.rowsCount <= reviewedRowsMax
}

// dispensableCells returns the columns with a problem that the row can do without.
func (r *reading) dispensableCells() (found []*column) {
	mustStayBad := len(r.problems) == 0 || r.cells.Broken > 0 || r.cells.Unsaved != nil || r.isHeader()
	if mustStayBad {
		return nil
	}
	for _, p := range r.problems {
		if p.Column == 0 {
			continue
		}
		c := r.columns[p.Column-1]
		awaitsAnswer := slices.ContainsFunc(r.questions, func(q *Question) bool { return q.Column == c.number })
		isDispensable := !awaitsAnswer && !r.isEssential(c) && !slices.Contains(r.unread, c) && !slices.Contains(found, c)
		if isDispensable {
			found = append(found, c)
		}
	}
	return found
}

// isEssential reports whether the row would be recorded wrongly without a cell. A piece can have parts of unknown
// weight, kind or nature. Loose stones cannot.
func (r *reading) isEssential(c *column) bool {
	isNeededByAnyRow := r.cells.Cell(c.index) == "" || c.ignored || c.use.Meaning == "note" || c.plays("name", "description") ||
		c.means("stock", "status", "owner", "shipped", "quantity-unit", "acquired", "weight-unit")
	if isNeededByAnyRow {
		return true
	}
	return r.meantLoose && (c.means("carat", "stage") || c.plays("carat", "total-carat", "stones", "materials") || r.speaksOfNature(c))
}

// settleQuestions keeps a question about one row from blocking the list, and asks once about a word in several cells.
func (r *reading) settleQuestions(questions []*Question) {
	blocking := r.blocking
	r.blocking, r.questions = nil, nil
	for _, q := range blocking {
		isOfOddRow := q.Key == KeySpecies && (r.hasGoods || r.hasGems || r.namesGems)
		switch {
		case q.Key == KeyMetal:
			questions = append(questions, q.optional())
		case q.isOfList() && r.list.answers[q.Key] == "" && !isOfOddRow:
			r.blocking = append(r.blocking, q)
		case strings.HasPrefix(q.Key, KeyTreatment+":"):
			r.mark(UnclearTreatment)
			questions = append(questions, q)
		default:
			r.fail(nil, "an answer to this: "+strings.TrimSuffix(q.Text, "?"))
			questions = append(questions, q.optional())
		}
	}

	troubled := slices.Clone(r.unread)
	for _, p := range r.problems {
		if p.Column > 0 && p.Column <= len(r.columns) {
			troubled = append(troubled, r.columns[p.Column-1])
		}
	}
	for _, pair := range r.rivalWeights {
		if !IsTyped(r.answer) {
			r.mark(Competing, r.cite(pair[0])+" and "+r.cite(pair[1])+" weigh the same thing; keep one of the two columns as a note")
		}
		troubled = slices.DeleteFunc(troubled, func(c *column) bool { return slices.Contains(pair[:], c) })
	}
	for _, c := range troubled {
		text, cell := r.cells.Cell(c.index), r.cite(c)
		if shorthand := r.shorthandIn(c); shorthand != nil {
			r.mark(UnknownWords, shorthand...)
			questions = slices.DeleteFunc(questions, func(q *Question) bool { return strings.HasSuffix(q.Key, ":"+text) })
		} else if r.isUnread(c) && !IsTyped(r.answer) {
			r.mark(UnusedCell, cell)
		}
		if r.isUnread(c) {
			r.warn("a cell that is not understood is not recorded, and is kept in your private book", cell)
		}
	}
	for _, q := range questions {
		if q.Key == KeySpecies {
			q = q.optional()
		}
		if !slices.ContainsFunc(r.questions, func(other *Question) bool { return other.Key == q.Key }) {
			r.questions = append(r.questions, q)
		}
	}
}

// cite returns a cell with its header, and has the review show it.
func (r *reading) cite(c *column) string {
	if !slices.Contains(r.cited, c) {
		r.cited = append(r.cited, c)
	}
	return c.name() + " " + quoted(words.OneLine(r.cells.Cell(c.index)))
}

// doubtCell marks the row for one of its cells.
func (r *reading) doubtCell(code DoubtCode, c *column) { r.mark(code, r.cite(c)) }

// citeCells adds the cited cells to the row's source. The row's id is known by then, and does not depend on them.
func (r *reading) citeCells() {
	if !r.goods {
		r.id = r.rowID()
	}
	for _, c := range r.columns {
		describesLoose := !r.goods && (c.statesStone() || c.means("name", "carat", "pieces", "shape", "measurements"))
		if !describesLoose && !slices.Contains(r.cited, c) && !r.isUnread(c) {
			continue
		}
		cell := SourceCell{c.name(), words.OneLine(plainText(r.cells.Cell(c.index)))}
		if cell.Text != "" && !slices.Contains(r.Materials.Source, cell) {
			r.Materials.Source = append(r.Materials.Source, cell)
		}
	}
}

// withOwnAnswer applies the shop's answer for a row of loose stones. Only a row that needs a look keeps its id.
func (r *reading) withOwnAnswer(start reading) *reading {
	r.answer = r.ownAnswer("")
	needsNoEntry := func() bool { return r.answer == "" && r.Materials.Sure() && len(r.problems) == 0 && !r.listsAllRows() }
	switch {
	case IsTyped(r.answer):
		start.id, start.meantLoose, start.looks = r.id, true, r.looks
		return start.readAndCheck()
	case r.answer == Skip:
		r.skip = "left out, as you said"
	case needsNoEntry():
		r.id, r.Materials = "", Materials{}
		return r
	}
	if len(r.problems) == 0 { // otherwise the kind of stone may be a mere default
		r.Materials.Text = r.looseText()
	}
	return r
}

// looseText returns loose stones as they can be edited.
func (r *reading) looseText() string {
	g := r.GemNames.Goods(r.Register)
	s := stoneLine{Part: parse.Part{
		Material: g.Material, Species: g.Description.GetSpecies(), Nature: g.Nature, Rough: g.Stage == rough,
		Count: g.Count, Micrograms: g.Mass.GetMicrograms(), Treatments: g.Treatments.GetCodes(),
	}}
	if len(g.Origin) == 1 && g.Origin[0].Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED {
		s.Countries = g.Origin[0].Countries
	}
	return s.text()
}
