// Package sheet reads and writes tables as spreadsheet programs save them: delimited text
// in any common encoding, and Excel workbooks. It knows nothing of what the cells mean.
package sheet

import (
	"bytes"
	"errors"
	"iter"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// Format is how a table is saved.
type Format struct {
	Workbook  bool   `json:"workbook,omitempty"`
	Separator string `json:"separator,omitempty"`
	Encoding  string `json:"encoding,omitempty"` // as browsers name it
	// DecimalComma is for writing: readers decide by the cells.
	DecimalComma bool `json:"decimal_comma,omitempty"`
}

// Sheet is one table of a file.
type Sheet struct {
	Name   string // empty for a text file
	Hidden bool
	Format Format
	// EncodingNote names the encoding of a text that is not Unicode, with a sample. The user must get to see it,
	// because nothing in such a file shows whether the encoding is right.
	EncodingNote string
	// Rows gives the rows that are not blank, the same ones each time.
	Rows iter.Seq[Row]
}

// Row is one row of a sheet.
type Row struct {
	Line   int      // where it begins, from 1
	Cells  []string // a workbook's date cell has the form 2026-12-03, or 2026-12-03 14:30:00
	Hidden bool
	// Broken is the cell, from 1, whose quotation marks do not match; the row then has no cells.
	Broken int
	// Swallows says that a cell is quoted correctly, but its lines look like rows.
	Swallows bool
	// Unsaved has the indexes of the formulas without a saved result. Their cells look empty, and are not.
	Unsaved []int
	// Copied has the indexes of the cells that are merged with the cell above, and repeat its text.
	Copied []int
	// Spans are the cells that are merged across columns. Only the first cell has the text, because only the caller
	// knows whether the other columns ask for the same thing.
	Spans []Span
}

// ErrUnsaved says what to do about Row.Unsaved.
var ErrUnsaved = errors.New("a formula has no saved result; open the workbook in your spreadsheet program and save it")

// Cell gives a cell by its index; those beyond a short row are empty.
func (r Row) Cell(index int) string {
	if index >= len(r.Cells) {
		return ""
	}
	return r.Cells[index]
}

// Filled counts the cells that are not empty.
func (r Row) Filled() (count int) {
	for _, cell := range r.Cells {
		if cell != "" {
			count++
		}
	}
	return count
}

// outlookStream is "__substg" in UTF-16, which begins the names of a message's properties.
const outlookStream = "_\x00_\x00s\x00u\x00b\x00s\x00t\x00g\x00"

var errOutlook = errors.New("this is an Outlook message (.msg); open it, save its attachment, and use that file")

// Read finds the sheets of a file, whose content must not change afterward. If format has no separator, Read chooses
// the separator under which most cells of one row are known headers. Every error has the code fault.Invalid.
func Read(content []byte, format Format, known func(header string) bool) ([]*Sheet, error) {
	sheets, err := read(content, format, known)
	return sheets, fault.At("", err)
}

func read(content []byte, format Format, known func(header string) bool) ([]*Sheet, error) {
	if err := checkIsTable(content); err != nil {
		return nil, err
	}
	if isWorkbook(content) {
		return readWorkbook(content)
	}
	s, err := readText(content, format, known)
	if err != nil {
		return nil, err
	}
	return []*Sheet{s}, nil
}

func isWorkbook(content []byte) bool { return bytes.HasPrefix(content, []byte("PK\x03\x04")) }

// checkIsTable returns an error for the kinds of files that people mistake for a table.
func checkIsTable(content []byte) error {
	const advice = `; open it in your spreadsheet program and save it as .xlsx or "CSV UTF-8"`
	head := content[:min(len(content), 200)]
	switch start := strings.ToLower(trim(string(head))); {
	case bytes.Contains(head, []byte("application/vnd.oasis.opendocument")):
		return errors.New("this is an OpenDocument file (.ods)" + advice)
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")):
		if bytes.Contains(content, []byte(outlookStream)) {
			return errOutlook
		}
		return errors.New("this is an old Excel file (.xls), or one with a password" + advice)
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return errors.New("this file is compressed with gzip; unpack it first")
	case strings.HasPrefix(start, "%pdf"):
		return errors.New("this is a PDF; ask for the list as .xlsx or CSV")
	case strings.HasPrefix(start, "<"):
		return errors.New("this is a web page or XML" + advice)
	}
	return nil
}

// trim takes off spaces and invisible marks.
func trim(cell string) string {
	return strings.TrimFunc(cell, func(r rune) bool {
		return r <= ' ' || r > unicode.MaxASCII && (unicode.IsSpace(r) || unicode.Is(unicode.Cf, r))
	})
}
