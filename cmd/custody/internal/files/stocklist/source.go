package stocklist

import (
	"cmp"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Purchase is what a row says of how its goods were bought. It stays in the private book.
type Purchase struct {
	Supplier, Invoice string
	SupplierStock     string    // the supplier's own number for the goods
	Cost              string    // of the whole row, such as "326 USD"
	CostColumn        string    // the key of its cell in Row.Details
	Day               time.Time // zero if the row has none
}

func (r tradeReader) readPurchase() {
	r.Purchase = Purchase{Supplier: r.label("supplier"), Invoice: r.label("invoice"), SupplierStock: r.label("supplier-stock")}
	if c, text := r.roleCell("purchased"); text != "" {
		day, err := parse.Day(text, c.dayOrder)
		if r.Purchase.Day = day; err != nil {
			r.keepPrivately(c, "not read as the day of purchase, which needs the form 2026-03-02")
		}
	}
	// The cost of loose stones may be per carat.
	if c, text := r.roleCell("cost"); text != "" && r.goods && !r.pricedByUnit {
		cell, err := parse.Price(text, parse.Style{
			Decimal: c.decimal, Thousands: (parse.Point | parse.Comma) &^ cmp.Or(c.decimal, parse.Point),
		})
		if err != nil || cell.PerCarat || cell.Cents == 0 {
			return
		}
		cost := money.New(cell.Cents, r.currency(c, cell.Sign))
		if r.each {
			cost = cost.Per(money.Each).Times(r.Register.Count)
		}
		r.Purchase.Cost, r.Purchase.CostColumn = cost.String(), strings.TrimSuffix(c.text, AsListed)
	}
}

var askSources = &Question{
	Key: KeySources, Text: "The list names mines or producers. Later owners of the goods see them if they are recorded. Record them?",
	Choices: []string{"record", "private"}, Labels: map[string]string{"record": "yes", "private": "no, keep them in my private book"},
}

// isName reports whether the ledger takes a text as the name of a mine or producer.
func isName(text string) bool {
	_, rejection := typedgoods.FormRejection(&custodyv1.ItemRegister{
		Form: single, Acquisition: custodyv1.Acquisition_ACQUISITION_PRODUCED,
		Origin: []*custodyv1.OriginComponent{{Micrograms: 1, Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Mine: text}},
	})
	return text == "" || rejection == nil
}
