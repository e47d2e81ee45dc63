package stocklist

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/platform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// samplesMax is how many cells of a column decide what it means.
const samplesMax = 200

// table is one sheet of a list.
type table struct {
	list           *common
	sheet          *sheet.Sheet
	above          []sheet.Row // the header
	notes          []sheet.Row // below the header
	titles         []caption   // about every row
	titleKind      parse.Kind
	footnotes      map[string][]caption // by mark
	footnoteLines  map[int]bool
	headerLine     int // of the header's last row
	narrowest      int // cells of the shortest row
	rowsCount      int
	columns        []*column
	byField        map[string][]*column
	decimal        parse.Marks // that its weights, measurements and prices show
	hasGrown       bool        // a column says so of some rows
	hasGems        bool
	hasDiamonds    bool // most of its colours are those of diamonds
	namesGems      bool // in the names of some rows
	hasRoughHeader bool
	foreign        bool // the header of its weights is not English
	// priceUnsure says that nothing shows whether the column price is per carat.
	priceUnsure bool

	shop      *platform.Catalog // nil unless a profile fits
	hasGoods  bool              // some rows are jewelry or metal
	hasPlated bool
	prose     *prose // set by the first row of jewelry or metal
	// Of the rows that were checked and not skipped, and those of them that are jewelry or metal.
	readCount, goodsCount int
	isLong                bool // each row has one material of a piece, with its own weight
	byRole                map[string][]*column
	slots                 []string // of the columns that name, weigh or count stones
	countQuestion         *Question

	preview *Preview // takes what is wrong or open about the table
	mapping *Mapping
	// isConfirmed says that a person has given the mapping. Otherwise it is only proposed, and nobody may ever look at
	// a doubt, so the table refuses what it could only guess.
	isConfirmed   bool
	mainGroup     string // the stone group whose columns describe a loose stone
	weighsInNames bool   // no column has weights, and the names are those of weighed stones

	// What holds where a row does not say.
	nature      custodyv1.Nature
	material    custodyv1.Material
	stone       parse.Kind
	stage       custodyv1.Stage
	acquisition custodyv1.Acquisition
	basis       custodyv1.MassBasis
}

// column is one column of a table.
type column struct {
	header
	candidate // the chosen one; no field if the ledger has no use for the column
	index     int
	text      string    // of the header
	ignored   bool      // by the dealer's wish
	why       string    // it has this meaning, where the header alone does not say
	preset    string    // its meaning in a web shop's export
	unitBelow string    // in a row of its own under the header
	number    int       // in the Mapping, from 1
	use       ColumnUse // in the Mapping

	role       role
	ownMeaning string // that its header has by itself
	namesStone bool   // its header does, and it is kept as a note
	isCharge   bool   // its numbers are a maker's costs, whatever its header names
	hasOptions bool   // its cells are what a customer may order
	// isKnownByCells says that only its cells show that it lists materials, so these are a Proposal.
	isKnownByCells bool
	isUnreadPart   bool // it has no role, but its header speaks of stones, metal or weight

	saysAvailable, saysUnavailable bool // what "yes" means under its header

	hasJewelry  bool // it has categories, and some are jewelry
	filled      int
	samples     []string
	varies      bool        // two samples differ
	decimal     parse.Marks // that its cells show
	threePlaces bool        // a cell shows three decimals
	decimalKey  string      // of the answer that settles its style
	style       parse.Style
	roleStyle   parse.Style
	dayOrder    parse.DayOrder
	replaced    map[string]string // by the dealer's answers
	glossary    parse.Glossary    // nil unless its cells name materials

	lastCell    string // see isEmpty
	lastIsEmpty bool

	words      memo[string]
	origins    memo[*typedgoods.Origin]
	noStones   memo[bool]
	oddMetals  memo[bool]
	notStock   memo[bool]
	countries  memo[[]string]
	glossed    memo[glossed]
	leftover   memo[string]
	kinds      memo[parse.Kind]
	empty      memo[bool]
	several    memo[bool]
	unknown    memo[bool]
	cellTopics memo[parse.Topics]
	marksGoods memo[bool]
	metals     memo[[]parse.Alloy]
	stones     memo[[]parse.Part]
	remarks    memo[remark]
	notNatural memo[bool]
	treated    memo[bool]
	growth     memo[bool]
	plated     memo[bool]
	cultivated memo[bool]
}

