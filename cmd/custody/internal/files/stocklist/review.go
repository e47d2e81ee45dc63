package stocklist

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// review holds each row against those above it.
type review struct {
	*List
	// seen has the line of each stock number and report, by a hash that keeps it small.
	seen map[[12]byte]int32
	// Of the rows so far, good or bad.
	rowsCount, describedCount, numberedCount int
	total, subtotal                          uint64 // micrograms
}

func (l *List) checkRows() {
	seen := map[[12]byte]int32{}
	for _, t := range l.tables {
		v := &review{List: l, seen: seen}
		for r := range t.readings() {
			if why := v.notStock(r); why != "" {
				l.notGoods[r.Place] = true
				l.Preview.Skipped++
				l.Preview.warn(r.Place, "skipped: "+why, quoted(rowText(r.cells)))
				if r.answer == Skip {
					l.noteAnswer(r)
				}
				continue
			}
			v.check(r)
			l.noteAnswer(r)
			v.file(r)
		}
	}
}

// described tells whether a row says anything that a sum or an average cannot.
func (r *reading) described() bool {
	d := r.Register.GetDescription()
	return d.GetShape()+d.GetColour()+d.GetClarity()+d.GetCut()+d.GetSpecies() != "" || len(r.Register.OutsideIds) > 0
}

// isNote tells a heading or footnote from a row that has nothing but its stock number.
func (r *reading) isNote() bool {
	return r.Register.Mass.GetMicrograms() == 0 && r.Register.Bill == nil && r.isNoteRow(r.cells)
}

func (t *table) isNoteRow(row sheet.Row) bool {
	if row.Filled() != 1 || len(t.columns) == 1 {
		return false
	}
	if row.Unsaved != nil {
		return parse.Total(rowText(row))
	}
	text := strings.ReplaceAll(strings.Join(row.Cells, ""), "\u00a0", " ")
	return !strings.ContainsAny(text, "0123456789") || strings.Contains(text, " ") && !strings.ContainsAny(text, ";\t|") && strings.Count(text, ",") == strings.Count(text, ", ")
}

// notStock says why a row is skipped, or "" if it is meant as goods.
func (v *review) notStock(r *reading) string {
	if r.goods || r.column("carat") == nil {
		return rowSummary{r}.notGoodsRow()
	}
	weight := r.Register.Mass.Micrograms
	isSum := v.rowsCount > 1 && weight > 0 && (weight == v.total || weight == v.subtotal)
	numbered := strings.ContainsAny(r.Stock, "0123456789") && !strings.ContainsFunc(r.Stock, unicode.IsSpace)
	c := r.column("carat")
	isLabeledTotal := func() bool {
		return (!numbered && !r.described() || isSum && (!numbered || !r.described())) && slices.ContainsFunc(r.cells.Cells, parse.Total)
	}
	isBareSum := func() bool { return isSum && (!numbered || v.countsRows(r.Stock)) && v.isBare(r) }
	mayBeSum := func() bool { return isSum && !r.described() && (v.describedCount > 0 || !numbered) }
	switch {
	case strings.EqualFold(words.OneLine(r.cells.Cell(c.index)), c.text):
		if slices.ContainsFunc(r.columns, func(c *column) bool { return !strings.EqualFold(words.OneLine(r.cells.Cell(c.index)), c.text) }) {
			break
		}
		return "the header again"
	case r.isNote():
		return "a heading or note"
	case !numbered && parse.Total(r.Stock),
		isLabeledTotal(),
		isBareSum():
		v.subtotal = 0
		return "a total"
	case isSum && r.Stock == "" && v.numberedCount == v.rowsCount:
		r.fail(nil, "a stock number; delete the row if it is a total").Got = "the weight of the rows above together"
	case mayBeSum():
		r.warn("weighs as much as the rows above together; delete it if it is a total", "")
	}
	v.total, v.subtotal = v.total+weight, v.subtotal+weight
	return r.skip
}

// countsRows tells whether a cell has the number of rows above it: "3", "3pcs".
func (v *review) countsRows(text string) bool {
	return strings.TrimRightFunc(parse.Key(text), unicode.IsLetter) == strconv.Itoa(v.rowsCount)
}

