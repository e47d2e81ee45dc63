package stocklist

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// This file has what a person sees of a list in order to confirm its Mapping.

// Tally counts the rows of a list.
type Tally struct {
	Looks    map[RowKind]int // by what their own cells suggest
	Kinds    map[RowKind]int // the good rows, by what they are recorded as
	Doubtful int             // good rows that are not sure
	Trials   map[RowKind][]Trial

	troubled map[int]int    // cells that could not be read, by the number of their column
	rivals   map[int]string // the header of a column that gives other weights for the same thing, by the same number
}

// Trial is one row as it would be recorded, beside its cells.
type Trial struct {
	Row
	Cells []SourceCell
}

// trialsMax is how many rows of each kind a Tally keeps.
const trialsMax = 4

func (t *Tally) add(r *reading) {
	if t.Looks == nil {
		*t = Tally{Looks: map[RowKind]int{}, Kinds: map[RowKind]int{}, Trials: map[RowKind][]Trial{}, troubled: map[int]int{}}
		t.rivals = map[int]string{}
	}
	kind := kindOfGoods(r.Register)
	hasBecomePiece := r.mapping.Rows == Mixed && kind == Pieces && r.looks.isLoose() && len(r.problems) == 0
	if hasBecomePiece {
		r.looks = Pieces // such as a row with two kinds of stone
	}
	t.Looks[r.looks]++
	for _, c := range r.unread {
		t.troubled[c.number]++
	}
	for _, pair := range r.rivalWeights {
		t.rivals[pair[0].number], t.rivals[pair[1].number] = pair[1].name(), pair[0].name()
	}
	for _, p := range r.problems {
		if p.Column > 0 && p.Column <= len(r.columns) {
			t.troubled[r.columns[p.Column-1].number]++
		}
	}
	if len(r.problems) > 0 {
		return
	}
	if t.Kinds[kind]++; !r.Materials.Sure() {
		t.Doubtful++
	}
	if len(t.Trials[kind]) == trialsMax {
		return
	}
	trial := Trial{Row: r.Row}
	trial.Name = r.shownName()
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		for _, further := range r.more {
			text = words.Join(" | ", text, further.Cell(c.index))
		}
		if text != "" && !c.ignored && c.use.Meaning != "note" {
			trial.Cells = append(trial.Cells, SourceCell{c.name(), shorten(text, 160)})
		}
	}
	t.Trials[kind] = append(t.Trials[kind], trial)
}

// CountKinds words counts of rows, as in "8 finished pieces, 6 single stones".
func CountKinds(counts map[RowKind]int) (text string) {
	for _, kind := range RowKinds {
		if counts[kind] > 0 {
			text = words.Join(", ", text, telling.Count(counts[kind], kind.Noun()))
		}
	}
	return text
}

func shorten(text string, runesMax int) string {
	runes := []rune(words.OneLine(plainText(text)))
	if len(runes) > runesMax {
		return string(runes[:runesMax]) + "…"
	}
	return string(runes)
}

// MappedColumn is a column with its use.
type MappedColumn struct {
	ColumnUse
	Number  int    // in the Mapping
	Letter  string // in a spreadsheet
	Sheet   string // empty unless several are read
	Header  string
	Samples []Sample
	// Units are those that the column can have, and UsedUnit is the one that cells without a unit are read in.
	Units    []Option
	UsedUnit string
	Troubled int    // cells that could not be read
	Rival    string // the header of a column that gives other weights for the same thing
}

// Sample is a cell with its reading, which is empty if the cell is taken as it stands.
type Sample struct{ Text, Reading string }

// MappedColumns returns the columns of a list that was read with a Mapping, less those without a header or cells.
func (l *List) MappedColumns() (all []MappedColumn) {
	for t, c := range l.mappedColumns {
		if c.text == "" && c.filled == 0 || !t.isConfirmed {
			continue
		}
		m := MappedColumn{ColumnUse: c.use, Number: c.number, Header: shorten(c.name(), 60), UsedUnit: t.usedUnit(c), Troubled: l.Tally.troubled[c.number]}
		m.Rival = shorten(l.Tally.rivals[c.number], 60)
		m.Letter, _ = excelize.ColumnNumberToName(c.index + 1) // a Mapping has fewer columns than a workbook
		if len(l.tables) > 1 {
			m.Sheet = t.sheet.Name
		}
		for _, unit := range unitsOf(c.use.Meaning) {
			m.Units = append(m.Units, Option{unit, cmp.Or(unitNames[unit], unit)})
		}
		if m.Units != nil && !slices.Contains(unitsOf(c.use.Meaning), m.UsedUnit) {
			m.Units = slices.Insert(m.Units, 0, Option{m.UsedUnit, cmp.Or(m.UsedUnit, "As in the cells")})
		}
		var shown []string
		for _, text := range c.samples {
			if len(shown) < 3 && !slices.Contains(shown, text) {
				shown = append(shown, text)
				m.Samples = append(m.Samples, Sample{Text: shorten(text, 60), Reading: shorten(t.readSample(c, text), 80)})
			}
		}
		all = append(all, m)
	}
	return all
}

