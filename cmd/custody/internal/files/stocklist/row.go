package stocklist

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/assemble"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/cells"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/doubt"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// rowsOfTable reads the rows. It holds a piece back until it has seen whether the rows below may list more of its stones.
func rowsOfTable(t *table.Table) iter.Seq[*draft.Reading] {
	if !t.HasGoods || t.Shop != nil || t.IsExport() { // there the layout is known
		return rowsUnderHeadings(t)
	}
	return func(yield func(*draft.Reading) bool) {
		var held []*draft.Reading // a piece, and the bad lines below it
		release := func() bool {
			rows := held
			held = held[:0]
			return !slices.ContainsFunc(rows, func(r *draft.Reading) bool { return !yield(r) })
		}
		for r := range rowsUnderHeadings(t) {
			if len(held) > 0 && doubt.MayContinuePiece(r, held[0]) {
				piece := held[0]
				row := cells.Reader{Table: t, Cells: piece.Cells, More: piece.More, StrayLine: r.Line}
				held[0] = readRow(draft.Start(row, piece.Heading, slices.Clone(piece.Captions)))
			}
			isStillLooking := len(held) > 0 && len(held) < heldRowsMax && held[0].StrayLine == 0
			mayPrecedeStray := isStillLooking && len(r.Problems) > 0 && r.Stock == ""
			if !mayPrecedeStray && !release() {
				return
			}
			isPiece := r.Goods && r.Register.Form == terms.Finished && len(r.Problems) == 0
			if isPiece || mayPrecedeStray {
				held = append(held, r)
			} else if !yield(r) {
				return
			}
		}
		release()
	}
}

// heldRowsMax limits how far below a piece its stray stones are looked for.
const heldRowsMax = 32

// rowsUnderHeadings reads each row under the heading that was last above it.
func rowsUnderHeadings(t *table.Table) iter.Seq[*draft.Reading] {
	return func(yield func(*draft.Reading) bool) {
		heading := t.TitleKind
		var headings []table.Caption
		for group := range cells.Groups(t) {
			row := group[0]
			r := readRow(draft.Start(cells.Reader{Table: t, Cells: cells.FillSpans(t, row), More: group[1:]}, heading, slices.Concat(t.Titles, headings)))
			if isNote(r) && !t.FootnoteLines[row.Line] {
				if !isShape(row) {
					headings = cells.NextHeadings(headings, table.RowText(row))
				}
				if kind := parse.Mentions(strings.Join(row.Cells, " ")); kind.Nature != 0 || kind.Material != 0 && !isShape(row) {
					kind.Nature = cmp.Or(kind.Nature, heading.Nature)
					heading = kind
				}
			}
			if !yield(r) {
				return
			}
		}
	}
}

func isShape(row sheet.Row) bool { return terms.ReadBy(parse.Shape)(strings.Join(row.Cells, " ")) }

// readRow reads the row, and applies the shop's answer for it.
func readRow(start draft.Reading) *draft.Reading {
	r := readAndCheck(start)
	if !r.Goods {
		r = withOwnAnswer(r, start)
	}
	nameTrueSpecies(r.Register)
	return r
}

// readOnce returns the row as loose stones or, if anything shows that it is not, as jewelry or metal.
func readOnce(start draft.Reading) *draft.Reading {
	start.Jewelry = assemble.NeedsBill(&start)
	r := start
	if !r.Jewelry {
		if growthQuestions, ok := assemble.Loose(&r); ok {
			doubt.CheckLoose(&r, growthQuestions)
			assemble.FinishLoose(&r)
		}
		if r.Jewelry && r.Mapping.Rows.IsLoose() {
			r.Jewelry = false // NeedsBill has found no kind of jewelry in the row
		}
		start.MeantLoose = false
	}
	if r.Jewelry {
		r = start
		if b := assemble.Bill(&r); b != nil {
			doubt.CheckBill(b)
			assemble.FinishBill(b)
		}
	}
	doubt.WarnOfCopiedAmounts(&r)
	doubt.ApplyLimits(&r)
	return &r
}

