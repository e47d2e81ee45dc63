package orderfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// A column that is not read may have a currency, a kind of discount or a voucher. Neither its header, nor its cells, nor
// a total can rule that out, so the shop is asked about each such column that has content.

// The answers to AskColumn, besides the other Meanings.
const (
	ColumnHarmless      = "harmless" // it is still watched for words such as "canceled"
	ColumnIgnored       = "ignore"
	ColumnDiscount      = "discount" // an amount that is still to be taken off the line
	ColumnPercent       = "percent"  // likewise, as a percentage
	ColumnOrderDiscount = "order discount"
	ColumnPrice         = "price"
	ColumnTotal         = "total"
	ColumnCurrency      = "currency"
	ColumnManual        = "manual" // a person records the receipts that have something there
)

// unreadColumn is a column without a meaning, in a file that is no known export.
type unreadColumn struct {
	at       int
	question Question
	isManual bool // the shop has answered ColumnManual
}

// headerAt names a column in questions and answers.
func (t *table) headerAt(at int) string {
	return fmt.Sprintf("%.*s", keyBytesMax, cmp.Or(strings.TrimSpace(words.OneLine(t.header.Cells[at])), fmt.Sprint("column ", at+1)))
}

// applyColumnAnswers gives the unused columns the meanings that the shop has answered. It watches the others, and sets
// unread to those that lack an answer.
func (t *table) applyColumnAnswers(unused []int, answer func(Question) string) error {
	// An answer holds only beside the same column of prices, because another column may have the discount taken off.
	var prices string
	if at := slices.IndexFunc(priceColumns, t.has); at >= 0 {
		prices = t.keys[t.columns[priceColumns[at]]]
	}
	var taken []column // by an answer
	for len(unused) > 0 {
		at := unused[0]
		unused = unused[1:]
		q := Question{Topic: AskColumn, Word: t.headerAt(at), Beside: prices}
		said := answer(q)
		switch meaning := column(said); {
		case said == ColumnIgnored:
		case said == ColumnDiscount, said == ColumnPercent:
			t.addDeduction(at)
			t.units[at].isPercent = t.units[at].isPercent || said == ColumnPercent
		case t.canRead(meaning) && !slices.Contains(taken, meaning):
			if slices.Contains(priceColumns, meaning) {
				taken = append(taken, priceColumns...)
			} else if taken = append(taken, meaning); t.has(meaning) {
				unused = append(unused, t.columns[meaning]) // it loses its meaning
			}
			if _, err := t.choose(meaning, at); err != nil {
				return err
			}
		default:
			t.watched = append(t.watched, newWatch(at, t.keys[at]))
			if isOpen := said != ColumnHarmless && !t.isKnownExport(); isOpen || said == ColumnManual {
				t.unread = append(t.unread, unreadColumn{at, q, said == ColumnManual})
			}
		}
	}
	slices.SortFunc(t.watched, func(a, b watch) int { return a.at - b.at })
	return nil
}

// canRead reports whether a column with a meaning would be used. An order's discount is taken off prices of pieces only.
func (t *table) canRead(meaning column) bool {
	return orderColumns[meaning] != "" && (meaning != colOrderOff || t.has(colUnitPrice))
}

var zeroAmount = lazyregexp.New(`^-?\p{Sc}?0+([.,]0+)? ?[%\p{Sc}]?$`)

// hasContent reports whether a cell is neither empty nor zero.
func hasContent(text string) bool {
	text = strings.TrimSpace(text)
	return text != "" && !zeroAmount.MatchString(text)
}

// openColumns returns the questions about the unread columns that have content. It asks each again with its sample,
// because one answer may settle all columns that the shop is shown.
func (r *reader) openColumns() (open []Question) {
	for _, u := range r.unread {
		if !u.isManual && u.question.Sample != "" && r.answer(u.question) != ColumnHarmless {
			open = append(open, u.question)
		}
	}
	return open
}

