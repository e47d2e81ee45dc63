package shop

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// importChoices asks how the rows that differ are recorded.
type importChoices struct {
	Rows  site.Excerpt[stockimport.Change]
	Usual map[string]int // the number of rows that each choice for all applies to
	// OffersDelivery says that a row can be recorded as a delivery, which loose stones cannot.
	OffersDelivery bool
}

// askSales asks which of the goods that the list lacks were sold.
func (t *task) askSales(plan *stockimport.Plan) error {
	missing := plan.Missing()
	if len(missing) == 0 {
		return nil
	}
	answer, err := t.ask(t.Ctx, prompt{Missing: new(namesOfMissing(missing)), GoneUnknown: plan.GoneUnknown})
	if err != nil {
		return err
	}
	for n, m := range missing {
		if answer.Has("all-sold") || answer.Has(fmt.Sprint("sold-", n)) {
			m.Sell()
		}
	}
	return nil
}

func namesOfMissing(missing []*stockimport.Missing) site.Excerpt[string] {
	names := make([]string, len(missing))
	for n, m := range missing {
		names[n] = m.String()
	}
	return site.FirstOf(names, listedMax)
}

// askChoices asks how some rows are to be recorded.
func (t *task) askChoices(plan *stockimport.Plan, rows []*stockimport.Change) error {
	if len(rows) == 0 {
		return nil
	}
	usual := map[string]int{}
	offersDelivery := false
	for _, c := range rows {
		for _, choice := range c.Choices {
			offersDelivery = offersDelivery || choice == stockimport.Delivery || choice == stockimport.Addition
			if c.IsUsual(choice) {
				usual[string(choice)]++
			}
		}
	}
	answer, err := t.ask(t.Ctx, prompt{Choices: &importChoices{site.FirstOf(copiesOf(rows), listedMax), usual, offersDelivery}})
	if err != nil {
		return err
	}
	for n, c := range rows {
		c.Choose(stockimport.Choice(answer.Get(fmt.Sprint("row-", n))))
	}
	var forAll []stockimport.Choice
	for _, choice := range answer["all"] {
		forAll = append(forAll, stockimport.Choice(choice))
	}
	plan.ChooseForAll(forAll...)
	return nil
}
