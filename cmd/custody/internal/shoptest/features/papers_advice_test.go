package features

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// All goods are made up.
func TestAdviceAndStatementsFitTheDestination(t *testing.T) {
	t.Parallel()
	m := shoptest.NewMarket(t)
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

func adviceTexts(d *papers.Declared) (texts []string) {
	for _, a := range d.Advice {
		texts = append(texts, fmt.Sprintf("%s %s: %s", a.Rank, a.Code, a.Text))
	}
	return texts
}

// All goods are made up.
func TestAdviceNamesCountriesMaterialsAndConditions(t *testing.T) {
	t.Parallel()
	m := shoptest.NewMarket(t)
	shop := m.Trader("Corner Shop")
	const stone = " form=single nature=natural stage=polished mass=1.6ct origin="
	shop.Do(shop.PlanGoods("form=piece", "gold 18k 4g origin=recycled", "material=diamond"+stone+"RU"))
	shop.Do(shop.PlanGoods("material=gem species=ruby" + stone + "MM"))
	shop.Do(shop.PlanGoods("material=diamond" + stone + "unknown"))
	d := shoptest.Must(shop.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{For: declaration.US}))
	shoptest.WantText(t, adviceTexts(d),
		"Would be flagged under the US rules if a stone was imported loose: mined in Russia.",
		"Undetermined under the US rules: mined in Myanmar (Burma): ",
		"diamond: the origin is not known.")
	shoptest.WantText(t, d.ScreeningText(), "0 flagged", "These counts assume that no set stone was imported loose.")
	shoptest.WantText(t, d.Screening.Causes, "if a stone was imported loose: mined in RU") // as programs read it

	d = shoptest.Must(shop.Papers.Declare(t.Context(), papers.DeclareRequest{}))
	shoptest.WantText(t, adviceTexts(d), "Flagged under the US rules: mined in Russia (only if a stone was imported loose).")
}

// All goods are made up.
func TestSignerIsToldOfAFindingOnTheSameParcel(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := shoptest.NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	parcel := seller.Do(seller.PlanGoods("material=gem species=ruby nature=natural stage=polished mass=10ct count=10 origin=MZ"))
	line := buyer.AcceptAll(buyer.SyncedShipment(seller.Ship(shipping.SaleShipment, buyer, shoptest.PartOf(parcel.Item, "3ct/3"))).ID).Lines[0]
	report := shoptest.OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT, "Example Lab", "MM")
	buyer.Do(buyer.Documents.PlanDocument(ctx, stock.Target{Item: line.Received}, report))
	d := shoptest.Must(seller.Fresh().Papers.Declare(ctx, papers.DeclareRequest{For: declaration.US}))
	shoptest.WantText(t, adviceTexts(d), "note concern-related: For other goods from the same parcel", "Myanmar")
}

func TestDeclinedLineIsNamedAndOthersKeepTheirNumbers(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := shoptest.NewMarket(t), t.Context()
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

// The document has the supplier's numbers, but the signer looks the goods up in its own stock.
func TestAdviceOnAReceivedInvoiceHasOwnNumbers(t *testing.T) {
	t.Parallel()
	m, ctx := shoptest.NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	stone := seller.Stone("N-1").Item
	id := seller.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: stone})
	buyer.AcceptAll(id)
	own := shoptest.Must(buyer.Fresh().Stock.Item(stone)).Stock
	d := shoptest.Must(buyer.Papers.Declare(ctx, papers.DeclareRequest{For: declaration.US, Shipment: id}))
	shoptest.WantEqual(t, "number in the document", d.Items[0].Label, "N-1")
	var named []string
	for _, a := range d.Advice {
		named = append(named, a.Items...)
	}
	shoptest.WantEqual(t, "numbers in the advice", strings.Join(slices.Compact(named), " "), own)
}
