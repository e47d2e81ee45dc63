package stockimport

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Headers of the workbook.
const (
	stockHeader     = "Stock number"
	sourceHeader    = "Your list says"
	materialsHeader = "Materials (edit these)"
	codeHeader      = "Row code (do not change)"
)

// rowCode has the row's id, a digest of its source, and one of its materials unless those were edited before.
// The letter keeps a spreadsheet from taking it for a number.
var rowCode = lazyregexp.New(`^r([0-9a-f]{20})-([0-9a-f]{8})-([0-9a-f]{8}|edited)$`)

// sourceDigest ignores what saving in another encoding may change.
func sourceDigest(text string) string {
	return digest(strings.Map(func(r rune) rune {
		if r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, text))
}

var instructions = [][]string{
	{"Edit only the column Materials."},
	{"Example: 14K gold 2.4 g; 12 diamonds 0.50 ct, from Canada"},
	{`End with "; ` + parse.MoreParts + `" if there may be more.`},
	{`Begin with "as a piece;", "as one stone;" or "as a parcel;" if the line is taken for something else.`},
	{`Put a stone's grades after it: diamond 1.01 ct, shape round, color G, clarity VS1, cut excellent`},
	{`Add "; gross weight 3.1 g" or "; quantity 3 instead of 2" to correct these. If your list has no quantity, add "; quantity 3".`},
	{`Write "skip" to leave a line out of the import.`},
	{"You may sort whole rows. A row that you delete is not confirmed."},
	{"Then import your list again, with this file as its edits."},
}

// WriteWorkbook writes the rows of a list whose file is Reviewed, the doubtful ones first.
func WriteWorkbook(w io.Writer, l *stocklist.List) error {
	t := sheet.Table{Name: "Review", Columns: []sheet.Column{
		{Header: stockHeader}, {Header: "Line", Number: true}, {Header: sourceHeader}, {Header: materialsHeader},
		{Header: NeedsLook.String()}, {Header: codeHeader},
	}}
	for _, r := range rowsOf(l) {
		source := fmt.Sprintf("%.4000s", r.sourceText())
		text := r.Text()
		state := digest(text)
		if r.Edited() {
			state = "edited"
		}
		if r.Answer == dialog.Skip || r.Answer == loose {
			text = r.Answer
		}
		why := r.Problem
		for _, d := range r.Materials.Doubts {
			why = words.Join("; ", why, d.String())
		}
		t.Rows = append(t.Rows, []string{r.Stock, strconv.Itoa(r.Line), source, text, why, "r" + r.ID + "-" + sourceDigest(source) + "-" + state})
	}
	return sheet.WriteTables(w, t, sheet.Table{Name: "Help", Columns: []sheet.Column{{Header: "How to edit"}}, Rows: instructions})
}

func columnOf(headers []string, header string) int {
	return slices.IndexFunc(headers, func(h string) bool { return parse.Key(h) == parse.Key(header) })
}

// IsWorkbook reports whether WriteWorkbook wrote the headers.
func IsWorkbook(headers []string) bool { return columnOf(headers, codeHeader) >= 0 }

// ReadWorkbook returns the answers in a workbook, which may have been saved as text. An untouched row is confirmed.
func ReadWorkbook(content []byte, encoding string) (dialog.Answers, error) {
	needed := []string{sourceHeader, materialsHeader, codeHeader}
	known := func(header string) bool { return columnOf(needed, header) >= 0 }
	sheets, err := sheet.Read(content, sheet.Format{Encoding: encoding}, known)
	if err != nil {
		return nil, err
	}
	answers := dialog.Answers{}
	found := false
	for _, s := range sheets {
		header, _ := s.Header(known)
		if slices.ContainsFunc(needed, func(h string) bool { return columnOf(header.Cells, h) < 0 }) {
			continue
		}
		found = true
		if err := readSheet(s, header, answers); err != nil {
			return nil, err
		}
	}
	if !found {
		return nil, fmt.Errorf("expected the workbook of a review, with the columns %q, %q and %q", sourceHeader, materialsHeader, codeHeader)
	}
	return answers, nil
}

func readSheet(s *sheet.Sheet, header sheet.Row, answers dialog.Answers) error {
	source := columnOf(header.Cells, sourceHeader)
	materials := columnOf(header.Cells, materialsHeader)
	code := columnOf(header.Cells, codeHeader)
	for row := range s.Rows {
		text := words.OneLine(strings.ReplaceAll(row.Cell(materials), "\n", "; "))
		if row.Cell(code) == header.Cell(code) || text+row.Cell(code) == "" && row.Broken == 0 {
			continue
		}
		m := rowCode.FindStringSubmatch(strings.ToLower(row.Cell(code)))
		switch {
		case m == nil:
			return fmt.Errorf("line %d has no valid row code; delete the line, or copy it from a new review", row.Line)
		case m[2] != sourceDigest(row.Cell(source)):
			return fmt.Errorf("line %d: %q does not belong to the row code; edit only the materials, and sort whole rows", row.Line, sourceHeader)
		case text == "" || len(text) > textBytesMax:
			return fmt.Errorf(`line %d: expected materials, %q or "skip"`, row.Line, parse.MoreParts)
		case m[3] == digest(text):
			text = dialog.Confirmed
		case !dialog.IsTyped(strings.ToLower(text)):
			text = strings.ToLower(text)
		}
		key := dialog.RowPrefix + m[1]
		if other := answers[key]; other != "" && other != text {
			return fmt.Errorf("line %d repeats a row with other materials; delete one of the two", row.Line)
		}
		answers[key] = text
	}
	return nil
}
