package features

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func warnsOfListed(warnings []business.Warning) bool {
	return slices.ContainsFunc(warnings, func(w business.Warning) bool { return w.Code == stock.GoodsListed && w.Routine })
}

func stopsAtListed(warnings []business.Warning) bool {
	return slices.ContainsFunc(warnings, func(w business.Warning) bool { return w.Code == stock.GoodsListed && !w.Routine })
}

func TestHomeRulesWarnOfTrades(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	seller, buyer := m.Trader("Example Gems"), m.Trader("Corner Shop")
	const stone = polishedDiamond + "form=single mass=1.5ct"
	for _, c := range []struct {
		goods  string
		listed bool
	}{
		{stone + " origin=RU", true},
		{stone + " origin=AO producer=Alrosa", true},
		{"gold 24k 10g origin=recycled refiner=Krastsvetmet", true},
		{stone + " origin=CA", false},
		{stone, false},
	} {
		p := Must(seller.PlanGoods(c.goods))
		WantEqual(t, "registering "+c.goods, stopsAtListed(p.Warnings), c.listed)
		item := seller.Do(p, nil)
		sent := Must(seller.Fresh().Shipping.PlanShipment(t.Context(), shipping.ShipmentRequest{
			Kind: shipping.SaleShipment, To: buyer.Book.Party, Lines: []shipping.LineRequest{{Item: item.Item}},
		}))
		WantEqual(t, "sending "+c.goods, stopsAtListed(sent.Warnings), c.listed)
		id := seller.CarryOut(sent, nil).Shipment
		shown := Must(seller.Receiving.ListedGoods(seller.SyncedShipment(id)))
		WantEqual(t, "showing what was sent of "+c.goods, warnsOfListed(shown), c.listed)
		waiting := Must(buyer.Fresh().Receiving.Incoming(t.Context(), id))
		WantEqual(t, "showing what waits of "+c.goods, stopsAtListed(waiting.Warnings), c.listed)
		answer := Must(buyer.Fresh().Receiving.PlanAnswer(t.Context(), shipping.ShipmentAnswer{Shipment: id, All: true}))
		WantEqual(t, "accepting "+c.goods, stopsAtListed(answer.Warnings), c.listed)
		buyer.CarryOut(answer, nil)
		sale := Must(buyer.Fresh().Retail.PlanSale(t.Context(), item, Order))
		WantEqual(t, "selling "+c.goods, stopsAtListed(sale.Warnings), c.listed)
	}
	Must(0, seller.Watchlists.SetRules(watchlist.Rules{Name: watchlist.NoRules}))
	WantEqual(t, "turned off", stopsAtListed(Must(seller.PlanGoods(stone+" origin=RU")).Warnings), false)
}

func TestHomeRulesWarnOfAList(t *testing.T) {
	t.Parallel()
	s := NewMarket(t).Trader("Corner Shop")
	i := previewed(s, t, "A-1,Oval,0.72,F,Botswana\nA-2,Round,2.01,H,Russia\nA-3,Pear,1.1,G,\n")
	listed := func() string {
		var number []string
		for _, w := range i.List.Preview.Warnings {
			for _, e := range w.Examples {
				if w.Code == stock.GoodsListed {
					number = append(number, e.Found)
				}
			}
		}
		return strings.Join(number, " ")
	}
	Must(0, s.SyncCopy(t.Context()))
	Must(0, i.Compare())
	Must(0, s.Intake.WarnOfListed(i))
	WantEqual(t, "checked", listed(), "A-2")
	Must(0, s.Intake.PlanImport(t.Context(), i, stockimport.ImportOptions{}))
	WantEqual(t, "planned", listed(), "A-2")
}

func TestHomeRulesWarnOfADeclaration(test *testing.T) {
	t := newTrade(test)
	for origin, listed := range map[string]bool{"RU": true, "CA": false} {
		item := t.seller.Do(t.seller.PlanGoods(polishedDiamond + "form=single mass=1.5ct origin=" + origin)).Item
		remarks := t.plan(t.shop, t.declare(declaration.Customer, item)).Lines[0].Remarks
		WantEqual(test, origin, strings.Contains(strings.Join(remarks, " "), "FLAGGED"), listed)
	}
}