// readAndCheck reads the row, leniently if its mapping is confirmed, and holds the record against the row.
func readAndCheck(start draft.Reading) (r *draft.Reading) {
	if start.IsConfirmed {
		r = readLeniently(start)
	} else {
		r = readOnce(start)
	}
	doubt.CheckRecord(r)
	if r.Goods || mayNeedReview(r) {
		citeCells(r)
	}
	return r
}

// readLeniently sets aside each cell of a confirmed column that cannot be read and tries again, so that the row records
// less and is doubtful. The row stays bad only if it would say something false without the cell.
func readLeniently(start draft.Reading) *draft.Reading {
	var questions []*dialog.Question
	for {
		r := readOnce(start)
		doubt.CheckLooseRules(r) // a cell that breaks a rule may be dispensable; the review checks all other rows, once
		questions = append(questions, r.Questions...)
		dispensable := dispensableCells(r)
		if dispensable == nil {
			settleQuestions(r, questions)
			return r
		}
		start.Unread, start.RivalWeights = slices.Concat(start.Unread, dispensable), r.RivalWeights
		for _, c := range dispensable {
			if c.Plays("stones") { // its weight must not go to another stone
				start.UnreadGroups = append(slices.Clip(start.UnreadGroups), c.Role.Slot)
			}
		}
	}
}

// mayNeedReview reports whether loose stones are in doubt, or may have an answer. Other rows need no id.
func mayNeedReview(r *draft.Reading) bool {
	return len(r.Problems) > 0 || !r.Materials.Sure() || r.MayHaveAnswer() || listsAllRows(r.Table)
}

// reviewedRowsMax is the most rows of a table whose review has all of them. A dealer's feed of diamonds can be far longer.
const reviewedRowsMax = 5_000

// listsAllRows reports whether the review has the loose stones that are sure, too.
func listsAllRows(t *table.Table) bool {
	return t.List.Reviewed && t.IsConfirmed && t.RowsCount <= reviewedRowsMax
}

// dispensableCells returns the columns with a problem that the row can do without.
func dispensableCells(r *draft.Reading) (found []*table.Column) {
	mustStayBad := len(r.Problems) == 0 || r.Cells.Broken > 0 || r.Cells.Unsaved != nil || r.IsHeader()
	if mustStayBad {
		return nil
	}
	for _, p := range r.Problems {
		if p.Column == 0 {
			continue
		}
		c := r.Columns[p.Column-1]
		awaitsAnswer := slices.ContainsFunc(r.Questions, func(q *dialog.Question) bool { return q.Column == c.Number })
		isDispensable := !awaitsAnswer && !isEssential(r, c) && !slices.Contains(r.Unread, c) && !slices.Contains(found, c)
		if isDispensable {
			found = append(found, c)
		}
	}
	return found
}

// isEssential reports whether the row would be recorded wrongly without a cell. A piece can have parts of unknown
// weight, kind or nature. Loose stones cannot.
func isEssential(r *draft.Reading, c *table.Column) bool {
	isNeededByAnyRow := r.Cells.Cell(c.Index) == "" || c.Ignored || c.Use.Meaning == "note" || c.Plays("name", "description") ||
		c.Means("stock", "status", "owner", "shipped", "quantity-unit", "acquired", "weight-unit")
	if isNeededByAnyRow {
		return true
	}
	return r.MeantLoose && (c.Means("carat", "stage") || c.Plays("carat", "total-carat", "stones", "materials") || r.SpeaksOfNature(c))
}

