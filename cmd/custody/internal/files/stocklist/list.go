// Package stocklist reads a dealer's stock list, as it is, into registrations of stones, jewelry and metal.
//
// Open takes a file apart. File.Read reads every row through a mapping, stated or proposed, and
// gives a List with a preview of all that was understood. What the file leaves open is a
// question; the caller gets the answer and reads again. Nothing here prompts or prints.
//
// Package dialog has the questions and answers, and package readout the results. DESIGN.md lists the steps between them.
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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/cells"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/propose"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/recheck"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// FileBytesMax is the size of the largest list.
const FileBytesMax = 256 << 20

// File is a stock list whose headers were found.
type File struct {
	table.Setting
	SHA256 [sha256.Size]byte
	// Layout is the same for all lists with these headers.
	Layout  string
	Headers []string

	content []byte
	sheets  []*sheet.Sheet
}

// Open reads a file, whose content must not change afterwards.
func Open(name string, content []byte, answers dialog.Answers) (*File, error) {
	f := &File{SHA256: sha256.Sum256(content), content: content}
	f.Name = name
	if err := f.split(answers); err != nil {
		return nil, err
	}
	most := -1
	for _, s := range f.sheets {
		if header, count := s.Header(table.KnownHeaders(answers)); count > most && header.Filled() > 0 {
			f.Headers, most = header.Cells, count
		}
	}
	if f.Headers == nil {
		got := "an empty file"
		if !f.sheets[0].Format.Workbook && bytes.Contains(content, []byte(`"`)) {
			got = "a quoted cell that does not end"
		}
		return nil, &readout.Problem{File: name, Line: 1, Got: got, Expected: "a header line that names the columns, then one line for each stone or piece"}
	}
	layout := sha256.Sum256([]byte(strings.ToLower(words.OneLine(strings.Join(f.Headers, " ")))))
	f.Layout = hex.EncodeToString(layout[:8])
	return f, nil
}

func (f *File) split(answers dialog.Answers) (err error) {
	if f.sheets != nil && f.sheets[0].Format.Workbook {
		return nil // no answer changes its cells
	}
	stated := sheet.Format{Separator: answers[dialog.KeySeparator], Encoding: answers[dialog.KeyEncoding]}
	if f.sheets, err = sheet.Read(f.content, stated, table.KnownHeaders(answers)); err != nil {
		return fmt.Errorf("%s: %w", f.Name, err)
	}
	return nil
}

// List is a stock list that was read and checked. It is not safe for concurrent use.
type List struct {
	*File
	Preview    *readout.Preview
	Entries    []Entry
	RowAnswers map[string]string // by row id
	Accepted   []string          // ids of the rows that only KeyConfirm confirms
	Stated     typedgoods.Stated // by the good rows
	Suppliers  map[string]bool   // that the good rows name

	// Mapping is the one that the answers give. It is nil if the list was read with the proposed one.
	Mapping *dialog.Mapping
	// HasNewColumns says that the answers had no meaning for a filled column, so that its meaning is only proposed.
	HasNewColumns bool
	// HasFollowed says that the answers were for other headers, and that Mapping has their uses at the new positions.
	HasFollowed bool
	Tally       Tally

	assumed []readout.Assumption // also while the preview is blocked
	common  *table.Common
	answers dialog.Answers
	tables  []*table.Table
	guesses map[*table.Table]*propose.Guess // nil if the answers give every column its meaning
	added   []*table.Column                 // that the followed Mapping lacks
	// proposed has the use that each column suggests. It is nil if the answers give every column its meaning.
	proposed   map[int]dialog.ColumnUse
	unmapped   []int // the numbers of the columns that have their proposed use
	isHeldBack bool  // the list was read without a proposed use, which needs a person
	// notGoods has the rows that are bad or were skipped.
	notGoods   map[readout.Place]bool
	entryIndex map[string]int
	proposals  map[string]*readout.Proposal // by their materials
	causes     map[cause]*readout.Cause
	misread    recheck.Finder
}