func (t *table) usedUnit(c *column) string {
	answers := t.list.answers
	hasUnitInEachRow := func() bool {
		return t.byRole["weight-unit"] != nil && (c.plays("weight") || c.means("carat") && !t.hasGoods)
	}
	switch {
	case c.use.Unit != "" || unitsOf(c.use.Meaning) == nil:
		return c.use.Unit
	case isMoney(c.use.Meaning):
		if codes := parse.Currencies(c.currency); len(codes) == 1 {
			return codes[0]
		}
		return strings.ToUpper(answers[KeyCurrency])
	case hasUnitInEachRow():
		return ""
	case c.means("carat") && !t.hasGoods:
		return cmp.Or(c.unit, "ct")
	case c.plays("carat", "total-carat"), c.plays("weight") && answers[KeyWeighs] == "stones":
		return cmp.Or(c.role.massUnit, "ct")
	}
	return cmp.Or(c.role.massUnit, answers[KeyMetalUnit], t.siblingUnit())
}

// readSample returns how a cell is read by itself. The Trials show what whole rows make of their cells.
func (t *table) readSample(c *column, text string) string {
	const notUnderstood = "not understood"
	orFailure := func(reading string, err error) string {
		if errors.Is(err, parse.ErrNoWord) {
			return cmp.Or(reading, "kept as a note")
		} else if err != nil {
			return notUnderstood
		}
		return reading
	}
	text = cmp.Or(c.replaced[strings.ToLower(words.OneLine(text))], text)
	switch meaning := c.use.Meaning; meaning {
	case LeftOut:
		return "not imported"
	case "note":
		if t.shop != nil && c.preset == "note" {
			return t.shop.Use(c.index)
		}
	case "metal", "fineness", "materials", "stones":
		if isYesNo(text) || c.saysNoStones(text) {
			return ""
		}
		return cmp.Or(c.materialsIn(text), natureIn(text), notUnderstood)
	case "nature":
		return cmp.Or(natureIn(text), notUnderstood)
	case "origin", "metal-origin":
		if countries, err := parse.Countries(text); err == nil {
			return typedgoods.CountryNames(countries)
		}
	case "treatment":
		codes, err := parse.Treatments(text)
		var names []string
		for code := range strings.FieldsSeq(codes) {
			names = append(names, parse.TreatmentWords(code))
		}
		return orFailure(strings.Join(names, ", "), err)
	case "shape":
		return orFailure(parse.Shape(text))
	case "pieces":
		count, err := parse.Count(text)
		return orFailure(telling.Count(int(count), "stone"), err)
	case "price", "total-price", "price-per-carat":
		cell, err := parse.Price(text, c.style)
		sign := cell.Sign
		if sign == "" || slices.Contains(parse.Currencies(sign), t.usedUnit(c)) {
			sign = t.usedUnit(c)
		}
		return orFailure(words.Join(" ", money.Decimal(cell.Cents), sign), err)
	case "carat", "total-carat", "weight", "gross-weight", "metal-weight", "fine-weight":
		switch unit := t.usedUnit(c); {
		case !isMass(text) && !isWeight(text):
			return notUnderstood
		case strings.ContainsFunc(text, unicode.IsLetter), unit == "":
		case unit == unknownAnswer:
			return "weight unknown"
		default:
			return parse.WithLeadingZero(text) + " " + strings.ReplaceAll(unit, "-", " ")
		}
	}
	return ""
}

func natureIn(text string) string {
	kind, _ := parse.ReadKind(text)
	return words.InFull(kind.Nature)
}

func (c *column) materialsIn(text string) string {
	var names []string
	if !c.plays("stones") {
		for _, alloy := range parse.MergeMetals(c.metalsIn(text)) {
			names = append(names, hallmark(alloy))
		}
	}
	if c.plays("stones", "materials") {
		for _, part := range c.stonesIn(text) {
			names = append(names, (&stoneLine{Part: part}).text())
		}
	}
	return strings.Join(names, "; ")
}

// ListQuestions returns what is open about the whole list or its columns. That includes the defaults for which the list
// gives no evidence. Such a question is optional unless its default would sign a guess about the goods.
func (l *List) ListQuestions() (all []*Question) {
	add := func(q *Question) {
		if at := slices.IndexFunc(all, func(other *Question) bool { return other.Key == q.Key }); at >= 0 {
			all[at].Optional = all[at].Optional && q.Optional
			return
		}
		shown := *q
		if q.Key == KeyQuantity || q.Key == KeyParcels {
			shown.Labels = eachOrAll
		}
		all = append(all, &shown)
	}
	for _, q := range l.Preview.Questions {
		if !q.IsProposal() {
			add(q)
		}
	}
	for _, a := range l.assumed {
		switch q := a.Question; {
		case q == nil, q.Key == KeyAcquired, q.Key == KeyCount:
		case q.Key == KeySpecies, q.Key == KeyStage, q.Key == KeyUnit, q.Key == KeyOrigin:
			add(q)
		default:
			add(q.optional())
		}
	}
	return all
}
