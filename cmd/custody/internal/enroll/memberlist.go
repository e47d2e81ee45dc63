package enroll

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// This file reads an association's list of members, a table as spreadsheets and
// membership programs save it, and writes it again with a link for each.
//
// Which separator, encoding and header a list has is found out from the list itself. Where
// that cannot be known, the list is refused with the reason: a wrong guess would be in the
// names on every invitation.

// MemberListBytesMax is the size of the largest list.
const MemberListBytesMax = 16 << 20

const problemsMax = 20

// MemberListOptions say what a list does not.
type MemberListOptions struct {
	Encoding      string // as browsers name it, such as windows-1252; "" if the list is in Unicode
	NameColumn    string // header; "" if it is one that this package knows
	CountryColumn string
}

// Member is one line of a list.
type Member struct {
	Line    int
	Name    string
	Country string // ISO 3166-1 code; "" if the list does not say
	cells   []string
}

// MemberList is a list that was understood.
type MemberList struct {
	Members   []Member
	header    []string
	separator string
}

// Headers in small letters, as lists in the languages of the trade have them.
var (
	nameHeaders = []string{"name", "legal name", "member", "member name", "company", "company name", "business", "business name", "firm", "firm name",
		"naam", "bedrijf", "bedrijfsnaam", "firma", "firmanaam", "firmenname", "unternehmen", "nom", "société", "raison sociale", "entreprise", "nombre", "empresa", "razón social", "nome", "azienda", "ragione sociale"}
	countryHeaders = []string{"country", "country code", "land", "landcode", "ländercode", "pays", "code pays", "país", "pais", "paese", "nazione"}
)

// ReadMemberList reads a list, of a workbook the first sheet. The error has every problem, each with its line.
func ReadMemberList(content []byte, options MemberListOptions) (*MemberList, error) {
	isHeader := func(text string) bool {
		return findColumn([]string{text}, options.NameColumn, nameHeaders) == 0 || findColumn([]string{text}, options.CountryColumn, countryHeaders) == 0
	}
	sheets, err := sheet.Read(content, sheet.Format{Encoding: options.Encoding}, isHeader)
	if err != nil {
		return nil, err
	}
	s := sheets[0]
	header, _ := s.Header(isHeader)
	name, place := findColumn(header.Cells, options.NameColumn, nameHeaders), findColumn(header.Cells, options.CountryColumn, countryHeaders)
	switch {
	case header.Filled() == 0:
		return nil, errors.New("the list is empty, or a quotation mark in its header is not closed")
	case s.EncodingNote != "" && options.Encoding == "": // Nobody sees the legal names before the invitations are made.
		return nil, fault.New(UnsureEncoding, "", "the list is not in Unicode, and was %s", s.EncodingNote).With("encoding", s.Format.Encoding)
	case name < 0:
		return nil, noHeader(header.Cells, options.NameColumn)
	case place < 0 && options.CountryColumn != "":
		return nil, noHeader(header.Cells, options.CountryColumn)
	}
	l := &MemberList{header: header.Cells, separator: s.Format.Separator}
	var problems []error
	for row := range s.Rows {
		if row.Line <= header.Line {
			continue
		}
		if m, err := readMember(row, name, place); err != nil {
			problems = append(problems, err)
		} else {
			l.Members = append(l.Members, m)
		}
	}
	switch {
	case len(problems) > problemsMax:
		problems = append(problems[:problemsMax], fmt.Errorf("and %d more; correct these first", len(problems)-problemsMax))
	case len(problems) == 0 && len(l.Members) == 0:
		problems = append(problems, errors.New("there is nobody in the list, only a header"))
	}
	return l, errors.Join(problems...)
}

func noHeader(header []string, named string) error {
	if named != "" {
		return fmt.Errorf("the list has no column %q; it has %s", named, strings.Join(header, ", "))
	}
	return fault.New(NoNameColumn, "", "which column has the members' legal names? The list has %s", strings.Join(header, ", "))
}

// findColumn returns the column with a header, or -1.
func findColumn(cells []string, own string, known []string) int {
	if own != "" {
		known = []string{strings.ToLower(own)}
	}
	for _, header := range known { // the first that is known is the best
		if at := slices.IndexFunc(cells, func(cell string) bool {
			return strings.ToLower(strings.TrimRight(words.OneLine(cell), ": *")) == header
		}); at >= 0 {
			return at
		}
	}
	return -1
}

func readMember(row sheet.Row, name, place int) (Member, error) {
	m := Member{Line: row.Line, Name: words.OneLine(row.Cell(name)), cells: row.Cells}
	switch {
	case row.Unsaved != nil:
		return m, fmt.Errorf("line %d: %w", m.Line, sheet.ErrUnsaved)
	case row.Broken > 0:
		return m, fmt.Errorf("line %d: a quotation mark is missing or too many; correct cell %d", m.Line, row.Broken)
	case !strings.ContainsFunc(m.Name, unicode.IsLetter) && !strings.ContainsFunc(m.Name, unicode.IsDigit):
		return m, fmt.Errorf("line %d: the name is missing in %.100q", m.Line, words.OneLine(strings.Join(row.Cells, " ")))
	case place < 0 || row.Cell(place) == "":
		return m, nil
	}
	code, ok := parse.Country(words.OneLine(row.Cell(place)))
	if !ok {
		return m, fmt.Errorf("line %d (%s): %.60q is not a country that this program knows; write its English name or its two letters", m.Line, m.Name, row.Cell(place))
	}
	m.Country = code
	return m, nil
}

// With gives the list with more columns: values has those of each member, in their order. It
// begins with a byte order mark, so that spreadsheets read the names as they are.
func (l *MemberList) With(headers []string, values [][]string) ([]byte, error) {
	var b bytes.Buffer
	b.WriteString("\ufeff")
	w := csv.NewWriter(&b)
	w.Comma, w.UseCRLF = rune(cmp.Or(l.separator, ",")[0]), true
	width := len(l.header)
	for _, m := range l.Members {
		width = max(width, len(m.cells))
	}
	row := func(cells, more []string) []string {
		return slices.Concat(cells, make([]string, width-len(cells)), more)
	}
	records := [][]string{row(l.header, headers)}
	for i, m := range l.Members {
		records = append(records, row(m.cells, values[i]))
	}
	err := sheet.WriteRecords(w, records)
	return b.Bytes(), err
}