// Read checks the whole list. An error means that no answer would make it readable.
func (f *File) Read(answers dialog.Answers) (*List, error) {
	if err := errors.Join(answers.Validate(), f.split(answers)); err != nil {
		return nil, err
	}
	shared := table.NewCommon(&f.Setting, answers)
	l := &List{
		File: f, Preview: shared.Preview, RowAnswers: map[string]string{}, Suppliers: map[string]bool{},
		common: shared, answers: shared.Answers,
		notGoods: map[readout.Place]bool{}, entryIndex: map[string]int{}, proposals: map[string]*readout.Proposal{}, causes: map[cause]*readout.Cause{},
	}
	l.chooseTables()
	if err := l.settleMapping(); err != nil {
		return nil, err
	}
	for _, t := range l.tables {
		cells.Prepare(t)
		t.UnreadCounts = propose.UnreadCounts(t)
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
	slices.SortStableFunc(l.Preview.Questions, func(a, b *dialog.Question) int { return terms.FalseFirst(a.Header == "", b.Header == "") })
	l.askCauses()
	for _, t := range l.tables {
		if t.ReadCount > 0 && !t.IsConfirmed {
			propose.CheckUnreadColumns(t)
		}
	}
	l.Preview.AskProposals()
	if l.HasPurchases() && l.answers[dialog.KeyAcquired] == "" {
		l.Preview.Warn(readout.Place{}, "the list has invoices or dates of purchase", "").Remedy = &readout.Remedy{
			When: "for goods bought since your records began", Statement: "I bought these goods since my records began",
			Key: dialog.KeyAcquired, Value: "bought-from-non-member",
		}
	}
	if l.answers[dialog.KeyNature] == "natural" && shared.Named.Nature == terms.LabGrown {
		l.Preview.Warn(readout.Place{}, "you said natural, but the file's name says laboratory-grown", "")
	}
	l.describeColumns()
	if l.tables[0].RowsCount == 0 {
		return nil, fmt.Errorf("%s has a header, but no goods under it", f.Name)
	}
	return l, nil
}

// chooseTables takes the one sheet that has stock. Of several, one may be last month's or
// hold what is sold.
func (l *List) chooseTables() {
	var all []*table.Table
	var names []string
	wanted := l.answers[dialog.KeySheet]
	for _, s := range l.sheets {
		t := table.New(l.common, s)
		all = append(all, t)
		if wanted != "" && strings.EqualFold(s.Name, wanted) {
			l.tables = []*table.Table{t}
			return
		}
		if !s.Hidden && t.RowsCount > 0 && t.MayHaveWeights() {
			l.tables, names = append(l.tables, t), append(names, s.Name)
		}
	}
	wantsOtherSheet := func() bool { return len(names) == 1 && wanted != "all" && wanted != "" && names[0] != "" }
	switch {
	case len(names) > 1 && wanted != "all", wantsOtherSheet():
		l.Preview.Block(&dialog.Question{Key: dialog.KeySheet, Text: "Which sheet has the stock to register?", Choices: append(names, "all")})
	case len(names) == 0:
		l.tables = []*table.Table{slices.MaxFunc(all, func(a, b *table.Table) int { return a.RowsCount - b.RowsCount })}
	}
	for _, t := range all {
		if !slices.Contains(l.tables, t) && t.RowsCount > 0 && !isHelpOfBlank(t) {
			l.Preview.Warn(readout.Place{Sheet: t.Source.Name, Line: t.HeaderLine}, "sheet left out: it is hidden or has no weights", "")
		}
	}
}

func (l *List) checkNamedColumns() error {
	var headers []string
	for _, t := range l.tables {
		headers = append(headers, t.Headers()...)
	}
	count := l.answers[dialog.KeyCount]
	if count != "" && count != dialog.OnePiece && !slices.ContainsFunc(headers, func(h string) bool { return strings.EqualFold(h, count) }) {
		return fmt.Errorf("count=%s: expected one, or a header; the list has %s", count, telling.List(headers, "and"))
	}
	for key, meaning := range l.answers {
		header, named := strings.CutPrefix(key, dialog.ColumnPrefix)
		if named && meaning != dialog.LeftOut && !slices.ContainsFunc(headers, func(h string) bool { return dialog.ColumnKey(h) == key }) {
			return fmt.Errorf("column %s: the list has no header %q; it has %s", meaning, header, telling.List(headers, "and"))
		}
	}
	return nil
}

// Rows gives the good rows, anew and the same each time; none while the preview is blocked.
func (l *List) Rows() iter.Seq[*readout.Row] {
	return func(yield func(*readout.Row) bool) {
		if l.Preview.Blocked {
			return
		}
		for _, t := range l.tables {
			for r := range rowsOfTable(t) {
				if !l.notGoods[r.Place] && !yield((bookRow{r, l}).withDetails()) {
					return
				}
			}
		}
	}
}
