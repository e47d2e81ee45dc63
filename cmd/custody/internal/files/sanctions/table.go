package sanctions

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// column is what a header of a table stands for.
type column uint8

const (
	otherColumn column = iota
	nameColumn
	partColumn // of a person's name
	aliasColumn
	detailColumn
	typeColumn
)

// Headers are compared in lower case, without spaces and signs.
var headers = []struct {
	column  column
	pattern *lazyregexp.Regexp
}{
	{aliasColumn, lazyregexp.New(`^((strong|weak|known|name)?(alias(es)?|[afn]kas?|dba)(names?|list)?|` +
		`(also|formerly)knownas|doingbusinessas|tradingas|` +
		`(other|former|previous|alt|alternat(iv)?e|trade|trading|original|native|local|nonlatin)(script)?names?|` +
		`names?(in)?(nonlatin|original)(script|language)?)\d*$`)},
	{partColumn, lazyregexp.New(`^((first|second|third|fourth|middle|last|given|family|sur|fore|vor|nach)names?|name[1-6]|prenom)$`)},
	{nameColumn, lazyregexp.New(`^((full|whole|legal|listed|primary|sdn|namealiaswhole)?names?|nom|nombre|nome|naam|firma|` +
		`(nameof(the)?)?(company|entity|business|organi[sz]ation|party|person|individual|individualorentity|producer|refiner|refinery|` +
		`(standard)?smelter|supplier)(name)?)$`)},
	{detailColumn, lazyregexp.New(`^(country|countries|program(me)?s?|regime(name)?)$`)},
	{typeColumn, lazyregexp.New(`^((designation|group|sdn|entity)?type|individualentityship|schema)$`)},
}

func columnOf(header string) column {
	key := strings.ToLower(parse.Key(header))
	for _, h := range headers {
		if h.pattern.MatchString(key) {
			return h.column
		}
	}
	return otherColumn
}

func isHeader(cell string) bool { return len(cell) < 60 && columnOf(cell) != otherColumn }

func isNameHeader(cell string) bool {
	return isHeader(cell) && (columnOf(cell) == nameColumn || columnOf(cell) == partColumn)
}

var errNoNameColumn = errors.New(`it has several columns and none is headed "Name"; put that above the column of names`)

var errNoList = errors.New(`this is no list of names; expected OFAC's CSV files, the UN's XML, or a CSV, text or .xlsx file with one name on each line`)

var (
	documentExtensions = strings.Fields(".pdf .doc .docx .odt .rtf .ppt .pptx .jpg .jpeg .png .gif .heic .tif .tiff .eml .msg .json " +
		".yaml .yml .exe .key .custody .bundle .advisories")
	markup = lazyregexp.New(`^(%PDF|%!PS|<[?!a-zA-Z]|[{\[]\s*($|["{\\])|-----BEGIN)`)
)

// isDocument reports whether a file's name or first line shows that it is something else than a table.
func isDocument(name string, rows []Row) bool {
	extension := filepath.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))
	return slices.Contains(documentExtensions, extension) || len(rows) > 0 && markup.MatchString(rows[0].Text)
}

// FirstNames returns up to n names from the start of a list's table, for a person to see that it was read right.
func (l *List) FirstNames(n int) (names []string) {
	if table := l.part(Table); table != nil {
		for _, row := range table.Rows[:min(n, len(table.Rows))] {
			names = append(names, row.Text)
		}
	}
	return names
}

// readTable reads the names of all sheets, hidden ones too. The notes say what it used and what it left out.
func readTable(data []byte, encoding string) (rows []Row, notes []string, err error) {
	sheets, err := sheet.Read(data, sheet.Format{Encoding: encoding}, isHeader)
	if err != nil {
		return nil, nil, err
	}
	for _, s := range sheets {
		if s.EncodingNote != "" {
			notes = append(notes, "The file was "+s.EncodingNote+".")
		}
		header := headerOf(s)
		if header.Filled() <= 1 && len(header.Cells) <= 1 && !s.Format.Workbook { // a comma is part of the name
			if s, err = wholeLines(data, s.Format.Encoding, header.Line > 0); err != nil {
				return nil, nil, err
			}
		}
		before := len(rows)
		if rows, err = appendRows(rows, s, header); err != nil {
			if len(sheets) > 1 {
				err = fmt.Errorf("%s: %w, or delete the sheet if it lists nobody", sheetName(s), err)
			}
			return nil, nil, err
		}
		if len(sheets) > 1 {
			notes = append(notes, fmt.Sprintf("Rows read from the %s: %d.", sheetName(s), len(rows)-before))
		}
		if header.Filled() > 1 {
			notes = append(notes, describeColumns(header))
		}
	}
	if len(rows) == 0 {
		return nil, nil, errors.New(`it has no names; expected one name on each line, or a column headed "Name"`)
	}
	if slices.ContainsFunc(rows, func(r Row) bool { return r.Type != "" }) {
		notes = append(notes, "Rows of ships and aircraft are left out.")
	}
	return rows, notes, nil
}