// name returns the header, or the position of a column that has none.
func (c *column) name() string {
	if c.text == "" {
		return fmt.Sprintf("column %d", c.index+1)
	}
	return c.text
}

// means reports whether the column has one of the meanings.
func (c *column) means(names ...string) bool {
	return c.field != nil && slices.Contains(names, c.field.name)
}

// memo remembers how cells were read: a column has the same few words again and again.
type memo[T any] map[string]outcome[T]

type outcome[T any] struct {
	value T
	err   error
}

const memoCellsMax = 1_000

func (m *memo[T]) read(text string, read func(string) (T, error)) (T, error) {
	o, known := (*m)[text]
	if !known {
		if o.value, o.err = read(text); *m == nil {
			*m = memo[T]{}
		}
		if len(*m) < memoCellsMax {
			(*m)[strings.Clone(text)] = o
		}
	}
	return o.value, o.err
}

// of is read for a function that cannot fail.
func (m *memo[T]) of(text string, compute func(string) T) T {
	value, _ := m.read(text, func(text string) (T, error) { return compute(text), nil })
	return value
}

// isEmpty reports whether a cell says nothing. Each step asks this of the same cell, so the last answer is kept.
func (c *column) isEmpty(text string) bool {
	if text == "" {
		return true
	}
	if text != c.lastCell {
		if c.lastCell, c.lastIsEmpty = text, false; !strings.ContainsAny(text, "123456789") {
			c.lastIsEmpty = c.empty.of(text, parse.Empty)
		}
	}
	return c.lastIsEmpty
}

// newTable finds the header of a sheet, and surveys the cells under it.
func newTable(l *common, s *sheet.Sheet) *table {
	top, _ := s.Header(l.answers.knowsHeader)
	shop := platform.FindCatalog(s, l.answers.excludesLocation)
	if shop != nil {
		s = shop.Sheet
		top = shop.Header
	}
	t := &table{
		shop: shop, byRole: map[string][]*column{},
		list: l, preview: l.Preview, sheet: s, headerLine: top.Line, byField: map[string][]*column{},
		nature:      choice[custodyv1.Nature](l.answers, KeyNature, 0),
		material:    choice[custodyv1.Material](l.answers, KeyMaterial, 0),
		stone:       parse.Mentions(l.answers[KeySpecies]),
		stage:       choice[custodyv1.Stage](l.answers, KeyStage, 0),
		acquisition: choice(l.answers, KeyAcquired, custodyv1.Acquisition_ACQUISITION_STOCK_BEFORE_JOINING),
		basis:       choice(l.answers, KeyBasis, custodyv1.MassBasis_MASS_BASIS_STATED),
	}
	for i, text := range top.Cells {
		t.columns = append(t.columns, &column{header: readHeader(text), index: i, text: words.OneLine(text)})
		t.columns[i].topics = parse.HeaderTopics(text)
	}
	for row := range s.Rows {
		switch {
		case row.Line < top.Line:
			t.above = append(t.above, row)
		case row.Line == top.Line:
		case t.rowsCount == 0 && t.headerLine == top.Line && isUnitsRow(row):
			headerReader{t}.addUnits(row)
		default:
			t.rowsCount++
			if t.isNoteRow(row) {
				t.notes = append(t.notes, sheet.Row{Line: row.Line, Cells: []string{rowText(row)}})
			}
			t.narrowest = min(cmp.Or(t.narrowest, len(row.Cells)), len(row.Cells))
			for _, c := range t.columns {
				c.survey(row.Cell(c.index))
			}
		}
	}
	if shop != nil {
		headerReader{t}.applyProfile()
	}
	headerReader{t}.presetAmounts()
	headerReader{t}.decideRoles()
	return t
}