// isBare tells whether a row lacks all that marks the rows above it as stones.
func (v *review) isBare(r *reading) bool {
	return !r.described() && v.rowsCount > 0 && (v.describedCount == v.rowsCount || r.Stock == "" && v.numberedCount*2 > v.rowsCount)
}

// mayBeTotal finds a total that has no label and does not add up, or that stands first.
func (v *review) mayBeTotal(r *reading) bool {
	if r.goods {
		return r.Stock == "" && r.Name == "" && !slices.ContainsFunc(r.cells.Cells, func(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }) &&
			r.keyColumn() != nil
	}
	if r.Stock != "" || r.described() || r.partly != nil {
		return false
	}
	usual := func(name string, percent int) bool {
		return r.column(name) != nil && r.column(name).filled*100 >= r.rowsCount*percent
	}
	heavy := r.Register.Mass.Micrograms*10 > v.subtotal*4 // which includes it
	return usual("stock", 50) || heavy && (usual("shape", 60) || usual("clarity", 60) || v.rowsCount > 1 && v.isBare(r))
}

func (v *review) check(r *reading) {
	isSecondHeader := r.Register.Mass.GetMicrograms() == 0 && (!r.goods || len(r.problems) > 0) && r.isHeader()
	if isSecondHeader {
		v.Preview.Blocked = true
		r.problems, r.questions = nil, nil
		r.fail(nil, oneTable).Got = "another header"
	}
	if len(r.problems) == 0 && v.mayBeTotal(r) {
		r.fail(nil, "a stock number or a description, as in the other rows; delete the row if it is a total").Got = "numbers only"
	}
	if len(r.problems) == 0 && r.goods && r.blocking == nil {
		r.checkGoodsRules()
	} else if !r.isConfirmed {
		r.checkLooseRules()
	}
	if line := v.before("stock", r.Stock, r); line > 0 && !(r.goods && r.isExported()) { // deliveries share a number
		r.fail(r.column("stock"), fmt.Sprintf("a stock number of its own; line %d has this one already", line))
	}
	if line := v.before("report", typedgoods.ReportOf(r.Register), r); line > 0 {
		c, _ := r.cell("report")
		r.fail(c, fmt.Sprintf("a report of its own; line %d has this one already", line))
	}
	if v.rowsCount++; r.described() {
		v.describedCount++
	}
	if r.Stock != "" {
		v.numberedCount++
	}
}

// before gives the earlier line with the same number, or 0.
func (v *review) before(kind, number string, r *reading) int32 {
	if number == "" {
		return 0
	}
	sum := sha256.Sum256([]byte(kind + number))
	key := [12]byte(sum[:])
	if line := v.seen[key]; line > 0 {
		return line
	}
	v.seen[key] = int32(r.Line)
	return 0
}

// checkLooseRules asks the ledger's own code, so that list and ledger cannot disagree.
func (r *reading) checkLooseRules() {
	if r.goods || len(r.problems) > 0 || r.Register.Nature == 0 {
		return
	}
	column := func(field string) *column { return r.column(strings.Replace(field, "colour", "color", 1)) }
	if field, err := typedgoods.CheckSense(r.Register); err != nil {
		r.fail(column(field), err.Error())
	} else if field, rejection := typedgoods.Rejection(r.Register); rejection != nil {
		r.fail(column(field), typedgoods.ExpectedAt(field, rejection))
	}
}

func (r *reading) checkGoodsRules() {
	if _, rejection := typedgoods.Rejection(r.Register); rejection != nil {
		r.fail(nil, "goods that the ledger takes: "+rejection.Message)
	} else if r.list.NeedVersion3 != nil && needsVersion3(r.Register) {
		if err := r.list.NeedVersion3(); err != nil {
			r.fail(nil, "the weight, fineness and nature of every part: "+err.Error())
		}
	}
}

// needsVersion3 reports whether goods have a value that is unknown, or a refiner.
func needsVersion3(g *custodyv1.ItemRegister) bool {
	hasRefiner := func(c *custodyv1.OriginComponent) bool { return c.Refiner != "" }
	return g.Mass == nil || g.BillIncomplete || slices.ContainsFunc(g.Origin, hasRefiner) || slices.ContainsFunc(g.Bill, func(l *custodyv1.BillLine) bool {
		return l.Mass == nil || l.Metal != 0 || l.NatureUnknown || slices.ContainsFunc(l.Origin, hasRefiner)
	})
}

