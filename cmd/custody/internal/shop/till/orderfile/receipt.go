package orderfile

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Receipt has what tells apart the receipts of one number and day. A field is empty if the file does not give it.
// The private book stores it as JSON.
type Receipt struct {
	Store    string `json:"store,omitzero"`
	Register string `json:"register,omitzero"`
	Time     string `json:"time,omitzero"`     // as 15:04, since spreadsheets drop the seconds
	Customer string `json:"customer,omitzero"` // as CustomerMark returns it
}

// CustomerMark returns a digest of a name that is long enough to tell two customers apart, and too short to identify one.
func CustomerMark(name string) string {
	parts := parse.Words(name)
	if len(parts) == 0 {
		return ""
	}
	slices.Sort(parts)
	return fmt.Sprintf("%.2x", sha256.Sum256([]byte(strings.Join(parts, " "))))
}

func differ(a, b string) bool { return a != "" && b != "" && a != b }

func agree(a, b string) bool { return a != "" && a == b }

// OtherTill reports whether two receipts name different stores or registers.
func (r Receipt) OtherTill(other Receipt) bool {
	return differ(r.Store, other.Store) || differ(r.Register, other.Register)
}

// SameTill reports whether two receipts name one register.
func (r Receipt) SameTill(other Receipt) bool {
	return agree(r.Register, other.Register) && !r.OtherTill(other)
}

// OtherCustomer reports whether two receipts name different customers.
func (r Receipt) OtherCustomer(other Receipt) bool { return differ(r.Customer, other.Customer) }

// SameCustomer reports whether two receipts name one customer.
func (r Receipt) SameCustomer(other Receipt) bool { return agree(r.Customer, other.Customer) }

// Likeness says whether two files mean one receipt.
type Likeness uint8

// The likenesses.
const (
	Same Likeness = iota
	Unsure
	Different
)

// Compare tells whether the receipts of two files are one. A single difference seldom proves anything, because between
// two exports a register may be renamed, a customer corrected, or the time zone changed.
func (r Receipt) Compare(other Receipt) Likeness {
	otherTill, otherCustomer := r.OtherTill(other), r.OtherCustomer(other)
	otherTime, sameTime := differ(r.Time, other.Time), agree(r.Time, other.Time)
	switch {
	case otherTill && (otherCustomer || !sameTime), otherCustomer && otherTime:
		return Different
	case otherTill, otherCustomer && !sameTime, otherTime && !r.SameTill(other):
		return Unsure
	}
	return Same
}

// excludes reports whether rows of one file cannot be of one receipt.
func (r Receipt) excludes(other Receipt) bool {
	belongTogether := r.SameTill(other) || r.SameCustomer(other) // A till may note the time of each row.
	return r.OtherTill(other) || r.OtherCustomer(other) || differ(r.Time, other.Time) && !belongTogether
}

// with completes a receipt from a further row. It keeps the earliest time, however the file is sorted.
func (r Receipt) with(row Receipt) Receipt {
	return Receipt{
		Store: cmp.Or(r.Store, row.Store), Register: cmp.Or(r.Register, row.Register), Customer: cmp.Or(r.Customer, row.Customer),
		Time: cmp.Or(min(r.Time, row.Time), r.Time, row.Time),
	}
}

// receipt returns what some rows say of their receipt.
func (r *reader) receipt(rows ...record) Receipt {
	place := func(c column) string { return fmt.Sprintf("%.*s", keyBytesMax, parse.Key(r.first(rows, c))) }
	receipt := Receipt{Store: place(colStore), Register: place(colRegister), Customer: CustomerMark(r.customer(rows))}
	for _, row := range rows {
		// Where a receipt has a row of its own, that row has its time. Its payments may be made later.
		if !r.headed("linetype") || r.isReceiptRow(row) {
			receipt = receipt.with(Receipt{Time: minuteOf(row.clock)})
		}
	}
	return receipt
}

func (r *reader) customer(rows []record) string {
	return cmp.Or(r.first(rows, colCustomer), words.Join(" ", r.first(rows, colFirstName), r.first(rows, colLastName)))
}

func minuteOf(clock string) string { return clock[:min(len(clock), len("15:04"))] }

// receiptsTriedMax bounds the work for one row.
const receiptsTriedMax = 100

// orders groups the rows by order. A row without an order number stands alone, unless it may lower the bill above it.
func (r *reader) orders() (all [][]record) {
	var receipts []Receipt // of each group
	places := map[[2]string][]int{}
	previous := -1 // the group of the row before
	for _, row := range r.rows {
		if previous >= 0 && r.isLooseAmount(row) {
			all[previous] = append(all[previous], row)
			continue
		}
		key := [2]string{r.cell(row, colOrder)}
		var receipt Receipt
		if !r.profile.OrderTotals { // A till may use its numbers again, and so may another till.
			key[1] = cmp.Or(row.day, r.cell(row, colDay))
			receipt = r.receipt(row)
		}
		// The row belongs to the latest receipt of its number that it does not contradict.
		at := len(all)
		for _, earlier := range places[key][max(len(places[key])-receiptsTriedMax, 0):] {
			if key[0] != "" && !receipts[earlier].excludes(receipt) {
				at = earlier
			}
		}
		if at == len(all) {
			places[key] = append(places[key], at)
			all, receipts = append(all, nil), append(receipts, Receipt{})
		}
		all[at], receipts[at] = append(all[at], row), receipts[at].with(receipt)
		previous = at
	}
	return r.attachPayments(all)
}
