// Package stocklist reads a dealer's stock list, as it is, into registrations of stones, jewelry and metal.
//
// Open takes a file apart. File.Read reads every row through a Mapping, stated or proposed, and
// gives a List with a Preview of all that was understood. What the file leaves open is a
// Question; the caller gets the answer and reads again. Nothing here prompts or prints.
package stocklist

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FileBytesMax is the size of the largest list.
const FileBytesMax = 256 << 20

// File is a stock list whose headers were found.
type File struct {
	setting
	SHA256 [sha256.Size]byte
	// Layout is the same for all lists with these headers.
	Layout  string
	Headers []string

	content []byte
	sheets  []*sheet.Sheet
}

// Open reads a file, whose content must not change afterwards.
func Open(name string, content []byte, answers Answers) (*File, error) {
	f := &File{SHA256: sha256.Sum256(content), content: content}
	f.Name, f.RulesVersion = name, func() uint32 { return ledger.RulesVersion1 }
	if err := f.split(answers); err != nil {
		return nil, err
	}
	most := -1
	for _, s := range f.sheets {
		if header, count := s.Header(answers.knowsHeader); count > most && header.Filled() > 0 {
			f.Headers, most = header.Cells, count
		}
	}
	if f.Headers == nil {
		got := "an empty file"
		if !f.sheets[0].Format.Workbook && bytes.Contains(content, []byte(`"`)) {
			got = "a quoted cell that does not end"
		}
		return nil, &Problem{File: name, Line: 1, Got: got, Expected: "a header line that names the columns, then one line for each stone or piece"}
	}
	layout := sha256.Sum256([]byte(strings.ToLower(words.OneLine(strings.Join(f.Headers, " ")))))
	f.Layout = hex.EncodeToString(layout[:8])
	return f, nil
}

func (f *File) split(answers Answers) (err error) {
	if f.sheets != nil && f.sheets[0].Format.Workbook {
		return nil // no answer changes its cells
	}
	stated := sheet.Format{Separator: answers[KeySeparator], Encoding: answers[KeyEncoding]}
	if f.sheets, err = sheet.Read(f.content, stated, answers.knowsHeader); err != nil {
		return fmt.Errorf("%s: %w", f.Name, err)
	}
	return nil
}

// knowsHeader leaves out weak headers, many of which are cells too: D, Natural.
func (a Answers) knowsHeader(text string) bool {
	return text != "" && (a[ColumnKey(text)] != "" || a[KeyWeight] == text || isGoodsHeader(text) ||
		slices.ContainsFunc(readHeader(text).candidates, func(c candidate) bool { return !c.weak || c.field.name == "carat" }))
}

// List is a stock list that was read and checked. It is not safe for concurrent use.
type List struct {
	*File
	Preview    *Preview
	Entries    []Entry
	RowAnswers map[string]string // by row id
	Accepted   []string          // ids of the rows that only KeyConfirm confirms
	Stated     typedgoods.Stated // by the good rows
	Suppliers  map[string]bool   // that the good rows name

	// Mapping is the one that the answers give. It is nil if the list was read with the proposed one.
	Mapping *Mapping
	// HasNewColumns says that the answers had no meaning for a filled column, so that its meaning is only proposed.
	HasNewColumns bool
	// HasFollowed says that the answers were for other headers, and that Mapping has their uses at the new positions.
	HasFollowed bool
	Tally       Tally

	assumed     []Assumption // also while the preview is blocked
	common      *common
	answers     Answers
	cellAnswers []cellAnswer
	tables      []*table
	guesses     map[*table]*guess // nil if the answers give every column its meaning
	added       []*column         // that the followed Mapping lacks
	// proposed has the use that each column suggests. It is nil if the answers give every column its meaning.
	proposed   map[int]ColumnUse
	isHeldBack bool // the list was read without a proposed use, which needs a person
	// notGoods has the rows that are bad or were skipped.
	notGoods   map[Place]bool
	entryIndex map[string]int
	proposals  map[string]*Proposal // by their materials
	causes     map[cause]*Cause
	misread    MisreadingFinder
}

