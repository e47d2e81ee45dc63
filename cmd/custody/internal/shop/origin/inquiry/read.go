package inquiry

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// ErrNotAnswer says that a file has no table of a request. It may be a stock list.
var ErrNotAnswer = errors.New("this is no answer to a request for origins")

// Answered is a row that came back. Its Reference is zero if the row has none that can be read.
type Answered struct {
	Row
	Line int // in the sheet, from 1
	// Beside has the cells in columns that the supplier has added, each after its header.
	Beside string
}

// HasReply reports whether the supplier filled in any of the row's origin.
func (a Answered) HasReply() bool { return a.Reply != Reply{} }

// Read returns the rows of a returned request that have a reply, a remark or a state. content is a workbook, delimited
// text, or an e-mail with either attached. Rows of all sheets and attachments are returned, hidden ones too.
func Read(content []byte) ([]Answered, error) {
	t, err := ReadTable(content, "")
	return t.Filled(), err
}

// Table is a request, filled in or not.
type Table struct {
	Rows []Answered
	// Damaged has the rows that name goods, and have neither a readable reference nor a reply.
	Damaged []Answered
	// Notes has the texts outside the rows, on all sheets, apart from the title, the instructions and the choices.
	Notes []Note
	// Unread names the parts of the file that may have text, and that the program cannot quote.
	Unread []string
	// Askers has what the title may give as the asker's name, since a name can have the word "to" in it.
	Askers []string
	// Addressees is like Askers for the name of the supplier.
	Addressees []string
	// EncodingNote is that of a sheet that is not Unicode. The user must get to see it.
	EncodingNote string
}

// Note is a text that belongs to no row of the table.
type Note struct {
	Line  int    // in its sheet, from 1; 0 for a text that is in no cell
	Place string // such as "the e-mail"
	Text  string
}

// Filled returns the rows that have a reply, a remark or a state.
func (t Table) Filled() []Answered {
	return slices.DeleteFunc(slices.Clone(t.Rows), func(a Answered) bool { return !a.isFilled() })
}

func (a Answered) isFilled() bool { return a.HasReply() || a.Remarks != "" || a.State != "" }

// ReadTable is like Read, but also returns the rows that have only a reference. encoding may be empty.
func ReadTable(content []byte, encoding string) (t Table, err error) {
	files := parse.Attachments(content)
	if files == nil {
		files = [][]byte{content}
	}
	found := false
	for _, file := range files {
		sheets, err := sheet.Read(file, sheet.Format{Encoding: encoding}, isHeader)
		if errors.Is(err, sheet.ErrTooLarge) { // the reader of stock lists reports other errors
			return Table{}, err
		}
		var others []*sheet.Sheet
		for _, s := range sheets {
			switch err := t.addSheet(s); {
			case err == nil:
				found = true
				t.EncodingNote = cmp.Or(t.EncodingNote, s.EncodingNote)
			case errors.Is(err, ErrNotAnswer):
				others = append(others, s)
			default:
				return Table{}, err
			}
		}
		if len(others) < len(sheets) { // a file without a request may be a stock list
			t.addOtherSheets(others)
			if sheets[0].Format.Workbook {
				if err := t.addAnnotations(file, sheets); err != nil {
					return Table{}, err
				}
			}
		}
	}
	if !found {
		return Table{}, ErrNotAnswer
	}
	return t, nil
}

// addAnnotations adds the text of a workbook that is in no cell.
func (t *Table) addAnnotations(workbook []byte, sheets []*sheet.Sheet) error {
	for _, s := range sheets {
		if s.Name != tableSheet && s.Name != countrySheet {
			t.Notes = append(t.Notes, Note{Place: "the name of a sheet", Text: s.Name})
		}
	}
	annotations, err := sheet.ReadAnnotations(workbook)
	if err != nil {
		return fmt.Errorf("the workbook's comments or text boxes cannot be read: %w", err)
	}
	for _, text := range annotations.Texts {
		t.Notes = append(t.Notes, Note{Place: "a comment, text box, header or footer", Text: words.OneLine(text)})
	}
	if annotations.HasPictures {
		t.Unread = append(t.Unread, "the workbook has pictures")
	}
	return nil
}

// AddMessage adds what else the e-mail of the table has. attachments are the names of the files that are not imported.
func (t *Table) AddMessage(message *parse.Message, attachments []string) {
	for _, text := range message.Texts {
		t.Notes = append(t.Notes, Note{Place: "the e-mail", Text: words.OneLine(strings.ToValidUTF8(text, "?"))})
	}
	if message.HasPictures {
		t.Unread = append(t.Unread, "the e-mail has pictures")
	}
	for _, name := range attachments {
		t.Unread = append(t.Unread, fmt.Sprintf("the file %.100q came with the workbook", name))
	}
}

func (t *Table) addOtherSheets(sheets []*sheet.Sheet) {
	for _, s := range sheets {
		for row := range s.Rows {
			_, isCountry := parse.Country(row.Cell(0))
			if isChoice := isCountry || row.Cell(0) == unknownCountry; isChoice && s.Name == countrySheet {
				row.Cells = row.Cells[1:]
			}
			t.addNotes(s, row)
		}
	}
}