func isUnitsRow(row sheet.Row) bool {
	// G is a colour too.
	return slices.ContainsFunc(row.Cells, func(s string) bool { return s != "G" && isUnit(s) && parse.Unit(s) != "_" }) &&
		!strings.ContainsAny(strings.Join(row.Cells, ""), "0123456789")
}

func (c *column) survey(text string) {
	if c.isEmpty(text) {
		return
	}
	if c.filled++; len(c.samples) < samplesMax {
		c.samples = append(c.samples, strings.Clone(text))
		c.varies = c.varies || text != c.samples[0]
	} else if !c.varies && text != c.samples[0] { // as the first "no" far down a column
		c.samples, c.varies = append(c.samples, strings.Clone(text)), true
	}
	if len(text) < 30 && strings.ContainsAny(text, ".,") {
		mark, places := parse.MarkShown(text)
		c.decimal, c.threePlaces = c.decimal|mark, c.threePlaces || places == 3
	}
}

func (t *table) mayHaveWeights() bool {
	return t.hasGoods || slices.ContainsFunc(t.columns, func(c *column) bool {
		return t.stated(c) == "carat" || c.mayMean("carat")
	})
}

func (t *table) headers() (texts []string) {
	for _, c := range t.columns {
		if c.text != "" || c.filled > 0 {
			texts = append(texts, c.name())
		}
	}
	return texts
}

// column gives the first column with a meaning, or nil.
func (t *table) column(name string) *column {
	if found := t.byField[name]; len(found) > 0 {
		return found[0]
	}
	return nil
}

// rows gives the rows under the header.
func (t *table) rows(yield func(sheet.Row) bool) {
	for row := range t.sheet.Rows {
		if row.Line > t.headerLine && !yield(row) {
			return
		}
	}
}

// readings reads each row under the heading that was last above it.
func (t *table) readings() iter.Seq[*reading] {
	return func(yield func(*reading) bool) {
		heading := t.titleKind
		var headings []caption
		for group := range t.groups() {
			row := group[0]
			start := reading{rowCells: rowCells{table: t, cells: t.fillSpans(row), more: group[1:]}, heading: heading, Row: Row{Place: Place{t.sheet.Name, row.Line}}}
			start.captions = slices.Concat(t.titles, headings)
			r := start.read()
			if r.isNote() && !t.footnoteLines[row.Line] {
				if !isShape(row) {
					headings = nextHeadings(headings, rowText(row))
				}
				if kind := parse.Mentions(strings.Join(row.Cells, " ")); kind.Nature != 0 || kind.Material != 0 && !isShape(row) {
					kind.Nature = cmp.Or(kind.Nature, heading.Nature)
					heading = kind
				}
			}
			if !yield(r) {
				return
			}
		}
	}
}

func isShape(row sheet.Row) bool { return readBy(parse.Shape)(strings.Join(row.Cells, " ")) }

const oneTable = "one table; put the second into a sheet or file of its own"

// checkAbove names the rows above the header, and refuses the list if stones are among them.
func (t *table) checkAbove() {
	isGrade := func(text string) bool { return len(text) > 1 && (readBy(parse.Shape)(text) || isClarity(text)) }
	for _, row := range t.above {
		if row.Filled() > 2 && slices.ContainsFunc(row.Cells, isWeight) && slices.ContainsFunc(row.Cells, isGrade) {
			t.refuse(&Problem{Line: t.headerLine, Got: fmt.Sprintf("another header, below the goods in line %d", row.Line), Expected: oneTable})
			return
		}
		t.list.Preview.warn(Place{t.sheet.Name, row.Line}, "skipped: above the header", quoted(rowText(row)))
	}
}

func isClarity(text string) bool {
	clarity, _ := parse.Clarity(text)
	return clarity != ""
}

// refuse notes a problem that concerns every row.
func (t *table) refuse(p *Problem) {
	p.File, p.Sheet = t.list.Name, t.sheet.Name
	t.preview.Blocked, t.preview.Bad = true, append(t.preview.Bad, p)
}