// Read checks the whole list. An error means that no answer would make it readable.
func (f *File) Read(answers Answers) (*List, error) {
	if err := errors.Join(answers.Validate(), f.split(answers)); err != nil {
		return nil, err
	}
	shared := newCommon(&f.setting, answers)
	l := &List{
		File: f, Preview: shared.Preview, RowAnswers: map[string]string{}, Suppliers: map[string]bool{},
		common: shared, answers: shared.answers, cellAnswers: answers.aboutCells(),
		notGoods: map[Place]bool{}, entryIndex: map[string]int{}, proposals: map[string]*Proposal{}, causes: map[cause]*Cause{},
	}
	l.chooseTables()
	if err := l.settleMapping(); err != nil {
		return nil, err
	}
	for _, t := range l.tables {
		prepareTable(t)
	}
	if err := l.checkNamedColumns(); err != nil {
		return nil, err
	}
	if !l.Preview.Blocked {
		l.checkRows()
	}
	if err := l.checkRowAnswers(); err != nil {
		return nil, err
	}
	l.assumed = l.Preview.Assumptions
	if l.Preview.Blocked {
		l.Preview.Assumptions = nil
	}
	// What a column means may settle the other questions.
	slices.SortStableFunc(l.Preview.Questions, func(a, b *Question) int { return falseFirst(a.Header == "", b.Header == "") })
	l.askCauses()
	for _, t := range l.tables {
		if t.readCount > 0 && !t.isConfirmed {
			t.checkUnreadColumns()
		}
	}
	l.Preview.askProposals()
	if l.HasPurchases() && l.answers[KeyAcquired] == "" {
		l.Preview.warn(Place{}, "the list speaks of purchases", "").Remedy = &Remedy{
			When: "for goods bought since your records began", Statement: "I bought these goods since my records began",
			Key: KeyAcquired, Value: "bought-from-non-member",
		}
	}
	if l.answers[KeyNature] == "natural" && shared.named.Nature == labGrown {
		l.Preview.warn(Place{}, "you said natural, but the file's name says laboratory-grown", "")
	}
	l.describeColumns()
	if l.tables[0].rowsCount == 0 {
		return nil, fmt.Errorf("%s has a header, but no goods under it", f.Name)
	}
	return l, nil
}

// chooseTables takes the one sheet that has stock. Of several, one may be last month's or
// hold what is sold.
func (l *List) chooseTables() {
	var all []*table
	var names []string
	wanted := l.answers[KeySheet]
	for _, s := range l.sheets {
		t := newTable(l.common, s)
		all = append(all, t)
		if wanted != "" && strings.EqualFold(s.Name, wanted) {
			l.tables = []*table{t}
			return
		}
		if !s.Hidden && t.rowsCount > 0 && t.mayHaveWeights() {
			l.tables, names = append(l.tables, t), append(names, s.Name)
		}
	}
	wantsOtherSheet := func() bool { return len(names) == 1 && wanted != "all" && wanted != "" && names[0] != "" }
	switch {
	case len(names) > 1 && wanted != "all", wantsOtherSheet():
		l.Preview.block(&Question{Key: KeySheet, Text: "Which sheet has the stock to register?", Choices: append(names, "all")})
	case len(names) == 0:
		l.tables = []*table{slices.MaxFunc(all, func(a, b *table) int { return a.rowsCount - b.rowsCount })}
	}
	for _, t := range all {
		if !slices.Contains(l.tables, t) && t.rowsCount > 0 && !t.isHelpOfBlank() {
			l.Preview.warn(Place{t.sheet.Name, t.headerLine}, "sheet left out: it is hidden or has no weights", "")
		}
	}
}

func (l *List) checkNamedColumns() error {
	var headers []string
	for _, t := range l.tables {
		headers = append(headers, t.headers()...)
	}
	count := l.answers[KeyCount]
	if count != "" && count != onePiece && !slices.ContainsFunc(headers, func(h string) bool { return strings.EqualFold(h, count) }) {
		return fmt.Errorf("count=%s: expected one, or a header; the list has %s", count, telling.List(headers, "and"))
	}
	for key, meaning := range l.answers {
		header, named := strings.CutPrefix(key, columnPrefix)
		if named && meaning != LeftOut && !slices.ContainsFunc(headers, func(h string) bool { return ColumnKey(h) == key }) {
			return fmt.Errorf("column %s: the list has no header %q; it has %s", meaning, header, telling.List(headers, "and"))
		}
	}
	return nil
}

// Row is one item of a list.
type Row struct {
	Place
	// Register is the registration, without a reference. All below it is private.
	Register  *custodyv1.ItemRegister
	Stock     string // the dealer's own number, if the row has one
	Price     string // such as "326 USD" or "1400 USD/ct", if the row has one
	Name      string
	Customer  string
	Plating   string // the metals of the bill that are only its surface
	GemNames  format.GemNames
	Purchase  Purchase
	Materials Materials
	Item      ledger.ItemID // set in a list that 'custody list' wrote
	// Category is the name of jewelry or metal if its description is ignored.
	Category string
	Wording  Wording
	Speaks   Claims // what its cells speak of, whether or not the registration has it
	// AcquisitionAssumed is set if neither the list nor an answer says how the goods came.
	AcquisitionAssumed bool
	// Details has the cells that the ledger does not get in full, by header.
	Details map[string]string
}

// Rows gives the good rows, anew and the same each time; none while the preview is blocked.
func (l *List) Rows() iter.Seq[*Row] {
	return func(yield func(*Row) bool) {
		if l.Preview.Blocked {
			return
		}
		for _, t := range l.tables {
			for r := range t.readings() {
				if !l.notGoods[r.Place] && !yield((bookRow{r, l}).withDetails()) {
					return
				}
			}
		}
	}
}
