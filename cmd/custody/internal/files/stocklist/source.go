package stocklist

import (
	"cmp"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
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

// label returns the cell with a role on one line, or "".
func (r *reading) label(meaning string) string {
	_, text := r.roleCell(meaning)
	return words.OneLine(text)
}

func (r *reading) readPurchase() {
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

// nameSource adds mine and producer to an origin that has its mining countries.
func (r *reading) nameSource(c *custodyv1.OriginComponent, mine, producer string) {
	mine, producer = telling.NameIn(words.OneLine(mine)), telling.NameIn(words.OneLine(producer))
	isUnrecordable := func() bool {
		return len(c.Countries) == 0 || (len(c.Countries) > 1 || provenance.Cultivated(c.Kind)) &&
			mine != "" || !isName(mine) || !isName(producer)
	}
	switch {
	case mine+producer == "" || r.list.answers[KeySources] == "private" || r.isExported():
	case isUnrecordable():
		r.warn("a mine or producer is recorded only by a plain name and with its mining country; it is kept in your private book", quoted(strings.TrimSpace(mine+" "+producer)))
	default:
		c.Mine, c.Producer = mine, producer
		r.assume(KeySources, "mines and producers are recorded", "later owners see them", r.unanswered(askSources))
	}
}

// isName reports whether the ledger takes a text as the name of a mine or producer.
func isName(text string) bool {
	_, rejection := typedgoods.FormRejection(&custodyv1.ItemRegister{
		Form: single, Acquisition: custodyv1.Acquisition_ACQUISITION_PRODUCED,
		Origin: []*custodyv1.OriginComponent{{Micrograms: 1, Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Mine: text}},
	})
	return text == "" || rejection == nil
}
