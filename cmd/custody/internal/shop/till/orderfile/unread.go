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

// A number in a column that is not read may be the true price, or a discount. Neither its header nor its size can rule
// that out, so the shop is asked about each such column, unless a total proves the price.

// The answers to AskColumn.
const (
	ColumnHarmless = "ignore"
	ColumnDiscount = "discount" // an amount that is still to be taken off the line
	ColumnPercent  = "percent"  // likewise, as a percentage
	ColumnPrice    = "price"
	ColumnTotal    = "total"
	ColumnManual   = "manual" // a person records the sales that have a number there
)

// unreadColumn is a column without a meaning, in a file that is no known export.
type unreadColumn struct {
	at       int
	question Question
	isManual bool // the shop has answered ColumnManual
}

// applyColumnAnswers gives the unused columns the meanings that the shop has answered, and sets unread to the others.
func (t *table) applyColumnAnswers(unused []int, answer func(Question) string) error {
	// An answer holds only beside the same column of prices, because another column may have the discount taken off.
	var prices string
	if at := slices.IndexFunc(priceColumns, t.has); at >= 0 {
		prices = t.keys[t.columns[priceColumns[at]]]
	}
	var hasAnsweredPrice bool
	for _, at := range unused {
		header := cmp.Or(strings.TrimSpace(words.OneLine(t.header.Cells[at])), fmt.Sprint("column ", at+1))
		q := Question{Topic: AskColumn, Word: fmt.Sprintf("%.*s", keyBytesMax, header), Beside: prices}
		switch meaning := answer(q); {
		case meaning == ColumnHarmless:
		case meaning == ColumnDiscount, meaning == ColumnPercent:
			t.addDeduction(at)
			t.units[at].isPercent = t.units[at].isPercent || meaning == ColumnPercent
		case (meaning == ColumnPrice || meaning == ColumnTotal) && !hasAnsweredPrice:
			hasAnsweredPrice = true
			if _, err := t.choose(column(meaning), at); err != nil {
				return err
			}
		default:
			t.unread = append(t.unread, unreadColumn{at, q, meaning == ColumnManual})
		}
	}
	return nil
}

// amountInText finds the amount in a remark such as "10% off" or "less $20".
var amountInText = lazyregexp.New(`\d ?[%\p{Sc}]|\p{Sc} ?\d`)

// mayBeMoney reports whether a cell is a number other than zero, or names an amount.
func mayBeMoney(text string) bool {
	if !strings.ContainsAny(text, "123456789") {
		return false
	}
	number, _ := parse.CutMinus(text)
	_, err := parse.Price(number, parse.Style{Decimal: parse.Point | parse.Comma})
	return err == nil || amountInText.MatchString(text)
}

// numbersMax bounds the unread numbers that are kept of one row. The others are asked about once these are answered.
const numbersMax = 20

// askAboutUnread holds back a sale whose row or receipt has a number that may change its price.
func (r *reader) askAboutUnread(l *Line, row, head record, isProven bool) {
	if l.Kind != Sale {
		return
	}
	if !r.isReceiptRow(head) {
		head = record{}
	}
	for _, u := range slices.Concat(row.numbers, head.numbers) {
		switch {
		case u.isManual:
			l.unclear("its column %q has a number, and you have answered that you record such sales yourself", u.question.Word)
		case !isProven:
			l.ask(u.question)
		}
	}
	for _, c := range r.deductions {
		if !isProven && r.cell(row, c) == "" && mayBeMoney(r.cell(head, c)) {
			l.unclear("its column %.40q has a discount for the whole receipt; record the sale yourself", r.header.Cells[r.columns[c]])
		}
	}
}