// holdReceipt holds back all sales of a receipt if one of its rows has something that may change what was paid.
func (r *reader) holdReceipt(lines []Line, goods, rows []record, head record) {
	var reason string
	var asks []Question
	for _, row := range rows {
		if row.manual != nil {
			reason = fmt.Sprintf("its receipt has something in the column %q, and you have answered that you record such sales yourself",
				row.manual.question.Word)
		}
		if row.unread != nil && r.hasOpenColumns && asks == nil {
			asks = []Question{row.unread.question}
		}
	}
	for i, row := range goods {
		if r.lowersBill(lines[i], row) {
			reason = LoweredBill(row.line)
		}
		if q, isOpen := r.rowQuestion(lines[i], row); isOpen && r.answer(q) == "" {
			asks = append(asks, q)
		} else if isOpen && r.answer(q) == RowManual {
			reason = fmt.Sprintf("its receipt has the row %q, and you have answered that you record such sales yourself", q.Word)
		}
		for _, c := range r.deductions {
			if r.isReceiptRow(head) && r.cell(row, c) == "" && hasContent(r.cell(head, c)) {
				reason = fmt.Sprintf("its column %.40q has a discount for the whole receipt; record the sale yourself", r.header.Cells[r.columns[c]])
			}
		}
	}
	for i := range lines {
		if l := &lines[i]; l.Kind == Sale && reason != "" {
			l.unclear("%s", reason)
		} else if l.Kind == Sale {
			l.ask(asks...)
		}
	}
}

// The answers to AskRow.
const (
	RowExtra  = "extra"  // it leaves the prices of the goods as they are, as shipping does
	RowManual = "manual" // a person records the sales of such a receipt
)

// rowQuestion asks what a row without a SKU is. Tills write a discount or a trade-in there too, often without a sign.
func (r *reader) rowQuestion(l Line, row record) (_ Question, isNeeded bool) {
	name := r.nameOf(row)
	saysSomething := name != "" || hasContent(r.priceText(row))
	isSkipped := l.Kind == Ignored && l.SKU == ""
	q := Question{Topic: AskRow, Word: fmt.Sprintf("%.*s", keyBytesMax, cmp.Or(name, "without a name"))}
	return q, isSkipped && saysSomething && !r.isKnownExport()
}

// nameOf returns what a row without a SKU calls itself.
func (r *reader) nameOf(row record) string {
	return words.OneLine(cmp.Or(r.cell(row, colGoods), row.label))
}

// isLooseAmount reports whether a row has a named or a negative amount, and neither a receipt number nor a SKU.
// A bare positive amount is the sum below a table.
func (r *reader) isLooseAmount(row record) bool {
	isSum := row.total || namesOnlySum(r.nameOf(row))
	if isSum || r.cell(row, colOrder) != "" || r.cell(row, colSKU) != "" {
		return false
	}
	amount := r.priceText(row)
	_, isNegative := parse.CutMinus(amount)
	return isNegative || hasContent(amount) && r.nameOf(row) != ""
}

// namesOnlySum reports whether a name is like "Grand total". A name such as "Total discount" may lower the bill.
func namesOnlySum(name string) bool {
	isOtherWord := func(word string) bool { return word != "grand" && !parse.Total(word) }
	return parse.Total(name) && !slices.ContainsFunc(parse.Words(name), isOtherWord)
}

// lowersBill reports whether a row that is not recorded has money that may be taken off its receipt.
func (r *reader) lowersBill(l Line, row record) bool {
	if l.Kind != Unclear && l.Kind != Ignored {
		return false
	}
	price := r.priceText(row)
	if !hasContent(price) {
		return slices.ContainsFunc(append([]column{colDiscount}, r.deductions...), func(c column) bool { return hasContent(r.cell(row, c)) })
	}
	_, isNegative := parse.CutMinus(price)
	_, isReturned := parse.CutMinus(r.cell(row, colQuantity))
	hasDeposit := row.doubt.status == statusUnpaid && row.doubt.flag != ""
	return l.Kind == Unclear && (isNegative || isReturned || hasDeposit)
}

// LoweredBill is the reason for which a sale is not recorded beside a row that is not understood.
func LoweredBill(row int) string {
	return fmt.Sprintf("row %d of its receipt may lower what was paid, and is not understood; correct the file, or record the sale yourself", row)
}
