package orderfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/platform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// table is the rows below a header.
type table struct {
	profile  platform.Orders
	header   sheet.Row
	keys     []string // of the header's cells, without their units
	units    []unit
	columns  map[column]int
	statuses []column // all of them must allow a sale
	watched  []watch  // columns without a meaning, which may still have a status
	// unread are the columns without a meaning that may change a price.
	unread []unreadColumn
	// deductions are the columns of discounts that, as the shop has said, are still to be taken off.
	deductions []column
	// isTotalChosen says that the shop has named the column that has what each line was sold for.
	isTotalChosen bool
	sheet         *sheet.Sheet
	rows          []record
}

// record is a row with only the cells that have a meaning, so that a wide file takes no more memory.
type record struct {
	line    int
	cells   []cell
	broken  bool // its quotation marks do not match
	tooWide bool
	unsaved bool  // a cell with a meaning is a formula without a result
	total   bool  // it begins like a sum
	doubt   doubt // from a watched column
	// label is the first word or phrase in a column without a meaning. It names a row that has no goods.
	label string
	// The first of the unread columns with content in this row that lacks an answer, and that is answered as ColumnManual.
	unread, manual *unreadColumn

	// In the shop's time zone, as 2027-01-31 and 15:04:05. Each is empty if the row has none that can be read.
	day, clock  string
	unknownZone string // see Line.UnknownZone
}

// unit is what a header says of its cells beside their meaning.
type unit struct {
	currency  string // sign or code
	isPercent bool
	zone      string // what may name a time zone
}

// readHeader separates a header's key from its unit. The key keeps a percent sign, so that a rate is never taken for an amount.
func readHeader(text string) (key string, u unit) {
	isPercent := func(word string) bool {
		return slices.Contains([]string{parse.PercentWord, "percent", "percentage"}, word)
	}
	for _, word := range parse.HeaderWords(text) {
		u.currency = cmp.Or(u.currency, parse.HeaderCurrency(word))
		u.isPercent = u.isPercent || isPercent(word)
	}
	if name := zoneInHeader.FindString(text); name != "" {
		u.zone, text = name, strings.Replace(text, name, "", 1)
	} else if m := zoneInBrackets.FindStringSubmatch(text); m != nil {
		u.zone = m[1]
	}
	isUnit := func(word string) bool { return isPercent(word) || parse.HeaderCurrency(word) != "" }
	key = strings.Join(slices.DeleteFunc(parse.Words(text), isUnit), "")
	if u.isPercent {
		key += parse.PercentWord
	}
	return key, u
}

var (
	zoneInHeader   = lazyregexp.New(`(?i)(UTC|GMT)( ?[-+][\d:]+|\b)`)
	zoneInBrackets = lazyregexp.New(`\(([A-Z]{2,5}|[\w ]+ [Tt]ime|[A-Z][a-z]+/[\w/]+)\)`)
)

func keyOf(header string) string {
	key, _ := readHeader(header)
	return key
}

type cell struct {
	at   int
	text string
}

func (r record) at(index int) string {
	for _, c := range r.cells {
		if c.at == index {
			return c.text
		}
	}
	return ""
}

// findTable finds the sheet that has most of the columns, counting those of the choices NAME=HEADER.
func findTable(content []byte, encoding string, columns map[column]string, choices ...string) (*table, error) {
	if len(content) > FileBytesMax {
		return nil, fault.New(fault.Invalid, "file", "it is larger than %d MB; export less at a time", FileBytesMax>>20)
	}
	headers := map[string]bool{}
	for _, keys := range columns {
		for key := range strings.FieldsSeq(keys) {
			headers[key] = true
		}
	}
	for _, choice := range choices {
		_, header, _ := strings.Cut(choice, "=")
		headers[keyOf(header)] = true
	}
	known := func(header string) bool { return headers[keyOf(header)] }
	sheets, err := sheet.Read(content, sheet.Format{Encoding: encoding}, known)
	if err != nil {
		return nil, fault.At("file", err)
	}
	t, most := &table{columns: map[column]int{}}, 0
	for _, s := range sheets {
		if header, count := s.Header(known); count > most && !s.Hidden {
			t.sheet = s
			t.header = header
			most = count
		}
	}
	for _, cell := range t.header.Cells {
		key, unit := readHeader(cell)
		t.keys = append(t.keys, key)
		t.units = append(t.units, unit)
	}
	for c, keys := range columns {
		t.useFirst(c, keys)
	}
	return t, nil
}

// readRows needs a table that has columns.
func (t *table) readRows() error {
	for row := range t.sheet.Rows {
		if row.Line > t.header.Line && !slices.Equal(row.Cells, t.header.Cells) {
			t.rows = append(t.rows, t.record(row))
		}
		if len(t.rows) > RowsMax {
			return fault.New(fault.Invalid, "file", "it has more than %d rows; export less at a time", RowsMax)
		}
	}
	return nil
}

func (t *table) record(row sheet.Row) record {
	r := record{line: row.Line, broken: row.Broken > 0, total: parse.Total(row.Cell(0))}
	r.tooWide = len(row.Cells) > len(t.keys) && cmp.Or(row.Cells[len(t.keys):]...) != ""
	for _, at := range t.columns {
		r.unsaved = r.unsaved || slices.Contains(row.Unsaved, at)
		if text := row.Cell(at); text != "" {
			r.cells = append(r.cells, cell{at, text})
		}
	}
	for i := range t.unread {
		switch u := &t.unread[i]; {
		case !hasContent(row.Cell(u.at)):
		case u.isManual:
			r.manual = cmp.Or(r.manual, u)
		default:
			r.unread = cmp.Or(r.unread, u)
			if u.question.Sample == "" {
				u.question.Sample = words.OneLine(fmt.Sprintf("%.40s", row.Cell(u.at)))
			}
		}
	}
	for _, w := range t.watched {
		if w.at >= len(row.Cells) {
			break
		}
		if text := row.Cells[w.at]; text != "" {
			if r.label == "" && strings.ContainsFunc(text, unicode.IsLetter) {
				r.label = text
			}
			if s := w.status(text); s > r.doubt.status {
				r.doubt = t.newDoubt(s, w.at, text)
				if w.isFlag {
					r.doubt.flag = t.headerAt(w.at)
				}
			}
		}
	}
	return r
}

// useFirst gives a meaning to the column with the first of the headers that the table has.
func (t *table) useFirst(c column, keys string) {
	for key := range strings.FieldsSeq(keys) {
		if at := slices.Index(t.keys, key); at >= 0 {
			t.columns[c] = at
			return
		}
	}
}

func (t *table) headed(key string) bool { return slices.Contains(t.keys, key) }

func (t *table) has(c column) bool {
	_, ok := t.columns[c]
	return ok
}

// unit is zero without such a column.
func (t *table) unit(c column) unit {
	if at, ok := t.columns[c]; ok {
		return t.units[at]
	}
	return unit{}
}

// isHeaded reports whether a column has one of some headers.
func (t *table) isHeaded(c column, keys ...string) bool {
	return t.has(c) && slices.Contains(keys, t.keys[t.columns[c]])
}

// raw returns a cell as it is written, or "" without such a column.
func (t *table) raw(row record, c column) string {
	if at, ok := t.columns[c]; ok {
		return row.at(at)
	}
	return ""
}

func (t *table) cell(row record, c column) string {
	return strings.TrimSpace(words.OneLine(t.raw(row, c)))
}

func (t *table) word(row record, c column) string { return parse.Key(t.raw(row, c)) }
