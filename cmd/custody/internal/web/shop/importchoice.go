package shop

import (
	"fmt"
	"slices"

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

// askChoices asks about the differences that no update covers.
func (t *task) askChoices(i *stockimport.Import) error {
	rows := slices.DeleteFunc(i.Plan.Choosable(), func(c *stockimport.Change) bool {
		return !c.IsItem() || !c.NeedsChoice()
	})
	if len(rows) == 0 {
		return nil
	}
	shown := make([]stockimport.Change, len(rows))
	usual := map[string]int{}
	offersDelivery := false
	for n, c := range rows {
		shown[n] = *c
		for _, choice := range c.Choices {
			offersDelivery = offersDelivery || choice == stockimport.Delivery || choice == stockimport.Addition
			if c.IsUsual(choice) {
				usual[string(choice)]++
			}
		}
	}
	answer, err := t.ask(t.Ctx, prompt{Choices: &importChoices{site.FirstOf(shown, listedMax), usual, offersDelivery}})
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
	i.Plan.ChooseForAll(forAll...)
	return nil
}
