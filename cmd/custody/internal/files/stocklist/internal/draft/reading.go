// Package draft has a row between its cells and its registration. Package assemble fills it in, and package doubt checks it.
package draft

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/cells"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reading is what has been made of one row so far, with all that is wrong or odd about it. The steps that DESIGN.md
// lists fill it in.
type Reading struct {
	cells.Reader
	readout.Row
	Heading  parse.Kind // what a title above the row mentions
	Captions []table.Caption

	Said           parse.Kind // by the row's own cells
	GuessedDiamond bool       // neither the row nor the dealer gives a reason for it
	StatedStage    bool
	Jewelry        bool // a cell or caption shows that the row is no loose stone
	Assumptions    []readout.Assumption

	Goods          bool    // the row was read as jewelry or metal
	ID, Answer     string  // see RowID and Entry
	Trial          *string // an answer in place of the list's
	Proposal       *readout.Proposal
	ProposedFrom   string // of the cells that materials were proposed from
	Assay          uint32 // a fineness without its metal
	QuantityColumn *table.Column

	Spelled      []string        // the shop's words that gave it materials, with their meanings
	Suspects     []string        // unknown words that are likely to be a material
	Rivals       []*table.Column // that only raise doubts, and name materials that the bill lacks
	NamesNoMetal bool            // not even as a color or a choice

	TreatmentAnswers []string // the shop's answers that gave it treatments

	Each bool // weight and price were listed for each of several stones
	// Nature and stone hold where the row does not say. For loose stones, those of their group outrank the table's.
	Nature custodyv1.Nature
	Stone  parse.Kind

	Looks        dialog.RowKind  // what the row's own cells suggest
	MeantLoose   bool            // the row is loose stones, even if it is read through the columns of set ones
	PricedByUnit bool            // its price may be that of a dozen, a foot or a gram
	Waived       []*table.Column // whose cells the shop has left off the ledger, or that mean something else for the row's stone
	StoneGroups  []string        // of the lines of the bill that are no metal
	Cited        []*table.Column // whose cells a doubt is about

	RivalWeights [][2]*table.Column // pairs of columns that weigh the same thing, and differ

	Skip      string // why the row is no stock
	Partly    []*table.Column
	Problems  []*readout.Problem
	Warnings  [][2]string        // text and example
	Questions []*dialog.Question // that concern this row
	Blocking  []*dialog.Question // without which no row is imported
}

// Start returns a row of which nothing is read yet.
func Start(row cells.Reader, heading parse.Kind, captions []table.Caption) Reading {
	r := Reading{Reader: row, Heading: heading, Captions: captions, Nature: row.Nature, Stone: row.Stone}
	r.Place = readout.Place{Sheet: row.Source.Name, Line: row.Cells.Line}
	return r
}

// CheckCells refuses a row whose cells may stand under the wrong headers.
func (r *Reading) CheckCells() bool {
	width := len(r.Columns)
	for _, index := range r.Cells.Unsaved {
		if index < width && !r.Columns[index].Ignored {
			r.Fail(r.Columns[index], "a value; open the workbook in your spreadsheet program and save it").Got = "a formula without a saved result"
			return false
		}
	}
	switch extra := (sheet.Row{Cells: r.Cells.Cells[min(width, len(r.Cells.Cells)):]}); {
	case r.Cells.Broken > 0:
		p := r.Fail(nil, "the closing quote at the end of the cell, and quotes inside it doubled")
		p.Column, p.Got = r.Cells.Broken, "a quoted cell that does not end, or goes on after its quote"
	case extra.Filled() > 0 && r.Source.Format.Workbook:
		r.Warn("cells without a header are left out", "")
		return true
	case extra.Filled() > 0, len(extra.Cells) > 0 && r.HasSplitNumber():
		r.Fail(nil, fmt.Sprintf("%d as in the header; a cell with a separator in it needs quotes", width)).Got = fmt.Sprintf("%d cells", len(r.Cells.Cells))
	case len(r.Cells.Cells) != width && !r.Source.Format.Workbook && r.Columns[min(len(r.Cells.Cells), width-1)].Text != "":
		r.Warn("more or fewer cells than the header; the last ones count as empty", fmt.Sprintf("%d, not %d", len(r.Cells.Cells), width))
		return true
	default:
		return true
	}
	return false
}

// Fail notes a problem with a cell, or with the whole row if c is nil.
func (r *Reading) Fail(c *table.Column, expected string) *readout.Problem {
	p := &readout.Problem{File: r.List.Name, Sheet: r.Sheet, Line: r.Line, Expected: expected}
	if c != nil {
		p.Column, p.Header, p.Got = c.Index+1, c.Text, terms.Quoted(r.Cells.Cell(c.Index))
	}
	r.Problems = append(r.Problems, p)
	return p
}

// Ask refuses a cell until a question is answered.
func (r *Reading) Ask(c *table.Column, expected string, q *dialog.Question) {
	r.Fail(c, expected)
	r.Questions = append(r.Questions, q)
}

func (r *Reading) Warn(text, example string) {
	r.Warnings = append(r.Warnings, [2]string{text, example})
}

