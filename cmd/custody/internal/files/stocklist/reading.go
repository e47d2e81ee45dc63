package stocklist

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	diamond  = custodyv1.Material_MATERIAL_DIAMOND
	gem      = custodyv1.Material_MATERIAL_GEM
	natural  = custodyv1.Nature_NATURE_NATURAL
	labGrown = custodyv1.Nature_NATURE_LAB_GROWN
)

// reading is what has been made of one row so far, with all that is wrong or odd about it. The steps that DESIGN.md
// lists fill it in.
type reading struct {
	rowCells
	Row
	heading  parse.Kind // what a title above the row mentions
	captions []caption

	said           parse.Kind // by the row's own cells
	guessedDiamond bool       // neither the row nor the dealer gives a reason for it
	statedStage    bool
	jewelry        bool // a cell or caption shows that the row is no loose stone
	assumptions    []Assumption

	goods          bool    // the row was read as jewelry or metal
	id, answer     string  // see rowID and Entry
	trial          *string // an answer in place of the list's
	proposal       *Proposal
	wording        string // of the cells that materials were proposed from
	assay          uint32 // a fineness without its metal
	quantityColumn *column

	spelled      []string  // the shop's words that gave it materials, with their meanings
	suspects     []string  // unknown words that are likely to be a material
	rivals       []*column // that only raise doubts, and name materials that the bill lacks
	namesNoMetal bool      // not even as a color or a choice

	each bool // weight and price were listed for each of several stones
	// nature and stone hold where the row does not say. For loose stones, those of their group outrank the table's.
	nature custodyv1.Nature
	stone  parse.Kind

	looks        RowKind   // what the row's own cells suggest
	meantLoose   bool      // the row is loose stones, even if it is read through the columns of set ones
	pricedByUnit bool      // its price may be that of a dozen, a foot or a gram
	waived       []*column // whose cells the shop has chosen to leave off the ledger
	stoneGroups  []string  // of the lines of the bill that are no metal
	cited        []*column // whose cells a doubt is about

	rivalWeights [][2]*column // pairs of columns that weigh the same thing, and differ

	skip      string // why the row is no stock
	partly    []*column
	problems  []*Problem
	warnings  [][2]string // text and example
	questions []*Question // that concern this row
	blocking  []*Question // without which no row is imported
}

// read reads the row, and applies the shop's answer for it.
func (start reading) read() *reading {
	start.nature, start.stone = start.table.nature, start.table.stone
	r := start.readAndCheck()
	if !r.goods {
		r = r.withOwnAnswer(start)
	}
	return r
}

// readOnce returns the row as loose stones or, if anything shows that it is not, as jewelry or metal.
func (start reading) readOnce() *reading {
	start.jewelry = start.needsBill()
	r := start
	if !r.jewelry {
		if growthQuestions, ok := assembleLoose(&r); ok {
			checkLoose(&r, growthQuestions)
			finishLoose(&r)
		}
		if r.jewelry && r.mapping.Rows.isLoose() {
			r.jewelry = false // needsBill has found no kind of jewelry in the row
		}
		start.meantLoose = false
	}
	if r.jewelry {
		r = start
		if b := assembleBill(&r); b != nil {
			checkBill(b)
			finishBill(b)
		}
	}
	r.warnOfCopiedAmounts()
	r.applyLimits()
	return &r
}

// checkCells refuses a row whose cells may stand under the wrong headers.
func (r *reading) checkCells() bool {
	width := len(r.columns)
	for _, index := range r.cells.Unsaved {
		if index < width && !r.columns[index].ignored {
			r.fail(r.columns[index], "a value; open the workbook in your spreadsheet program and save it").Got = "a formula without a saved result"
			return false
		}
	}
	switch extra := (sheet.Row{Cells: r.cells.Cells[min(width, len(r.cells.Cells)):]}); {
	case r.cells.Broken > 0:
		p := r.fail(nil, "the closing quote at the end of the cell, and quotes inside it doubled")
		p.Column, p.Got = r.cells.Broken, "a quoted cell that does not end, or goes on after its quote"
	case extra.Filled() > 0 && r.sheet.Format.Workbook:
		r.warn("cells without a header are left out", "")
		return true
	case extra.Filled() > 0, len(extra.Cells) > 0 && r.hasSplitNumber():
		r.fail(nil, fmt.Sprintf("%d as in the header; a cell with a separator in it needs quotes", width)).Got = fmt.Sprintf("%d cells", len(r.cells.Cells))
	case len(r.cells.Cells) != width && !r.sheet.Format.Workbook && r.columns[min(len(r.cells.Cells), width-1)].text != "":
		r.warn("more or fewer cells than the header; the last ones count as empty", fmt.Sprintf("%d, not %d", len(r.cells.Cells), width))
		return true
	default:
		return true
	}
	return false
}

