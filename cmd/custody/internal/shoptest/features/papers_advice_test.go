package features

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/declaration"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// All goods are made up.
func TestAdviceAndStatementsFitTheDestination(t *testing.T) {
	t.Parallel()
	m := shoptest.NewMarket(t, ledgertest.OnVersion4)
	shop := m.Trader("Corner Shop")
	const stone = "material=diamond form=single nature=natural stage=polished mass=1.6ct origin="
	ring := func(origin string) ledger.ItemID {
		return shop.Do(shop.PlanGoods("form=piece", "gold 18k 4g origin=recycled", "material=gem species=turquoise form=single nature=natural stage=polished mass=1ct origin="+origin)).Item
	}
	canadian, russian := shop.Do(shop.PlanGoods(stone+"CA")).Item, shop.Do(shop.PlanGoods(stone+"RU")).Item
	unknown := shop.Do(shop.PlanGoods(stone + "unknown")).Item
	gold := shop.Do(shop.PlanGoods("gold 18k 40g origin=RU")).Item
	rings := []ledger.ItemID{ring("US"), ring("IR"), ring("US")}
	m.SyncBooks(shop)
	for _, c := range []struct {
		to    declaration.Destination
		goods []ledger.ItemID
		want  string // lines, statements and warnings
	}{
		{"US", []ledger.ItemID{canadian, unknown}, "2 [us-loose] []"},
		{"EU", []ledger.ItemID{canadian, unknown}, "2 [eu-origin] []"},
		{"UK", []ledger.ItemID{canadian, unknown}, "2 [uk-origin] []"},
		{"customer", []ledger.ItemID{canadian}, "1 [] []"},
		{"US", []ledger.ItemID{canadian, russian}, "2 [us-loose] [statement-contradicted rule-flags]"},
		{"US", []ledger.ItemID{gold}, "1 [] [rule-flags]"},
		{"US", rings, "2 [] [rule-flags]"},
		{"EU", rings, "2 [] []"},
		{"", rings, "0 [] [rule-flags]"},
	} {
		d := shoptest.Must(shop.Papers.Declare(t.Context(), papers.DeclareRequest{For: c.to, Items: c.goods}))
		var files strings.Builder
		shoptest.Must(0, cmp.Or(d.WriteDocument(&files), d.WriteJSON(&files)))
		var kinds, warnings []string
		for _, s := range d.Statements {
			kinds = append(kinds, s.Kind)
		}
		for _, a := range d.Advice {
			if a.Rank >= summary.Warning {
				warnings = append(warnings, string(a.Code))
			}
			if filed := strings.Contains(files.String(), a.Text); filed != (a.Code == papers.StatementContradicted) {
				t.Errorf("%s: in the files: %t", a.Code, filed)
			}
		}
		if named := slices.ContainsFunc(c.goods, func(id ledger.ItemID) bool { return id == russian || id == gold || id == rings[1] }); named != (len(d.Sanctioned()) > 0) {
			t.Errorf("for %q, the countries under sanctions are %v", c.to, d.Sanctioned())
		}
		if got := fmt.Sprint(len(d.Lines), kinds, slices.Compact(warnings)); got != c.want {
			t.Errorf("for %q: %s, want %s\n%+v", c.to, got, c.want, d.Advice)
		}
	}
}

func TestDeclinedLineIsNamedAndOthersKeepTheirNumbers(t *testing.T) {
	t.Parallel()
	m, ctx := shoptest.NewMarket(t, ledgertest.OnVersion4), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	lines := m.Stones(seller, 4, "100USD")
	id := seller.Ship(shipping.SaleShipment, buyer, lines...)
	buyer.SyncedShipment(id)
	accepted := []ledger.ItemID{lines[1].Item, lines[2].Item, lines[3].Item}
	buyer.CarryOut(buyer.Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{Shipment: id, Accept: accepted}))
	d := shoptest.Must(buyer.Fresh().Papers.Declare(ctx, papers.DeclareRequest{
		For: declaration.US, Shipment: id, MadeIn: "IN", MadeInByLine: map[string]string{"3-4": "Belgium"},
		HSCodes: map[string]string{"": "7102.39", "4": "7113.19"},
	}))
	var got []string
	for _, l := range d.Lines {
		got = append(got, fmt.Sprint(l.Numbers, l.MadeIn.Own, l.TariffMisfits()))
	}
	shoptest.WantEqual(t, "lines", fmt.Sprint(d.Declarant.Omitted, got), "[line 1] [[2]INfalse [3]BEfalse [4]BEtrue]")
	var invoice strings.Builder
	shoptest.Must(buyer.Papers.PrintShipment(t.Context(), &invoice, id, true))
	shoptest.WantText(t, invoice.String(), ">4</")
}