// KeepPrivately notes that the ledger does not get all of a cell.
func (r *Reading) KeepPrivately(c *table.Column, why string) {
	r.Partly = append(r.Partly, c)
	r.Warn(c.Text+": "+why+"; the cell is kept in your private book", terms.Quoted(r.Cells.Cell(c.Index)))
}

// Accept files the error of reading a cell, and tells whether the value beside it holds.
func (r *Reading) Accept(c *table.Column, err error) bool {
	switch {
	case err == nil:
		return true
	case errors.Is(err, parse.ErrNoWord):
		r.KeepPrivately(c, "the ledger has no word for some or all of this")
		return true
	case errors.Is(err, parse.ErrAmbiguous):
		r.Ask(c, "a number that is not ambiguous: this mark may stand before decimals or between thousands", &dialog.Question{
			Key: c.DecimalKey, Column: c.Number, Choices: []string{"comma", "point"},
			Text: fmt.Sprintf("%s has %s. Which mark stands before decimals there? With comma, 1.250 is 1250; with point, it is 1¼.", c.Text, terms.Quoted(r.Text(c))),
		})
	default:
		r.Fail(c, err.Error())
	}
	return false
}

func (r *Reading) ReadStock() {
	c, text := r.Cell("stock")
	if c != nil && r.Cells.Cell(c.Index) == "0" {
		text = "0"
	}
	if _, err := parse.WholeNumber(text); !r.Accept(c, err) {
		return
	}
	isUnusable := len(text) > ledger.OpeningValueBytesMax || strings.ContainsFunc(text, unicode.IsControl) ||
		strings.HasPrefix(text, "#") && strings.ContainsAny(text, "!?")
	if isUnusable {
		r.Fail(c, fmt.Sprintf("a stock number of at most %d printable bytes on one line", ledger.OpeningValueBytesMax))
		return
	}
	r.Stock = text
}

// ParcelWeight returns the question whether the weight of several loose stones is that of each, and its answer.
// That equal rings are weighed one by one says nothing of a parcel in the same list.
func (r *Reading) ParcelWeight(quantity *table.Column) (q *dialog.Question, answer string) {
	q = &dialog.Question{
		Key: dialog.KeyQuantity, Choices: []string{"all", "each"}, Column: quantity.Number,
		Text: fmt.Sprintf("Where %s is above 1, is the weight that of all stones together, or of each?", quantity.Text),
	}
	if answer = r.List.Answers[dialog.KeyQuantity]; r.HasGoods && answer != "all" {
		q.Key, answer = dialog.KeyParcels, ""
	}
	return q, cmp.Or(r.List.Answers[dialog.KeyParcels], answer)
}

// Assume notes something that would be signed although the row does not state it. The question may be nil.
func (r *Reading) Assume(about, value, why string, q *dialog.Question) {
	if r.Assumptions == nil {
		r.Assumptions = make([]readout.Assumption, 0, 8)
	}
	if a := (readout.Assumption{About: about, Value: value, Why: why, Question: q}); !slices.Contains(r.Assumptions, a) {
		r.Assumptions = append(r.Assumptions, a)
	}
}

// Cite returns a cell with its header, and has the review show it.
func (r *Reading) Cite(c *table.Column) string {
	if !slices.Contains(r.Cited, c) {
		r.Cited = append(r.Cited, c)
	}
	return c.Name() + " " + terms.Quoted(words.OneLine(r.Cells.Cell(c.Index)))
}

// DoubtCell marks the row for one of its cells.
func (r *Reading) DoubtCell(code readout.DoubtCode, c *table.Column) { r.Mark(code, r.Cite(c)) }

const doubtWordsMax = 8

// Mark asks for a look at the row.
func (r *Reading) Mark(code readout.DoubtCode, concerned ...string) {
	at := slices.IndexFunc(r.Materials.Doubts, func(d readout.MaterialDoubt) bool { return d.Code == code })
	if at < 0 {
		at = len(r.Materials.Doubts)
		r.Materials.Doubts = append(r.Materials.Doubts, readout.MaterialDoubt{Code: code})
	}
	d := &r.Materials.Doubts[at]
	for _, word := range concerned {
		if len(d.Words) < doubtWordsMax && !slices.Contains(d.Words, word) {
			d.Words = append(d.Words, word)
		}
	}
}

// Described tells whether a row says anything that a sum or an average cannot.
func (r *Reading) Described() bool {
	d := r.Register.GetDescription()
	return d.GetShape()+d.GetColour()+d.GetClarity()+d.GetCut()+d.GetSpecies() != "" || len(r.Register.OutsideIds) > 0
}

// AskEachStone doubts a weight that may be that of one stone of several, and asks a person which it is.
func (r *Reading) AskEachStone(c *table.Column) {
	r.DoubtCell(readout.UnclearAmount, c)
	if r.IsConfirmed {
		r.Blocking = append(r.Blocking, &dialog.Question{
			Key: dialog.UnitKey(c.Number), Column: c.Number, Text: "Is " + terms.Quoted(c.Name()) + " the weight of one stone, or of all together?",
			Choices: []string{dialog.CaratsEach, "ct"}, Labels: map[string]string{dialog.CaratsEach: "carats of one stone", "ct": "carats of all together"},
		})
	}
}

// CellQuestion is a question with the column that raises it.
type CellQuestion struct {
	*dialog.Question
	RaisedBy *table.Column
}