// settleQuestions keeps a question about one row from blocking the list, and asks once about a word in several cells.
func settleQuestions(r *draft.Reading, questions []*dialog.Question) {
	blocking := r.Blocking
	r.Blocking, r.Questions = nil, nil
	for _, q := range blocking {
		isOfOddRow := q.Key == dialog.KeySpecies && (r.HasGoods || r.HasGems || r.NamesGems)
		switch {
		case q.Key == dialog.KeyMetal:
			questions = append(questions, q.AsOptional())
		case q.IsOfList() && r.List.Answers[q.Key] == "" && !isOfOddRow:
			r.Blocking = append(r.Blocking, q)
		case strings.HasPrefix(q.Key, dialog.KeyTreatment+":"):
			r.Mark(readout.UnclearTreatment)
			questions = append(questions, q)
		default:
			r.Fail(nil, "an answer to this: "+strings.TrimSuffix(q.Text, "?"))
			questions = append(questions, q.AsOptional())
		}
	}

	troubled := slices.Clone(r.Unread)
	for _, p := range r.Problems {
		if p.Column > 0 && p.Column <= len(r.Columns) {
			troubled = append(troubled, r.Columns[p.Column-1])
		}
	}
	for _, pair := range r.RivalWeights {
		if !dialog.IsTyped(r.Answer) {
			r.Mark(readout.Competing, r.Cite(pair[0])+" and "+r.Cite(pair[1])+" weigh the same thing; keep one of the two columns as a note")
		}
		troubled = slices.DeleteFunc(troubled, func(c *table.Column) bool { return slices.Contains(pair[:], c) })
	}
	for _, c := range troubled {
		text, cell := r.Cells.Cell(c.Index), r.Cite(c)
		if shorthand := r.ShorthandIn(c); shorthand != nil {
			r.Mark(readout.UnknownWords, shorthand...)
			questions = slices.DeleteFunc(questions, func(q *dialog.Question) bool { return strings.HasSuffix(q.Key, ":"+text) })
		} else if r.IsUnread(c) && !dialog.IsTyped(r.Answer) {
			r.Mark(readout.UnusedCell, cell)
		}
		if r.IsUnread(c) {
			r.Warn("a cell that is not understood is not recorded, and is kept in your private book", cell)
		}
	}
	for _, q := range questions {
		if q.Key == dialog.KeySpecies {
			q = q.AsOptional()
		}
		if !slices.ContainsFunc(r.Questions, func(other *dialog.Question) bool { return other.Key == q.Key }) {
			r.Questions = append(r.Questions, q)
		}
	}
}

// citeCells adds the cited cells to the row's source. The row's id is known by then, and does not depend on them.
func citeCells(r *draft.Reading) {
	if !r.Goods {
		r.ID = r.RowID()
	}
	for _, c := range r.Columns {
		describesLoose := !r.Goods && (c.StatesStone() || c.Means("name", "carat", "pieces", "shape", "measurements"))
		if !describesLoose && !slices.Contains(r.Cited, c) && !r.IsUnread(c) {
			continue
		}
		cell := readout.SourceCell{Header: c.Name(), Text: words.OneLine(terms.PlainText(r.Cells.Cell(c.Index)))}
		if cell.Text != "" && !slices.Contains(r.Materials.Source, cell) {
			r.Materials.Source = append(r.Materials.Source, cell)
		}
	}
}

// withOwnAnswer applies the shop's answer for a row of loose stones. Only a row that needs a look keeps its id.
func withOwnAnswer(r *draft.Reading, start draft.Reading) *draft.Reading {
	r.Answer = r.OwnAnswer("")
	needsNoEntry := func() bool {
		return r.Answer == "" && r.Materials.Sure() && len(r.Problems) == 0 && !listsAllRows(r.Table)
	}
	switch {
	case dialog.IsTyped(r.Answer):
		start.ID, start.MeantLoose, start.Looks = r.ID, true, r.Looks
		return readAndCheck(start)
	case r.Answer == dialog.Skip:
		r.Skip = "left out, as you said"
	case needsNoEntry():
		r.ID, r.Materials = "", readout.Materials{}
		return r
	}
	if len(r.Problems) == 0 { // otherwise the kind of stone may be a mere default
		r.Materials.Text = looseText(r)
	}
	return r
}

// looseText returns loose stones as they can be edited.
func looseText(r *draft.Reading) string {
	g := r.GemNames.Goods(r.Register)
	s := draft.StoneLine{Part: parse.Part{
		Material: g.Material, Species: g.Description.GetSpecies(), Nature: g.Nature, Rough: g.Stage == terms.Rough,
		Count: g.Count, Micrograms: g.Mass.GetMicrograms(), Treatments: g.Treatments.GetCodes(),
	}}
	if len(g.Origin) == 1 && g.Origin[0].Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED {
		s.Countries = g.Origin[0].Countries
	}
	return s.Text()
}