var (
	beforeComma = lazyregexp.New(`^\D{0,4}\d{1,3}$`)
	afterComma  = lazyregexp.New(`^\d{1,3}(\.\d\d)?$`)
)

// fail notes a problem with a cell, or with the whole row if c is nil.
func (r *reading) fail(c *column, expected string) *Problem {
	p := &Problem{File: r.list.Name, Sheet: r.Sheet, Line: r.Line, Expected: expected}
	if c != nil {
		p.Column, p.Header, p.Got = c.index+1, c.text, quoted(r.cells.Cell(c.index))
	}
	r.problems = append(r.problems, p)
	return p
}

// ask refuses a cell until a question is answered.
func (r *reading) ask(c *column, expected string, q *Question) {
	r.fail(c, expected)
	r.questions = append(r.questions, q)
}

func (r *reading) warn(text, example string) {
	r.warnings = append(r.warnings, [2]string{text, example})
}

// keepPrivately notes that the ledger does not get all of a cell.
func (r *reading) keepPrivately(c *column, why string) {
	r.partly = append(r.partly, c)
	r.warn(c.text+": "+why+"; the cell is kept in your private book", quoted(r.cells.Cell(c.index)))
}

// accept files the error of reading a cell, and tells whether the value beside it holds.
func (r *reading) accept(c *column, err error) bool {
	switch {
	case err == nil:
		return true
	case errors.Is(err, parse.ErrNoWord):
		r.keepPrivately(c, "the ledger has no word for some or all of this")
		return true
	case errors.Is(err, parse.ErrAmbiguous):
		r.ask(c, "a number that is not ambiguous: this mark may stand before decimals or between thousands", &Question{
			Key: c.decimalKey, Column: c.number, Choices: []string{"comma", "point"},
			Text: fmt.Sprintf("%s has %s. Which mark stands before decimals there? With comma, 1.250 is 1250; with point, it is 1¼.", c.text, quoted(r.text(c))),
		})
	default:
		r.fail(c, err.Error())
	}
	return false
}

// value reads the cell with a meaning; zero if it is empty or wrong.
func value[T any](r *reading, name string, read func(string) (T, error)) (none T) {
	if c, text := r.cell(name); text != "" {
		if v, err := read(text); r.accept(c, err) {
			return v
		}
	}
	return none
}

func readChoice[E words.Enum](r *reading, name string, otherwise E) E {
	return cmp.Or(value(r, name, func(text string) (E, error) {
		v, err := words.Parse[E](text)
		if err != nil {
			err = errors.New(telling.List(words.All[E](), "or"))
		}
		return v, err
	}), otherwise)
}

func (r *reading) readStock() {
	c, text := r.cell("stock")
	if c != nil && r.cells.Cell(c.index) == "0" {
		text = "0"
	}
	if _, err := parse.WholeNumber(text); !r.accept(c, err) {
		return
	}
	isUnusable := len(text) > ledger.OpeningValueBytesMax || strings.ContainsFunc(text, unicode.IsControl) ||
		strings.HasPrefix(text, "#") && strings.ContainsAny(text, "!?")
	if isUnusable {
		r.fail(c, fmt.Sprintf("a stock number of at most %d printable bytes on one line", ledger.OpeningValueBytesMax))
		return
	}
	r.Stock = text
}

var totalWeight = lazyregexp.New(`^tot|^gesamt|total$|^(lot|parcel)`)

// parcelWeight returns the question whether the weight of several loose stones is that of each, and its answer.
// That equal rings are weighed one by one says nothing of a parcel in the same list.
func (r *reading) parcelWeight(quantity *column) (q *Question, answer string) {
	q = &Question{
		Key: KeyQuantity, Choices: []string{"all", "each"}, Column: quantity.number,
		Text: fmt.Sprintf("Where %s is above 1, is the weight that of all stones together, or of each?", quantity.text),
	}
	if answer = r.list.answers[KeyQuantity]; r.hasGoods && answer != "all" {
		q.Key, answer = KeyParcels, ""
	}
	return q, cmp.Or(r.list.answers[KeyParcels], answer)
}

// detailBytesMax keeps a web shop's sales talk out of the book.
const detailBytesMax = 500
