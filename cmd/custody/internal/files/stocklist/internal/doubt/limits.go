package doubt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// ApplyLimits bounds what a row puts into the book. Text that identifies something makes a bad line, and text
// that only describes is shortened or left out.
func ApplyLimits(r *draft.Reading) {
	limitName(r, "supplier", r.Purchase.Supplier)
	limitName(r, "invoice", r.Purchase.Invoice)
	limitName(r, "supplier-stock", r.Purchase.SupplierStock)
	limitName(r, "customer", r.Customer)
	if len(r.Stock) > ledger.OpeningValueBytesMax {
		c, _ := r.RoleCell("stock")
		r.Fail(c, fmt.Sprintf("a stock number of at most %d bytes", ledger.OpeningValueBytesMax))
		r.Stock = words.CutName(r.Stock)
	}
	r.Name = words.CutName(r.Name)
	for _, c := range r.Columns {
		text := r.Cells.Cell(c.Index)
		switch {
		case text == "" || c.Ignored:
		case words.CheckName(c.Text) != nil:
			p := r.Fail(c, fmt.Sprintf("a header of at most %d characters above it", words.NameRunesMax))
			p.Header = fmt.Sprintf("%.40s", c.Text)
		case len(text) > words.TextBytesMax && !r.Goods: // those have detailBytesMax
			r.Warn(fmt.Sprintf("%s: only the first %d bytes are kept", c.Name(), words.TextBytesMax), terms.Quoted(text))
			r.Cells.Cells = slices.Clone(r.Cells.Cells)
			r.Cells.Cells[c.Index] = words.CutText(text)
		}
	}
	if r.Cells.Swallows {
		r.Warn("a quoted cell has lines that look like rows; if they are, correct its quotation marks", "")
	}
}

func limitName(r *draft.Reading, meaning, text string) {
	if words.CheckName(text) == nil {
		return
	}
	c, _ := r.RoleCell(meaning)
	if c == nil {
		c, _ = r.Cell(meaning)
	}
	r.Fail(c, fmt.Sprintf("at most %d characters", words.NameRunesMax))
}

// CheckLooseRules asks the ledger's own code, so that list and ledger cannot disagree.
func CheckLooseRules(r *draft.Reading) {
	if r.Goods || len(r.Problems) > 0 || r.Register.Nature == 0 {
		return
	}
	column := func(field string) *table.Column { return r.Column(strings.Replace(field, "colour", "color", 1)) }
	if field, err := typedgoods.CheckSense(r.Register); err != nil {
		r.Fail(column(field), err.Error())
	} else if field, rejection := typedgoods.Rejection(r.Register); rejection != nil {
		r.Fail(column(field), typedgoods.ExpectedAt(field, rejection))
	}
}

// CheckGoodsRules is CheckLooseRules for jewelry and metal.
func CheckGoodsRules(r *draft.Reading) {
	if _, rejection := typedgoods.Rejection(r.Register); rejection != nil {
		r.Fail(nil, "goods that the ledger takes: "+rejection.Message)
	}
}
