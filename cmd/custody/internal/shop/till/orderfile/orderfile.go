// Package orderfile reads the sales that a till or a web shop exports, and writes the file that updates Shopify's
// products. It knows nothing of the stock.
package orderfile

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Limits of a file.
const (
	FileBytesMax = 32 << 20
	RowsMax      = 50_000

	quantityMax = 100_000
	centsMax    = 100_000_000_00 // of one cell
	keyBytesMax = 100            // of an order number or a SKU
)

// Options settle what a file leaves open.
type Options struct {
	Country   string         // the shop's, ISO 3166-1
	Currency  string         // of prices that name none; by default the country's
	Dates     parse.DayOrder // unless the file proves it; by default month first in the US
	Columns   []string       // as MEANING=HEADER
	Completed []string       // further statuses of a completed sale
	Encoding  string         // of a text that is not Unicode; see sheet.Format
	Zone      *time.Location // the shop's; by default that of this computer
	// Answer returns the answer to a question, or "". It may be nil.
	Answer func(Question) string
}

func (o Options) answer(q Question) string {
	if o.Answer == nil {
		return ""
	}
	return o.Answer(q)
}

// ParseDates reads "day-first" or "month-first". Empty text leaves the order open.
func ParseDates(text string) (parse.DayOrder, error) {
	order, ok := map[string]parse.DayOrder{"": 0, "day-first": parse.DayFirst, "month-first": parse.MonthFirst}[text]
	if !ok {
		return 0, errors.New("expected day-first or month-first")
	}
	return order, nil
}

// Question is something that a file leaves open, and that decides the money or the day of a sale.
type Question struct {
	Topic Topic
	// Word is the means of payment as MeansWord returns it, the header of the column, or the name of the zone.
	Word string
	// Beside is the key of the header of the prices, in a question about a column.
	Beside string
	// Sample is a cell of that column. It is empty until the rows are read.
	Sample string
}

// Topic is what a Question is about.
type Topic string

// The topics.
const (
	AskDecimal Topic = "decimal" // the answers are the keys of parse.StylesByMark
	AskAmount  Topic = "amount"  // "total" or "price", whichever is right
	AskTotals  Topic = "totals"  // "line" or "receipt", whichever the only column of prices is about
	AskPayment Topic = "payment" // a means of payment, or parse.Unpaid
	AskColumn  Topic = "column"  // ColumnHarmless or another of its group
	AskRow     Topic = "row"     // RowExtra or RowManual
	AskZone    Topic = "zone"    // OwnZone, or a name that LoadZone knows
	AskRound   Topic = "round"   // "yes", for amounts with more decimals than the book keeps
)

// Kind is what a line reports.
type Kind string

// The kinds.
const (
	Sale     Kind = "sale"
	Return   Kind = "return"   // a negative quantity, perhaps on a receipt of its own
	Reversed Kind = "reversed" // the order's own line was cancelled, restocked or refunded in full
	Ignored  Kind = "ignored"  // no sale of stock, or not yet
	Unclear  Kind = "unclear"
)

// Line has all rows of one order, day, receipt, SKU and kind.
type Line struct {
	Row        int // the first, from 1
	Kind       Kind
	Reason     string // why it is Reversed, Ignored or Unclear
	Order, SKU string
	Day        string // as 2027-01-31
	Quantity   uint32
	Receipt    Receipt

	Status    string // as the file has it
	Completed bool   // the file says so
	Open      bool   // it is Ignored until the receipt is completed

	Cents    uint64 // for the whole quantity, after discounts
	Currency string // empty without a price
	Tax      uint64 // on top of Cents, if a till states it
	Payments []Payment
	Itemized bool // the payments have rows of their own; otherwise they follow from the price
	PaidOff  bool // it is a closed layaway or sale on account

	Customer, Address, Country string
	// PartlyRefunded marks the sales of an order with a refund that names no line.
	PartlyRefunded bool
	// MayBeKept marks a Reversed line whose goods the customer may still have.
	MayBeKept bool
	// Check is what a person should add after the sale is recorded.
	Check string
	// Asks are the open questions. The line's price and payments are not to be used until they are answered.
	Asks []Question
	// UnknownZone is the name of a time zone that is not understood. Day is then as the file writes it, and may be wrong.
	UnknownZone string
	// Flag is the header of the column, such as Deposit, for which the line is Unclear unless it is ColumnIgnored.
	Flag string
	// OnAccount says that the customer has not paid yet.
	OnAccount bool

	clock         string // as 15:04:05; may be empty
	transaction   string // see KeepNumbers
	namedCurrency string // in a column of its own
}

// Payment is a line's share of a payment.
type Payment struct {
	Means string
	Cents uint64
	Day   string // empty for the day of the line
}

// File is what an export says.
type File struct {
	Source      string   // such as "Shopify"
	Assumptions []string // sentences
	Lines       []Line   // oldest first
	Columns     Columns
	Unread      []Question // about each column that has content, and neither a meaning nor an answer

	rows []Line // before merging
}

