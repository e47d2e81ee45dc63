package cells

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// findCaptions sorts notes into footnotes, which name their rows by a mark or stock number, and titles, which
// stand above or below all rows. The remaining notes are headings.
func findCaptions(t *table.Table) {
	t.Titles = table.AppendCaption(nil, table.NewTitle("the sheet name", t.Source.Name))
	t.Footnotes = map[string][]table.Caption{}
	t.FootnoteLines = map[int]bool{}
	t.TitleKind = parse.Mentions(t.Source.Name)
	notes := slices.Concat(t.Above, t.Notes)
	if len(notes) == 0 {
		return
	}
	used := map[string]bool{}
	lastLine := 0
	for row := range t.Rows {
		if !t.IsNoteRow(row) && !parse.Total(row.Cell(0)) {
			lastLine = row.Line
			for _, mark := range Marks(t, row) {
				used[mark] = true
			}
		}
	}
	for _, row := range notes {
		text := table.RowText(row)
		marks := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,;:", r) })
		marks = slices.DeleteFunc(marks, func(word string) bool { return !terms.HasDigit(word) || terms.IsWeight(word) })
		if mark := typedgoods.NoteMark.FindString(text); !strings.HasSuffix(text, mark) {
			marks = append(marks, mark)
		}
		note := table.NewCaption("the footnote", text)
		for _, mark := range marks {
			if used[mark] {
				t.Footnotes[mark] = table.AppendCaption(t.Footnotes[mark], note)
				t.FootnoteLines[row.Line] = true
			}
		}
		switch {
		case t.FootnoteLines[row.Line]:
		case row.Line < t.HeaderLine:
			t.TitleKind = t.TitleKind.With(parse.Mentions(text))
			t.Titles = table.AppendCaption(t.Titles, table.NewTitle("the title", text))
		case row.Line > lastLine:
			t.Titles = table.AppendCaption(t.Titles, table.NewTitle("the closing note", text))
		}
	}
}

// Marks returns all that a footnote can name a row by.
func Marks(t *table.Table, row sheet.Row) (marks []string) {
	if c := t.Column("stock"); c != nil {
		marks = append(marks, row.Cell(c.Index))
	}
	for _, text := range row.Cells {
		if strings.ContainsAny(text, "*†‡^¹²³⁴([") && !terms.IsMeasurements(text) {
			marks = append(marks, typedgoods.NoteMark.FindAllString(text, table.CaptionsMax)...)
		}
	}
	return marks
}

// NextHeadings returns the headings in force below a new one. Jewelry and stones last until other goods are named.
func NextHeadings(before []table.Caption, text string) (after []table.Caption) {
	next := table.NewCaption("the heading", text)
	namesNoOtherGoods := next.Kind.Material == 0 && next.Kind.Species == "" && next.Kind.Nature != terms.Natural &&
		!strings.Contains(strings.ToLower(text), "loose")
	if namesNoOtherGoods {
		for _, c := range before {
			if c.Kind.Jewelry || c.Kind.Species != "" || c.Kind.Nature > terms.Natural {
				after = append(after, c)
			}
		}
	}
	return table.AppendCaption(after, next)
}
