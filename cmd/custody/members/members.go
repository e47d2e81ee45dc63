// Package members reads an association's list of members, a table as spreadsheets and
// membership programs save it, and writes it again with a link for each.
//
// Which separator, encoding and header a list has is found out from the list itself. Where
// that cannot be known, the list is refused with the reason: a wrong guess would be in the
// names on every invitation.
package members

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
	utf16 "golang.org/x/text/encoding/unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/country"
)

// Limits of a list.
const (
	FileBytesMax = 16 << 20
	// titleRowsMax is how many rows may stand above the header.
	titleRowsMax = 10
	problemsMax  = 20
)

// Options say what a list does not.
type Options struct {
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

// List is a list that was understood.
type List struct {
	Members   []Member
	header    []string
	separator rune
}

// Headers in small letters, as lists in the languages of the trade have them.
var (
	nameHeaders = []string{"name", "legal name", "member", "member name", "company", "company name", "business", "business name", "firm", "firm name",
		"naam", "bedrijf", "bedrijfsnaam", "firma", "firmanaam", "firmenname", "unternehmen", "nom", "société", "raison sociale", "entreprise", "nombre", "empresa", "razón social", "nome", "azienda", "ragione sociale"}
	countryHeaders = []string{"country", "country code", "land", "landcode", "ländercode", "pays", "code pays", "país", "pais", "paese", "nazione"}
)

// Read reads a list. The error has every problem, each with its line.
func Read(content []byte, options Options) (*List, error) {
	text, err := decode(content, options.Encoding)
	if err != nil {
		return nil, err
	}
	var first error
	for _, separator := range separators(text) {
		l, err := read(text, separator, options)
		if l != nil {
			return l, err
		}
		if first == nil {
			first = err
		}
	}
	return nil, first
}

// decode gives the list in UTF-8 with line ends of LF.
func decode(content []byte, encoding string) (string, error) {
	switch {
	case len(bytes.TrimSpace(content)) == 0:
		return "", errors.New("the list is empty")
	case bytes.HasPrefix(content, []byte("PK\x03\x04")), bytes.HasPrefix(content, []byte("\xd0\xcf\x11\xe0")):
		return "", errors.New(`this is a spreadsheet; save it as "CSV UTF-8" and give that file`)
	case bytes.HasPrefix(content, []byte("\xff\xfe")), bytes.HasPrefix(content, []byte("\xfe\xff")):
		decoded, err := utf16.UTF16(utf16.LittleEndian, utf16.ExpectBOM).NewDecoder().Bytes(content)
		if err != nil {
			return "", err
		}
		content = decoded
	case encoding != "":
		known, err := htmlindex.Get(encoding)
		if err != nil {
			return "", fmt.Errorf("--encoding %q is not known; common ones are windows-1252 (western Europe), windows-1250 and windows-1251", encoding)
		}
		if content, err = known.NewDecoder().Bytes(content); err != nil {
			return "", err
		}
	}
	content = bytes.TrimPrefix(content, []byte("\xef\xbb\xbf"))
	if !utf8.Valid(content) {
		return "", notUnicode(content)
	}
	if bytes.IndexByte(content, 0) >= 0 {
		return "", errors.New(`this is not a text that can be read as a list; save it as "CSV UTF-8"`)
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n", "\u00a0", " ").Replace(string(content)), nil
}

// notUnicode shows how the first line that is not in UTF-8 would read in the encoding that
// is most common, for the reader to judge.
func notUnicode(content []byte) error {
	for number, line := range bytes.Split(content, []byte("\n")) {
		if utf8.Valid(line) {
			continue
		}
		western, _ := htmlindex.Get("windows-1252")
		read, _ := western.NewDecoder().Bytes(bytes.TrimSpace(line))
		return fmt.Errorf(`line %d: the list is not in UTF-8. If this line is right, say --encoding windows-1252: %.200q. Else save the list as "CSV UTF-8"`, number+1, read)
	}
	return nil
}

// separators lists the candidates, the likeliest first.
func separators(text string) []rune {
	if rest, ok := strings.CutPrefix(strings.ToLower(text), "sep="); ok && rest != "" { // Excel's own line
		return []rune{rune(rest[0])}
	}
	head := strings.Join(strings.SplitN(text, "\n", titleRowsMax+1)[:min(titleRowsMax, strings.Count(text, "\n")+1)], "\n")
	all := []rune{';', '\t', ',', '|'}
	slices.SortStableFunc(all, func(a, b rune) int { return strings.Count(head, string(b)) - strings.Count(head, string(a)) })
	return all
}

// read gives no list if the separator is not the list's.
func read(text string, separator rune, options Options) (*List, error) {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord, r.TrimLeadingSpace = separator, -1, separator != '\t'
	l := &List{separator: separator}
	name, place := -1, -1
	var problems []error
	for row := 0; ; row++ {
		cells, err := r.Read()
		if cells == nil {
			if errors.Is(err, csv.ErrQuote) || errors.Is(err, csv.ErrBareQuote) {
				problems = append(problems, fmt.Errorf("%w; a quotation mark is missing or too many", err))
			}
			break
		}
		line, _ := r.FieldPos(0)
		for i := range cells {
			cells[i] = strings.Join(strings.Fields(cells[i]), " ")
		}
		switch {
		case strings.Join(cells, "") == "":
			continue
		case name < 0:
			if row > titleRowsMax {
				return nil, noHeader(l.header, options)
			}
			if l.header == nil || len(cells) > len(l.header) {
				l.header = cells // the widest is the likeliest, should none fit
			}
			if name = find(cells, options.NameColumn, nameHeaders); name >= 0 {
				l.header, place = cells, find(cells, options.CountryColumn, countryHeaders)
				if options.CountryColumn != "" && place < 0 {
					return nil, fmt.Errorf("the list has no column %q; it has %s", options.CountryColumn, strings.Join(cells, ", "))
				}
			}
			continue
		}
		m, err := member(line, cells, name, place)
		if err != nil {
			problems = append(problems, err)
			continue
		}
		l.Members = append(l.Members, m)
	}
	switch {
	case name < 0:
		return nil, errors.Join(append(problems, noHeader(l.header, options))...)
	case len(problems) > problemsMax:
		problems = append(problems[:problemsMax], fmt.Errorf("and %d more; correct these first", len(problems)-problemsMax))
	case len(problems) == 0 && len(l.Members) == 0:
		problems = append(problems, errors.New("there is nobody in the list, only a header"))
	}
	return l, errors.Join(problems...)
}

func noHeader(header []string, options Options) error {
	if options.NameColumn != "" {
		return fmt.Errorf("the list has no column %q; it has %s", options.NameColumn, strings.Join(header, ", "))
	}
	return fmt.Errorf("which column has the members' legal names? Say --name-column 'HEADER'; the list has %s", strings.Join(header, ", "))
}

// find gives the column with a header, or -1.
func find(cells []string, own string, known []string) int {
	if own != "" {
		known = []string{strings.ToLower(own)}
	}
	for _, header := range known { // the first that is known is the best
		if at := slices.IndexFunc(cells, func(cell string) bool { return strings.ToLower(strings.TrimRight(cell, ": *")) == header }); at >= 0 {
			return at
		}
	}
	return -1
}

func member(line int, cells []string, name, place int) (Member, error) {
	m := Member{Line: line, cells: cells}
	if name >= len(cells) || !strings.ContainsFunc(cells[name], unicode.IsLetter) && !strings.ContainsFunc(cells[name], unicode.IsDigit) {
		return m, fmt.Errorf("line %d: the name is missing in %.100q", line, strings.TrimSpace(strings.Join(cells, " ")))
	}
	m.Name = cells[name]
	if place < 0 || place >= len(cells) || cells[place] == "" {
		return m, nil
	}
	code, ok := country.Parse(cells[place])
	if !ok {
		return m, fmt.Errorf("line %d (%s): %.60q is not a country that this program knows; write its English name or its two letters", line, m.Name, cells[place])
	}
	m.Country = code
	return m, nil
}

// With gives the list with more columns: values has those of each member, in their order. It
// begins with a byte order mark, so that spreadsheets read the names as they are.
func (l *List) With(headers []string, values [][]string) ([]byte, error) {
	var b bytes.Buffer
	b.WriteString("\ufeff")
	w := csv.NewWriter(&b)
	w.Comma, w.UseCRLF = l.separator, true
	width := len(l.header)
	for _, m := range l.Members {
		width = max(width, len(m.cells))
	}
	row := func(cells, more []string) error {
		return w.Write(append(append(slices.Clone(cells), make([]string, width-len(cells))...), more...))
	}
	err := row(l.header, headers)
	for i, m := range l.Members {
		err = errors.Join(err, row(m.cells, values[i]))
	}
	w.Flush()
	return b.Bytes(), errors.Join(err, w.Error())
}
