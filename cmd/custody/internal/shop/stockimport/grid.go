package stockimport

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// GridPageRows is the number of rows on a page.
const GridPageRows = 25

// textBytesMax limits the materials of one row.
const textBytesMax = 8000

// ErrClosed is returned for an edit after Close.
var ErrClosed = errors.New("this review has ended, so your last change is not saved; import the list again, and your earlier edits are there")

// GridSection orders the rows.
type GridSection int

// The sections.
const (
	NeedsLook GridSection = iota
	Ready
	Reviewed
)

func (s GridSection) String() string {
	return [...]string{"Needs a look", "Ready", "Reviewed before"}[s]
}

// GridRow is a row of a Grid.
type GridRow struct {
	stocklist.Entry
	Section GridSection // when the review began: rows stay in place while they are edited
	// Draft is the last edit if it was not saved, and Rejection says why.
	Draft     Edit
	Rejection string

	search string
}

func sectionOf(e stocklist.Entry) GridSection {
	switch {
	case e.Problem != "" || e.Answer == "" && !e.Materials.Sure():
		return NeedsLook
	case e.Answer == "":
		return Ready
	}
	return Reviewed
}

// shownSection returns the section that the row stands under on its page. An edit that was not saved needs a look.
func (r GridRow) shownSection() GridSection {
	if r.Rejection != "" {
		return NeedsLook
	}
	return r.Section
}

// Edited reports whether the shop has changed the materials.
func (r GridRow) Edited() bool { return r.Answer != "" && r.Answer != dialog.Confirmed }

// Text returns the materials in the shop's own words, if it has typed any.
func (r GridRow) Text() string {
	if dialog.IsTyped(r.Answer) {
		return r.Answer
	}
	return r.Materials.Text
}

func (r GridRow) sourceText() string {
	var cells []string
	for _, c := range r.Materials.Source {
		cells = append(cells, c.Header+": "+c.Text)
	}
	return strings.Join(cells, " | ")
}

// Grid has the rows of a list that was read once. It is safe for concurrent use; the list must rest until Close.
type Grid struct {
	mu   sync.Mutex
	rows []GridRow
	byID map[string]*GridRow
	save func(answers map[string]string) error // nil after Close
	used bool
}

// NeedsGrid reports whether a list has materials that its columns do not settle.
func NeedsGrid(l *stocklist.List) bool {
	return !l.Preview.Blocked &&
		slices.ContainsFunc(l.Entries, func(e stocklist.Entry) bool {
			return e.Proposed || e.Answer != "" || e.Problem != "" || !e.Materials.Sure()
		})
}

// NewGrid returns the grid of a list whose file is Reviewed. save stores answers by row id.
func NewGrid(l *stocklist.List, save func(answers map[string]string) error) *Grid {
	g := &Grid{rows: rowsOf(l), byID: map[string]*GridRow{}, save: save}
	for i := range g.rows {
		r := &g.rows[i]
		r.search = strings.ToLower(r.Stock + " " + r.sourceText())
		g.byID[r.ID] = r
	}
	return g
}

func rowsOf(l *stocklist.List) []GridRow {
	rows := make([]GridRow, 0, len(l.Entries))
	for section := range Reviewed + 1 {
		for _, e := range l.Entries {
			if sectionOf(e) == section {
				rows = append(rows, GridRow{Entry: e, Section: section})
			}
		}
	}
	return rows
}

// Close ends the edits.
func (g *Grid) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.save = nil
}

// Used reports whether the grid was read or edited since the last call.
func (g *Grid) Used() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	used := g.used
	g.used = false
	return used
}

// GridPage is a part of the rows that a search finds.
type GridPage struct {
	Rows          []GridRow
	Number, Last  int // from 1
	Counts        [Reviewed + 1]int
	Total, Unsure int // of all rows
	// RejectedOn is the first page, without the search, with an edit that was not saved; 0 if there is none.
	RejectedOn int
}

// Page returns the page that is nearest to number.
func (g *Grid) Page(search string, number int) GridPage {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.used = true
	search = strings.ToLower(words.OneLine(search))
	p := GridPage{Total: len(g.rows)}
	var found []*GridRow
	for i := range g.rows {
		r := &g.rows[i]
		if strings.Contains(r.search, search) {
			found = append(found, r)
			p.Counts[r.shownSection()]++
		}
		if sectionOf(r.Entry) == NeedsLook {
			p.Unsure++
		}
		if r.Rejection != "" {
			p.RejectedOn = cmp.Or(p.RejectedOn, i/GridPageRows+1)
		}
	}
	p.Last = max((len(found)+GridPageRows-1)/GridPageRows, 1)
	p.Number = min(max(number, 1), p.Last)
	for _, r := range found[(p.Number-1)*GridPageRows : min(p.Number*GridPageRows, len(found))] {
		shown := *r
		shown.Section = r.shownSection()
		p.Rows = append(p.Rows, shown)
	}
	slices.SortStableFunc(p.Rows, func(a, b GridRow) int { return cmp.Compare(a.Section, b.Section) })
	return p
}

// Apply saves the edits, by row id, that can be recorded. Each of the others becomes its row's Draft.
func (g *Grid) Apply(edits map[string]Edit) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.save == nil {
		return ErrClosed
	}
	g.used = true
	answers := map[string]string{}
	var changed []GridRow
	for id, edit := range edits {
		if old := g.byID[id]; old != nil {
			r := old.with(edit)
			changed = append(changed, r)
			if r.Answer != old.Answer {
				answers[id] = r.Answer
			}
		}
	}
	if err := g.save(answers); err != nil {
		return err
	}
	for _, r := range changed {
		*g.byID[r.ID] = r
	}
	return nil
}

func (r GridRow) with(edit Edit) GridRow {
	r.Draft = edit
	edit.Amounts = edit.InsteadOf(r.ListedQuantity)
	answer, err := edit.answer()
	if err != nil {
		r.Rejection = err.Error()
		return r
	}
	unedited := r.With("")
	typed := answer
	if asRead, _ := EditOf(unedited.Materials.Text).answer(); answer == asRead {
		answer = dialog.Confirmed
	}
	entry := r.With(answer)
	// The answer names the kind only where the materials alone give another.
	if edit.Kind != "" && entry.Kind != edit.Kind && dialog.IsTyped(typed) {
		entry = r.With(dialog.WithKind(edit.Kind, typed))
	}
	// A row may have a fault that no materials cure, such as its price.
	if r.Rejection = ""; entry.Problem != "" && entry.Problem != unedited.Problem {
		r.Rejection = entry.Problem
	} else {
		r.Entry = entry
	}
	return r
}
