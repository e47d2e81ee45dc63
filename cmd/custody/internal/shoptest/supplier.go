package shoptest

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
)

// All goods and names are made up.
const (
	Castings     = "Example Castings"
	UnknownMelee = "material=diamond nature=natural stage=polished count=8 mass=1ct"
)

// Letter is a supplier's answer.
var Letter = book.File{Name: "letter.txt", Data: []byte("A made-up letter from Example Castings.")}

// BuyRings registers rings of gold and diamonds as PREFIX-1 and so on.
func (s *Shop) BuyRings(supplierName, prefix string, count int) (items []ledger.ItemID) {
	ctx := context.Background()
	var plans []*planning.Plan
	for n := range count {
		r := Must(registry.ParseRegistration(typedgoods.Fields{"is": "form=piece", "acquired": "produced"}, "gold 18k 4g", UnknownMelee))
		r.Label.Stock = fmt.Sprintf("%s-%d", prefix, n+1)
		plans = append(plans, Must(s.Registry.PlanRegistration(ctx, r)))
	}
	for _, result := range Must(s.Commit(ctx, "", plans...)) {
		items = append(items, result.Item)
	}
	Must(0, s.Fresh().Purchases.SetBought(items, origin.Bought{Supplier: supplierName, Invoice: "4411"}))
	return items
}

// RequestTable is a supplier's table, with the header first. Rows of diamonds come before those of gold.
type RequestTable [][]string

// Ask sends a supplier a request, and returns its table.
func (s *Shop) Ask(supplierName string) (table RequestTable) {
	q := Must(s.Supplier.PlanInquiry(Must(s.Fresh().Supplier.GapsOf(supplierName)), ""))
	Must(0, s.Supplier.KeepInquiries(q))
	for row := range Must(sheet.Read(q.Workbook, sheet.Format{}, nil))[0].Rows {
		if len(row.Cells) > 1 {
			table = append(table, slices.Clone(row.Cells))
		}
	}
	return table
}

// Set fills in a cell.
func (r RequestTable) Set(row int, header, text string) RequestTable {
	r[row][slices.Index(r[0], header)] = text
	return r
}

// PlanTable plans a filled-in table as the supplier's answer.
func (s *Shop) PlanTable(r RequestTable) (*origin.Answer, error) {
	var columns []sheet.Column
	for _, header := range r[0] {
		columns = append(columns, sheet.Column{Header: header})
	}
	var content bytes.Buffer
	Must(0, sheet.Write(&content, sheet.Format{}, columns, r[1:]))
	return s.Fresh().Supplier.PlanReturned(context.Background(), Must(origin.ReadReturned(book.File{Name: "answer.csv", Data: content.Bytes()}, "")))
}

// RecordAnswer records a supplier's answer.
func (s *Shop) RecordAnswer(a *origin.Answer, err error) *origin.Answer {
	return Must(a, s.Supplier.CommitAnswer(context.Background(), Must(a, err), false))
}

// NewBuyer returns a market with one shop.
func NewBuyer(t *testing.T, edits ...func(*ledger.Genesis)) (Market, *Shop) {
	m := NewMarket(t, edits...)
	return m, m.Open(m.Dealer())
}