// addNotes makes one note of a row, because a cell may answer the one before it, or take it back.
func (t *Table) addNotes(s *sheet.Sheet, row sheet.Row) {
	instructions := Request{}.instructions()
	var texts []string
	for _, cell := range row.Cells {
		text := cellText(cell)
		isTitle := strings.HasPrefix(text, titleStart) || strings.HasPrefix(text, titleWithoutAsker)
		if text != "" && !isTitle && !isHeader(text) && !slices.Contains(instructions, text) {
			texts = append(texts, text)
		}
	}
	separator := "; "
	if len(texts) == 2 { // a question and its answer
		separator = ": "
	}
	if texts != nil {
		place := fmt.Sprintf("row %d", row.Line)
		if s.Name != "" {
			place += fmt.Sprintf(" of the sheet %.40q", s.Name)
		}
		t.Notes = append(t.Notes, Note{Line: row.Line, Place: place, Text: strings.Join(texts, separator)})
	}
}

func (t *Table) addNames(title string) {
	const askersMax = 8
	names, isTitle := strings.CutPrefix(cellText(title), titleStart)
	for at := len(names); isTitle && len(t.Askers) < askersMax; {
		if at = strings.LastIndex(names[:at], " to "); at < 0 {
			break
		}
		t.Askers = append(t.Askers, names[:at])
		t.Addressees = append(t.Addressees, names[at+len(" to "):])
	}
	if name, isTitle := strings.CutPrefix(cellText(title), titleWithoutAsker); isTitle {
		t.Addressees = append(t.Addressees, name)
	}
}

var headerKeys = func() (keys []string) {
	for _, c := range columns {
		keys = append(keys, parse.Key(c.header))
	}
	return keys
}()

func isHeader(text string) bool { return slices.Contains(headerKeys, parse.Key(text)) }

func (t *Table) addSheet(s *sheet.Sheet) error {
	header, _ := s.Header(isHeader)
	places, err := findColumns(header)
	if err != nil {
		return err
	}
	unused := sheet.Row{Line: header.Line, Cells: slices.Clone(header.Cells)} // the headers with no cell below them
	known := slices.Collect(maps.Values(places))
	for row := range s.Rows {
		if row.Broken > 0 {
			return fmt.Errorf("row %d has a quotation mark without its partner; save the table as .xlsx", row.Line)
		}
		if row.Unsaved != nil && row.Line > header.Line {
			return fmt.Errorf("row %d: %w", row.Line, sheet.ErrUnsaved)
		}
		a := Answered{Line: row.Line}
		for i, c := range columns {
			at, ok := places[headerKeys[i]]
			switch {
			case !ok:
			case c.header == headerRemarks:
				a.Remarks = remarks(header, row)
			case c.cell == nil:
				a.Reference = parseReference(cellText(row.Cell(at)))
			default:
				*c.cell(&a.Row) = cellText(row.Cell(at))
			}
		}
		isHeading := parse.Key(a.Countries) == parse.Key(headerCountries) || row.Line <= header.Line && a.Reference == Reference{}
		switch {
		case isHeading:
			t.addNames(row.Cell(0))
		case a.isFilled() || a.Reference != Reference{}:
			for at, cell := range row.Cells {
				isAdded := !slices.Contains(known, at) && cell != "" && !isHeader(header.Cell(at))
				if !isAdded {
					continue
				}
				a.Beside = words.Join("; ", a.Beside, words.Join(": ", cellText(header.Cell(at)), cellText(cell)))
				if at < len(unused.Cells) {
					unused.Cells[at] = ""
				}
			}
			if a.Reference == (Reference{}) {
				a.Beside = words.Join("; ", a.Beside, cellText(row.Cell(places[parse.Key(headerReference)])))
			}
			t.Rows = append(t.Rows, a)
			continue
		case a.Stock != "" && a.Material != "":
			t.Damaged = append(t.Damaged, a)
		}
		if row.Line != header.Line {
			t.addNotes(s, row)
		}
	}
	t.addNotes(s, unused)
	return nil
}

// remarks joins a row's remarks, for which a supplier may have added a column.
func remarks(header, row sheet.Row) (text string) {
	for i, cell := range header.Cells {
		if parse.Key(cell) == parse.Key(headerRemarks) {
			text = words.Join("; ", text, cellText(row.Cell(i)))
		}
	}
	return text
}

// findColumns returns the index of each known header, by its key.
func findColumns(header sheet.Row) (map[string]int, error) {
	places := map[string]int{}
	twice := ""
	for i, cell := range header.Cells {
		if _, seen := places[parse.Key(cell)]; seen && parse.Key(cell) != parse.Key(headerRemarks) {
			twice = cell
		}
		if isHeader(cell) {
			places[parse.Key(cell)] = i
		}
	}
	has := func(header string) bool {
		_, ok := places[parse.Key(header)]
		return ok
	}
	// Without its references a request must still not pass for a stock list.
	if !has(headerReference) && !(has(headerStanding) && has(headerCountries)) {
		return nil, ErrNotAnswer
	}
	for _, needed := range []string{headerReference, headerSource, headerCountries} {
		if !has(needed) {
			return nil, fmt.Errorf("the answer lacks the column %q; ask the supplier to fill in the workbook as it was sent", needed)
		}
	}
	if twice != "" {
		return nil, fmt.Errorf("the answer has the column %.40q twice; delete the one that does not count", twice)
	}
	return places, nil
}

// cellText removes the apostrophe that keeps a cell of a text file from being a formula.
func cellText(cell string) string { return strings.TrimPrefix(words.OneLine(cell), "'") }