// Read reads an export as CSV or workbook. A row that cannot be read becomes an Unclear line.
func Read(content []byte, o Options) (*File, error) {
	t, err := findTable(content, o.Encoding, orderColumns, o.Columns...)
	if err != nil {
		return nil, err
	}
	if err := t.chooseOrderColumns(o); err != nil {
		return nil, err
	}
	if err := t.checkNeededColumns(); err != nil {
		return nil, err
	}
	if err := t.readRows(); err != nil {
		return nil, err
	}
	r, err := newReader(t, o)
	if err != nil {
		return nil, err
	}
	f := &File{Source: cmp.Or(t.profile.Name, "a till")}
	read := r.tillOrder
	if t.profile.OrderTotals {
		read = r.shopifyOrder
	}
	if note := t.sheet.EncodingNote; note != "" {
		r.assume("The file was " + note + ".")
	}
	if t.profile.Caveat != "" {
		r.assume(t.profile.Caveat)
	}
	f.Unread = r.openColumns()
	r.hasOpenColumns = f.Unread != nil
	orders := r.orders()
	r.hasLineAmounts = slices.ContainsFunc(orders, r.hasSeveralAmounts)
	for _, rows := range orders {
		f.rows = append(f.rows, read(rows)...)
	}
	if r.isDecimalOpen { // the other questions may follow from a misread amount
		for i := range f.rows {
			f.rows[i].Asks = []Question{{Topic: AskDecimal}}
		}
	}
	if r.err != nil {
		return nil, r.err
	}
	if !t.has(colStatus) && !t.has(colCompleted) {
		r.assume("No column has a status, so the orders count as completed.")
	}
	if !t.hasPrice() {
		r.assume("No column has a price, so none is recorded.")
	}
	f.rows = chronological(f.rows)
	f.Lines = merged(f.rows)
	f.Assumptions = r.assumptions
	f.Columns = t.describeColumns()
	return f, nil
}

// KeepNumbers makes the transaction id the order number of the rows that were imported under it, so that they are
// not sold twice. Some releases preferred that column.
func (f *File) KeepNumbers(imported func(order, sku string) bool) {
	for i, l := range f.rows {
		if l.transaction != "" && l.transaction != l.Order && imported(l.transaction, l.SKU) {
			f.rows[i].Order = l.transaction
		}
	}
	f.Lines = merged(f.rows)
}

// chronological sorts lines by time. Where that is equal, it follows the direction of the file.
func chronological(lines []Line) []Line {
	byTime := func(a, b Line) int { return cmp.Or(strings.Compare(a.Day, b.Day), strings.Compare(a.clock, b.clock)) }
	slices.SortStableFunc(lines, func(a, b Line) int { return a.Row - b.Row })
	sales := slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return l.Kind == Return || l.Day == "" })
	if len(sales) > 1 {
		first, last := sales[0], sales[len(sales)-1]
		if cmp.Or(byTime(first, last), len(first.Order)-len(last.Order), strings.Compare(first.Order, last.Order)) > 0 {
			slices.Reverse(lines)
		}
	}
	slices.SortStableFunc(lines, byTime)
	returned := map[[3]string]int{}
	for i, l := range lines { // a return on the receipt of its sale comes after it
		key := [3]string{l.Order, l.SKU, l.Day}
		if at, found := returned[key]; found && l.Kind == Sale {
			lines[at], lines[i], returned[key] = l, lines[at], i
		} else if !found && l.Kind == Return {
			returned[key] = i
		}
	}
	return lines
}

// merged adds up rows, so that a line is the same however an export splits or sorts them.
func merged(lines []Line) (all []Line) {
	type identity struct {
		kind                      Kind
		order, sku, day, currency string
		receipt                   Receipt
		mayBeKept                 bool
	}
	places := map[identity]int{}
	for _, l := range lines {
		key := identity{l.Kind, l.Order, l.SKU, l.Day, l.Currency, l.Receipt, l.MayBeKept}
		at, found := places[key]
		if !found || l.Kind == Unclear || l.Kind == Ignored {
			places[key] = len(all)
			l.Payments = slices.Clone(l.Payments)
			all = append(all, l)
			continue
		}
		sum := &all[at]
		sum.Tax += l.Tax
		sum.ask(l.Asks...)
		sum.UnknownZone = cmp.Or(sum.UnknownZone, l.UnknownZone)
		if !strings.Contains(sum.Check, l.Check) {
			sum.Check = words.Join("; ", sum.Check, l.Check)
		}
		sum.Row, sum.Cents, sum.Payments = min(sum.Row, l.Row), sum.Cents+l.Cents, addPayments(sum.Payments, l.Payments...)
		if sum.Quantity += l.Quantity; sum.Quantity > quantityMax {
			sum.unclear("its rows add up to more than %d pieces", quantityMax)
		}
	}
	return all
}

func addPayments(sum []Payment, more ...Payment) []Payment {
	for _, p := range more {
		if at := slices.IndexFunc(sum, func(q Payment) bool { return q.Means == p.Means && q.Day == p.Day }); at >= 0 {
			sum[at].Cents += p.Cents
		} else {
			sum = append(sum, p)
		}
	}
	return sum
}
