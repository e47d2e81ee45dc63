// Package inquiry writes and reads the request that asks a supplier where materials came from, and its answer.
// It knows neither book nor ledger.
//
// A request is a workbook with one table, so that it survives being saved as CSV. Each row carries its own
// reference, so rows may be sorted, filtered or deleted:
//
//	Q-7K3M-4F09A1C2-12
//
// These are the start of the asking business's id, the request's id, and the row's number from 1.
package inquiry

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// Reference identifies a row of a request.
type Reference struct {
	Shop    string // ShopChars letters and digits
	Request string // RequestChars hexadecimal digits, in capitals
	Row     int    // from 1
}

// The lengths of a reference's parts.
const (
	ShopChars    = 4
	RequestChars = 8
)

func (r Reference) String() string { return fmt.Sprintf("Q-%s-%s-%d", r.Shop, r.Request, r.Row) }

var referencePattern = lazyregexp.New(`^Q-([0-9A-Z]{4})-([0-9A-F]{8})-([1-9][0-9]{0,6})$`)

// parseReference returns the zero Reference if text is none.
func parseReference(text string) Reference {
	m := referencePattern.FindStringSubmatch(strings.ToUpper(text))
	if m == nil {
		return Reference{}
	}
	row, _ := strconv.Atoi(m[3]) // it has the form
	return Reference{Shop: m[1], Request: m[2], Row: row}
}

// Row is a row of the table, as text.
type Row struct {
	Reference Reference

	// What the asking business fills in.
	Invoice, Date, SupplierStock, Stock, Goods, Material, Quantity string

	Reply
	Standing string // yes if the reply also holds for later deliveries
	Remarks  string

	// What a supplier's program adds when it replies from its records. SoldOn and SoldAs are the invoice and the number
	// under which its declaration has the goods; either may be "(any)". SoldAs may have several, with commas between.
	State          State
	SoldOn, SoldAs string
}

// State is how far a supplier has come with a row.
type State string

// The states, from the least advanced to the most.
const (
	StateNoSale   State = "no such sale"
	StateAsked    State = "asked" // it has yet to ask its own supplier
	StatePassedOn State = "passed on"
	StateUnknown  State = "not known to us"
	StateAnswered State = "answered"
)

// States lists them in that order.
var States = []State{StateNoSale, StateAsked, StatePassedOn, StateUnknown, StateAnswered}

// Least returns the less advanced of two states. Either may be empty.
func Least(a, b State) State {
	if a == "" || b != "" && slices.Index(States, b) < slices.Index(States, a) {
		return b
	}
	return a
}

// column is a column of the table.
type column struct {
	header string
	width  float64
	cell   func(*Row) *string // nil for the reference
	answer bool               // the supplier fills it in
}

const (
	headerReference = "Request row"
	headerSource    = "Source"
	headerCountries = "Country of mining"
	headerGrownIn   = "Farmed or grown in"
	headerRemarks   = "Remarks"
	headerStanding  = "Also for later deliveries"
)

var columns = []column{
	{"Invoice", 12, func(r *Row) *string { return &r.Invoice }, false},
	{"Date", 11, func(r *Row) *string { return &r.Date }, false},
	{"Your number", 14, func(r *Row) *string { return &r.SupplierStock }, false},
	{"Our number", 12, func(r *Row) *string { return &r.Stock }, false},
	{"Goods", 36, func(r *Row) *string { return &r.Goods }, false},
	{"Material", 12, func(r *Row) *string { return &r.Material }, false},
	{"Quantity", 16, func(r *Row) *string { return &r.Quantity }, false},
	{headerSource, 18, func(r *Row) *string { return &r.Source }, true},
	{headerCountries, 22, func(r *Row) *string { return &r.Countries }, true},
	{"Mining company", 20, func(r *Row) *string { return &r.Producer }, true},
	{"Refiner", 20, func(r *Row) *string { return &r.Refiner }, true},
	{"Refiner RMI id", 13, func(r *Row) *string { return &r.RefinerID }, true},
	{headerGrownIn, 18, func(r *Row) *string { return &r.GrownIn }, true},
	{"Earlier owners", 34, func(r *Row) *string { return &r.Owners }, true},
	{headerStanding, 13, func(r *Row) *string { return &r.Standing }, true},
	{headerRemarks, 28, func(r *Row) *string { return &r.Remarks }, true},
	{headerReference, 24, nil, false},
	{"State of the reply", 16, func(r *Row) *string { return (*string)(&r.State) }, false},
	{"Declared invoice", 12, func(r *Row) *string { return &r.SoldOn }, false},
	{"Declared number", 14, func(r *Row) *string { return &r.SoldAs }, false},
}

// replyColumns is how many of the last columns only a reply has.
const replyColumns = 3

// Request is what one supplier is asked.
type Request struct {
	Shop, Supplier string // their names; Shop may be empty
	Rows           []Row
	// IsReply says that the supplier has filled in the rows from its records.
	IsReply bool
	// Warns says that a reply has a stop or a warning.
	Warns bool
}

func (r Request) columns() []column {
	if r.IsReply {
		return columns
	}
	return columns[:len(columns)-replyColumns]
}
