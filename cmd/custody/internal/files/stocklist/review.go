package stocklist

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/doubt"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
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
		for r := range rowsOfTable(t) {
			if why := v.notStock(r); why != "" {
				l.notGoods[r.Place] = true
				l.Preview.Skipped++
				l.Preview.Warn(r.Place, "skipped: "+why, terms.Quoted(table.RowText(r.Cells)))
				if r.Answer == dialog.Skip {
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

// isNote tells a heading or footnote from a row that has nothing but its stock number.
func isNote(r *draft.Reading) bool {
	return r.Register.Mass.GetMicrograms() == 0 && r.Register.Bill == nil && r.IsNoteRow(r.Cells)
}

// NotStock says why a row is skipped, or "" if it is meant as goods.
func (v *review) notStock(r *draft.Reading) string {
	if r.Goods || r.Column("carat") == nil {
		return rowSummary{r}.notGoodsRow()
	}
	weight := r.Register.Mass.Micrograms
	isSum := v.rowsCount > 1 && weight > 0 && (weight == v.total || weight == v.subtotal)
	numbered := strings.ContainsAny(r.Stock, "0123456789") && !strings.ContainsFunc(r.Stock, unicode.IsSpace)
	c := r.Column("carat")
	isLabeledTotal := func() bool {
		return (!numbered && !r.Described() || isSum && (!numbered || !r.Described())) && slices.ContainsFunc(r.Cells.Cells, parse.Total)
	}
	isBareSum := func() bool { return isSum && (!numbered || v.countsRows(r.Stock)) && v.isBare(r) }
	mayBeSum := func() bool { return isSum && !r.Described() && (v.describedCount > 0 || !numbered) }
	switch {
	case strings.EqualFold(words.OneLine(r.Cells.Cell(c.Index)), c.Text):
		if slices.ContainsFunc(r.Columns, func(c *table.Column) bool { return !strings.EqualFold(words.OneLine(r.Cells.Cell(c.Index)), c.Text) }) {
			break
		}
		return "the header again"
	case isNote(r):
		return "a heading or note"
	case !numbered && parse.Total(r.Stock),
		isLabeledTotal(),
		isBareSum():
		v.subtotal = 0
		return "a total"
	case isSum && r.Stock == "" && v.numberedCount == v.rowsCount:
		r.Fail(nil, "a stock number; delete the row if it is a total").Got = "the weight of the rows above together"
	case mayBeSum():
		r.Warn("weighs as much as the rows above together; delete it if it is a total", "")
	}
	v.total, v.subtotal = v.total+weight, v.subtotal+weight
	return r.Skip
}

// countsRows tells whether a cell has the number of rows above it: "3", "3pcs".
func (v *review) countsRows(text string) bool {
	return strings.TrimRightFunc(parse.Key(text), unicode.IsLetter) == strconv.Itoa(v.rowsCount)
}

// IsBare tells whether a row lacks all that marks the rows above it as stones.
func (v *review) isBare(r *draft.Reading) bool {
	return !r.Described() && v.rowsCount > 0 && (v.describedCount == v.rowsCount || r.Stock == "" && v.numberedCount*2 > v.rowsCount)
}

// mayBeTotal finds a total that has no label and does not add up, or that stands first.
func (v *review) mayBeTotal(r *draft.Reading) bool {
	if r.Goods {
		return r.Stock == "" && r.Name == "" && !slices.ContainsFunc(r.Cells.Cells, func(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }) &&
			r.KeyColumn() != nil
	}
	if r.Stock != "" || r.Described() || r.Partly != nil {
		return false
	}
	usual := func(name string, percent int) bool {
		return r.Column(name) != nil && r.Column(name).Filled*100 >= r.RowsCount*percent
	}
	heavy := r.Register.Mass.Micrograms*10 > v.subtotal*4 // which includes it
	return usual("stock", 50) || heavy && (usual("shape", 60) || usual("clarity", 60) || v.rowsCount > 1 && v.isBare(r))
}

func (v *review) check(r *draft.Reading) {
	isSecondHeader := r.Register.Mass.GetMicrograms() == 0 && (!r.Goods || len(r.Problems) > 0) && r.IsHeader()
	if isSecondHeader {
		v.Preview.Blocked = true
		r.Problems, r.Questions = nil, nil
		r.Fail(nil, table.OneTable).Got = "another header"
	}
	if len(r.Problems) == 0 && v.mayBeTotal(r) {
		r.Fail(nil, "a stock number or a description, as in the other rows; delete the row if it is a total").Got = "numbers only"
	}
	if len(r.Problems) == 0 && r.Goods && r.Blocking == nil {
		doubt.CheckGoodsRules(r)
	} else if !r.IsConfirmed {
		doubt.CheckLooseRules(r)
	}
	if line := v.before("stock", r.Stock, r); line > 0 && !(r.Goods && r.IsExported()) { // deliveries share a number
		r.Fail(r.Column("stock"), fmt.Sprintf("a stock number of its own; line %d has this one already", line))
	}
	if line := v.before("report", typedgoods.ReportOf(r.Register), r); line > 0 {
		c, _ := r.Cell("report")
		r.Fail(c, fmt.Sprintf("a report of its own; line %d has this one already", line))
	}
	if v.rowsCount++; r.Described() {
		v.describedCount++
	}
	if r.Stock != "" {
		v.numberedCount++
	}
}

// before gives the earlier line with the same number, or 0.
func (v *review) before(kind, number string, r *draft.Reading) int32 {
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

func (v *review) file(r *draft.Reading) {
	p := v.Preview
	p.Lines++
	if r.ReadCount++; r.Goods {
		r.GoodsCount++
	}
	if slices.ContainsFunc(r.Blocking, func(q *dialog.Question) bool { return q.Key == dialog.KeySpecies }) {
		r.Problems = nil // they hold for a diamond only
		r.Questions = nil
	}
	v.countCauses(r)
	v.Tally.add(r)
	for _, q := range r.Blocking {
		p.Block(q)
	}
	for _, q := range r.Questions {
		if !r.IsConfirmed || q.IsOfList() {
			p.Ask(q)
		} else {
			v.countCause(r, cause{cellText, strings.ToLower(q.Key)}, q.AsOptional())
		}
	}
	if len(r.Problems) > 0 {
		slices.SortStableFunc(r.Problems, func(a, b *readout.Problem) int { return a.Column - b.Column })
		p.Bad, p.BadCount, v.notGoods[r.Place] = append(p.Bad, r.Problems...), p.BadCount+1, true
		return
	}
	if r.Proposal != nil {
		if v.countProposal(r); r.Proposal.Answer == "" {
			p.BadCount, p.Unanswered, v.notGoods[r.Place] = p.BadCount+1, p.Unanswered+1, true
			return
		}
	}
	if r.Goods {
		p.Jewelry++
	} else {
		rowSummary{r}.checkOdd()
	}
	rowSummary{r}.checkRow()
	rowSummary{r}.assumeDefaults()
	for _, a := range r.Assumptions {
		p.CountAssumption(a)
	}
	for _, w := range r.Warnings {
		p.Warn(r.Place, w[0], w[1])
	}
	v.Stated.Add(r.Register)
	v.Suppliers[r.Purchase.Supplier] = true
	p.HasNumbers = p.HasNumbers || len(r.Register.OutsideIds) > 0
	p.Pieces += uint64(max(r.Register.Count, 1))
	p.Micrograms += r.Register.Mass.GetMicrograms()
}

// rowSummary finds what the preview says of a finished row: its assumptions, oddities and causes of doubt.
type rowSummary struct{ *draft.Reading }

// checkOdd warns of what is possible, but more often a slip.
func (r rowSummary) checkOdd() {
	for _, d := range typedgoods.SizeDoubts(r.Register) {
		if d.Text == typedgoods.VeryHeavy {
			d.Text += "; a parcel needs a column pieces"
		}
		r.Warn(d.Text, d.Value)
	}
	r.checkSingle()
}

var privateWords = lazyregexp.New(`(?i)\b(cost|owes?|owed|layaway|paid|deposit|markup|mrs?|ms)\b|\$`)

func (r rowSummary) checkRow() {
	if r.Cells.Hidden {
		r.Warn("hidden or filtered out in the workbook, and read all the same", "")
	}
	if name := shownName(r.Reading); len(name) > 8 && privateWords.MatchString(name) {
		r.Warn("buyers and customers will see these names, which seem to have private remarks; take those out of the list first", terms.Quoted(name))
	}
	isNamedByDescription := r.Goods && r.Name != "" && r.ByRole["name"] == nil && !r.IsExported()
	if isNamedByDescription {
		r.Assume(readout.AboutName, "pieces are named as the list describes them", "buyers and customers see that name", nil)
	}
	if r.Stock == "" && r.Column("stock") != nil {
		r.Warn("no stock number", "")
	}
}

// checkSingle warns of a pair or parcel that is registered as one stone, because its row has a count of 1 or a report.
func (r rowSummary) checkSingle() {
	if r.Register.Count > 1 || r.Register.Form == terms.Bulk {
		return
	}
	if text := r.CellOfSeveral(); text != "" {
		r.Warn("read as one stone, but a cell speaks of several; a pair or parcel needs a column pieces", terms.Quoted(text))
	}
}

// notGoodsRow says why a row of a list of jewelry is skipped, or "" if it is meant as goods.
func (r rowSummary) notGoodsRow() string {
	switch {
	case isNote(r.Reading):
		return "a heading or note"
	case !slices.ContainsFunc(r.Columns, func(c *table.Column) bool { return !strings.EqualFold(r.Cells.Cell(c.Index), c.Text) }):
		return "the header again"
	case !terms.HasDigit(r.Stock) && slices.ContainsFunc(r.Cells.Cells, func(text string) bool { return len(text) < 20 && !terms.HasDigit(text) && parse.Total(text) }):
		return "a total"
	}
	return r.Skip
}

// checkRowAnswers reports the corrections that found no row.
func (l *List) checkRowAnswers() error {
	for _, key := range slices.Sorted(maps.Keys(l.answers)) {
		subject, isProposal := strings.CutPrefix(key, dialog.ProposalPrefix)
		answer := l.answers[key]
		needsNoReport := func() bool {
			return !dialog.IsRowKey(key) || l.common.Used[key] || answer == dialog.Confirmed || answer == "" || l.Preview.Blocked
		}
		switch {
		case needsNoReport():
		case !isProposal:
			l.Preview.Warn(readout.Place{}, "the edit "+terms.Quoted(answer)+" is not used: its line has changed or is gone", "")
		case subject == strings.ToLower(subject) && !strings.ContainsAny(subject[:min(len(subject), 3)], "0123456789"):
			l.Preview.Warn(readout.Place{}, "the answer for "+terms.Quoted(subject)+" is not used: no line has these materials or this stock number", "")
		default:
			return fmt.Errorf("%s=%s: no line of jewelry or metal has the stock number %q; write it as the list does", key, answer, subject)
		}
	}
	return nil
}

const proposalExamples = 3

// countProposal counts a row in its group.
func (l *List) countProposal(r *draft.Reading) {
	p, group := l.Preview, l.proposals[r.Proposal.Materials]
	if group == nil {
		group = r.Proposal
		l.proposals[group.Materials] = group
		p.Proposals = append(p.Proposals, group)
	}
	if group.Answer != "" && r.Proposal.Answer == "" { // the answer held only for rows that were imported before
		*group = *r.Proposal
	} else if group.Answer == "" && r.Proposal.Answer != "" {
		return
	}
	if group.Lines++; group.Lines <= proposalExamples {
		group.Examples = append(group.Examples, readout.Example{Place: r.Place, Found: words.OneLine(fmt.Sprintf("%s %.70s", r.Stock, r.ProposedFrom))})
	}
}