func sheetName(s *sheet.Sheet) string {
	if s.Hidden {
		return fmt.Sprintf("hidden sheet %.40q", s.Name)
	}
	return fmt.Sprintf("sheet %.40q", s.Name)
}

func describeColumns(header sheet.Row) string {
	var names, details, ignored []string
	for _, cell := range header.Cells {
		switch quoted := fmt.Sprintf("%.40q", cell); columnOf(cell) {
		case nameColumn, partColumn, aliasColumn:
			names = append(names, quoted)
		case detailColumn, typeColumn:
			details = append(details, quoted)
		case otherColumn:
			if cell != "" {
				ignored = append(ignored, quoted)
			}
		}
	}
	list := func(label string, headers []string) string {
		return words.After(label, words.Some(headers, 120, "and"))
	}
	return words.Join(". ", list("Columns of names: ", names), list("Also used: ", details), list("Ignored: ", ignored)) + "."
}

// headerOf returns the zero Row if no column of names has a header.
func headerOf(s *sheet.Sheet) sheet.Row {
	if header, _ := s.Header(isHeader); slices.ContainsFunc(header.Cells, isNameHeader) {
		return header
	}
	return sheet.Row{}
}

// cellBreak is a separator of cells. In a name, a space follows a comma.
var cellBreak = lazyregexp.New(`[;|]|,[^ ]`)

// wholeLines reads a text with one name on each line.
func wholeLines(data []byte, encoding string, headed bool) (*sheet.Sheet, error) {
	sheets, err := sheet.Read(data, sheet.Format{Separator: "\t", Encoding: encoding}, isHeader)
	if err != nil {
		return nil, err
	}
	count, separated := 0, 0
	for row := range sheets[0].Rows {
		if count++; row.Broken > 0 || cellBreak.MatchString(strings.TrimRight(row.Cell(0), ",;")) {
			separated++
		}
	}
	if !headed && 2*separated > count {
		return nil, errNoNameColumn
	}
	return sheets[0], nil
}

func appendRows(rows []Row, s *sheet.Sheet, header sheet.Row) ([]Row, error) {
	columns := make([]column, len(header.Cells))
	for i, cell := range header.Cells {
		columns[i] = columnOf(cell)
	}
	for row := range s.Rows {
		switch {
		case row.Line <= header.Line || slices.Equal(row.Cells, header.Cells) && row.Broken == 0:
			continue
		case row.Broken > 0:
			return nil, fmt.Errorf("line %d has a quotation mark that is not closed; correct it", row.Line)
		case row.Unsaved != nil:
			return nil, fmt.Errorf("line %d: %w", row.Line, sheet.ErrUnsaved)
		case header.Line == 0 && row.Filled() > 1:
			return nil, errNoNameColumn
		case header.Line > 0 && !s.Format.Workbook && words.Join("", row.Cells[min(len(columns), len(row.Cells)):]...) != "":
			return nil, fmt.Errorf("line %d has more cells than the header; put quotation marks around a name that has a comma", row.Line)
		}
		r := Row{Text: words.OneLine(words.Join("", row.Cells...))}
		if header.Line > 0 {
			r = tableRow(columns, row)
		}
		if err := checkRow(row.Line, len(rows), append([]string{r.Text}, r.Aliases...)...); err != nil {
			return nil, err
		}
		if parse.Key(r.Text) != "" {
			rows = append(rows, r)
		}
	}
	return rows, nil
}

func tableRow(columns []column, row sheet.Row) (r Row) {
	cells := map[column][]string{}
	for i, c := range columns {
		values := []string{row.Cell(i)}
		if c == aliasColumn {
			values = strings.FieldsFunc(row.Cell(i), func(r rune) bool { return r == ';' || r == '|' || r == '\n' })
		}
		for _, value := range values {
			if parse.Key(value) != "" {
				cells[c] = append(cells[c], words.OneLine(value))
			}
		}
	}
	names := cells[nameColumn]
	switch parts := cells[partColumn]; {
	case len(parts) == 1 && len(names) == 1: // "Name" beside "First name" may be the surname
		names = append(names, parts[0]+" "+names[0])
	case len(parts) > 0:
		names = append(names, strings.Join(parts, " "))
	}
	if names = append(names, cells[aliasColumn]...); len(names) > 0 {
		r.Text = names[0]
		r.Aliases = names[1:]
	}
	for _, text := range cells[typeColumn] {
		switch parse.Key(text) {
		case "ship", "vessel":
			r.Type = "vessel"
		case "aircraft", "airplane":
			r.Type = "aircraft"
		}
	}
	r.Details = fmt.Sprintf("%.200s", strings.Join(cells[detailColumn], "; "))
	return r
}
