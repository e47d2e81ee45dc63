package stocklist

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// assumeDefaults notes the defaults of a good row that no reader has noted.
func (r rowSummary) assumeDefaults() {
	if !r.Goods {
		r.assumeOfStones()
	}
	r.Assume(dialog.KeyOwner, "owned by you", "registering says so", nil)
	acquired := dialog.AskAcquired.Label(cmp.Or(r.List.Answers[dialog.KeyAcquired], "stock-before-joining"))
	switch _, stated := r.Cell("acquired"); {
	case stated != "":
	case r.List.Answers[dialog.KeyAcquired] != "":
		r.Assume(dialog.KeyAcquired, acquired, readout.AsAnswered, nil)
	default:
		r.Assume(dialog.KeyAcquired, acquired, readout.Unsaid, dialog.AskAcquired)
	}
}

func (r rowSummary) assumeOfStones() {
	r.assumeUnit()
	if r.Register.Treatments == nil {
		r.Assume(dialog.KeyTreatment, "treatment not known", "none is recorded, and neither is \"untreated\"", nil)
	}
	switch {
	case r.Register.Form == terms.Bulk:
		r.Assume("pieces", "stones not counted", "a cell speaks of several", nil)
	case cmp.Or(r.Column("pieces"), r.Column("quantity"), r.Column("in-stock")) == nil:
		r.Assume("pieces", "one stone a line", readout.Unsaid, nil)
	}
}

func (r rowSummary) assumeUnit() {
	c, text := r.Cell("carat")
	switch _, unit := r.Cell("weight-unit"); {
	case unit != "" || strings.ContainsFunc(text, unicode.IsLetter):
	case r.List.Answers[dialog.KeyUnit] != "":
		r.Assume(dialog.KeyUnit, "weights in "+dialog.AskUnit.Label(c.Unit), readout.AsAnswered, nil)
	case c.Unit != "" || strings.HasPrefix(c.Key, "kara"):
	case r.Register.Stage == terms.Polished && r.LooksPolished():
		r.Assume(dialog.KeyUnit, "weights in carats", "as is usual for cut stones", nil)
	default:
		r.Assume(dialog.KeyUnit, "weights in carats", readout.Unsaid, dialog.AskUnit)
	}
}

// HasPurchases reports whether the list gives invoices or dates of purchase.
func (l *List) HasPurchases() bool {
	return slices.ContainsFunc(l.tables, func(t *table.Table) bool {
		return t.HasHeader(parse.Purchase) || t.ByField["invoice"] != nil || t.ByField["purchased"] != nil
	})
}