func (v *review) file(r *reading) {
	p := v.Preview
	p.Lines++
	if r.readCount++; r.goods {
		r.goodsCount++
	}
	if slices.ContainsFunc(r.blocking, func(q *Question) bool { return q.Key == KeySpecies }) {
		r.problems = nil // they hold for a diamond only
		r.questions = nil
	}
	v.countCauses(r)
	v.Tally.add(r)
	for _, q := range r.blocking {
		p.block(q)
	}
	for _, q := range r.questions {
		if !r.isConfirmed || q.isOfList() {
			p.ask(q)
		} else {
			v.countCause(r, cause{cellText, strings.ToLower(q.Key)}, q.optional())
		}
	}
	if len(r.problems) > 0 {
		slices.SortStableFunc(r.problems, func(a, b *Problem) int { return a.Column - b.Column })
		p.Bad, p.BadCount, v.notGoods[r.Place] = append(p.Bad, r.problems...), p.BadCount+1, true
		return
	}
	if r.proposal != nil {
		if v.countProposal(r); r.proposal.Answer == "" {
			p.BadCount, p.Unanswered, v.notGoods[r.Place] = p.BadCount+1, p.Unanswered+1, true
			return
		}
	}
	if r.goods {
		p.Jewelry++
	} else {
		rowSummary{r}.checkOdd()
	}
	rowSummary{r}.checkRow()
	rowSummary{r}.assumeDefaults()
	for _, a := range r.assumptions {
		p.count(a)
	}
	for _, w := range r.warnings {
		p.warn(r.Place, w[0], w[1])
	}
	v.Stated.Add(r.Register)
	v.Suppliers[r.Purchase.Supplier] = true
	p.HasNumbers = p.HasNumbers || len(r.Register.OutsideIds) > 0
	p.Pieces += uint64(max(r.Register.Count, 1))
	p.Micrograms += r.Register.Mass.GetMicrograms()
}

// rowSummary finds what the preview says of a finished row: its assumptions, oddities and causes of doubt.
type rowSummary struct{ *reading }

// checkOdd warns of what is possible, but more often a slip.
func (r rowSummary) checkOdd() {
	for _, d := range typedgoods.SizeDoubts(r.Register) {
		if d.Text == typedgoods.VeryHeavy {
			d.Text += "; a parcel needs a column pieces"
		}
		r.warn(d.Text, d.Value)
	}
	r.checkSingle()
}

var privateWords = lazyregexp.New(`(?i)\b(cost|owes?|owed|layaway|paid|deposit|markup|mrs?|ms)\b|\$`)

func (r rowSummary) checkRow() {
	if r.cells.Hidden {
		r.warn("hidden or filtered out in the workbook, and read all the same", "")
	}
	if name := r.shownName(); len(name) > 8 && privateWords.MatchString(name) {
		r.warn("buyers and customers will see these names, which seem to have private remarks; take those out of the list first", quoted(name))
	}
	isNamedByDescription := r.goods && r.Name != "" && r.byRole["name"] == nil && !r.isExported()
	if isNamedByDescription {
		r.assume(aboutName, "pieces are named as the list describes them", "buyers and customers see that name", nil)
	}
	if r.Stock == "" && r.column("stock") != nil {
		r.warn("no stock number", "")
	}
}

// checkSingle warns of a pair or parcel that is registered as one stone, because its row has a count of 1 or a report.
func (r rowSummary) checkSingle() {
	if r.Register.Count > 1 || r.Register.Form == bulk {
		return
	}
	if text := r.cellOfSeveral(); text != "" {
		r.warn("read as one stone, but a cell speaks of several; a pair or parcel needs a column pieces", quoted(text))
	}
}

// notGoodsRow says why a row of a list of jewelry is skipped, or "" if it is meant as goods.
func (r rowSummary) notGoodsRow() string {
	switch {
	case r.isNote():
		return "a heading or note"
	case !slices.ContainsFunc(r.columns, func(c *column) bool { return !strings.EqualFold(r.cells.Cell(c.index), c.text) }):
		return "the header again"
	case !hasDigit(r.Stock) && slices.ContainsFunc(r.cells.Cells, func(text string) bool { return len(text) < 20 && !hasDigit(text) && parse.Total(text) }):
		return "a total"
	}
	return r.skip
}
