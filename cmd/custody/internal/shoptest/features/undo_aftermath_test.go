package features

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func messages(all []business.Warning, code fault.Code) (texts []string) {
	for _, w := range all {
		if w.Code == code {
			texts = append(texts, w.Message)
		}
	}
	return texts
}

func (s shop) fixes(number, name, value string) *planning.Batch {
	b := Must(s.Registry.PlanFix(s.ctx, s.item(number), registry.Fix{Values: typedgoods.Values{name: value}, Lot: true}))
	Must(s.Outbox.Execute(s.ctx, outbox.Operation{Plan: func() (*planning.Batch, error) { return b, nil }, Decide: outbox.AcceptAll}))
	return b
}

func TestVoidHidesNothingSilently(t *testing.T) {
	s := newShop(t)
	const stone = "material=diamond nature=natural stage=polished mass=0.1ct origin="
	s.registers("RU", stone+"RU")
	s.registers("OWNED", stone+"CA producer=Sample_Holding") // only the made-up example rules list it
	s.registers("DAMAGED", stone+"CA")
	s.registers("FINE", stone+"CA producer=Example_Mining report=GIA:2300000017")
	s.registers("TWICE", stone+"CA report=GIA:2300000017")
	s.Do(s.Reports.PlanIncident(s.ctx, s.item("DAMAGED"), custodyv1.IncidentKind_INCIDENT_KIND_DAMAGED))
	for i, number := range []string{"RU", "DAMAGED", "OWNED", "TWICE", "FINE"} {
		hides := i < 2
		_, err := s.Registry.PlanStrictVoid(s.ctx, s.item(number), 0)
		WantEqual(t, fmt.Sprint(number, " refused: ", err), err != nil, hides)
		p := Must(s.Registry.PlanVoid(s.ctx, s.item(number), 0))
		WantEqual(t, number+" warns", messages(p.Warnings, registry.VoidHides) != nil, hides)
		s.Do(p, nil)
		r := Must(registry.ParseRegistration(typedgoods.Fields{"is": stone + "CA", "acquired": "produced"}))
		r.Stock = strings.ToLower(number)
		WantEqual(t, number+" again", messages(Must(s.Registry.PlanRegistration(s.ctx, r)).Warnings, registry.VoidedBefore) != nil, hides)
	}
	WantEqual(t, "import", len(s.imports("RU,Oval,0.72,F,Canada,,\nFINE,Oval,0.9,F,Canada,,\n").Voided), 1)
}

func TestWithdrawnRussiaStaysWithoutRules(t *testing.T) {
	s := newShop(t)
	s.imports("Z,Oval,0.1,F,,," + Castings + "\nA-9,Oval,1,F,,,\nA-10,Oval,2,F,,,\nA-11,Oval,3,F,,,\n")
	imported := s.last()
	s.answers("diamond", inquiry.Reply{Countries: "Russia"})
	s.reverse(s.last())
	r := s.reverse(imported)
	WantEqual(t, "lines that stay", staying(r), "map[Z:goods-in-doubt]")
	WantText(t, r.Texts(undo.Undone)[0], "A-9 to A-11")
	WantEqual(t, "partly undone", Must(s.Undo.Plan(s.ctx, imported)).Action.Partly, true)
	id := s.item("Z").Item
	result := screen.NewScreener(screen.NoRules()).Summary(id, Must(s.Records.Summaries(id))[id].Summary, 0, 0)
	WantText(t, fmt.Sprint(result.Notices), "Russia")
}

func TestMetalOfAnUndoneRunGoesByWeight(t *testing.T) {
	suitetest.NeedLong(t)
	s := newShop(t)
	s.registers("G", "gold 14k 600g origin=recycled")
	for range 2 {
		run := workshop.Run{Count: 3, Label: business.Label{Stock: "N-1"}}
		run.Picks = []workshop.Pick{{Item: s.item("G").Item, Take: &custodyv1.Portion{Micrograms: 2_000_000}}}
		s.Do(s.Workshop.PlanRun(s.ctx, run))
		WantText(t, s.reverse(s.last()).Summary(), "3 pieces")
		m := s.Matter(s.item("G"))
		WantEqual(t, "count and weight", fmt.Sprint(m.Count, m.Micrograms), "0 600000000")
	}
}

func TestPartsAndMeltsKeepTheirSupplier(t *testing.T) {
	s := newShop(t)
	rings(s)
	s.Do(s.Workshop.PlanTakingApart(s.ctx, s.item("R-1"), nil))
	melt := workshop.Melting{Mass: Must(typedgoods.Weighed("3.9g"))}
	melt.Picks = []workshop.Pick{{Item: s.item("R-2").Item}}
	s.Do(s.Workshop.PlanMelting(s.ctx, melt))
	gaps := Must(s.Fresh().Supplier.Gaps(""))
	WantEqual(t, "gaps", fmt.Sprint(len(gaps), gaps[0].Supplier, gaps[0].Items), fmt.Sprint(1, Castings, 4))
	WantEqual(t, "invoice of the bar", Must(s.Lineage.InheritedPurchase(s.item("R-2.3").Item)).Invoice, "4411")
}

func TestPurchaseKeepsItsQuantity(t *testing.T) {
	s := newShop(t)
	parcel := s.m.Melee(s.Shop, false)
	Must(0, s.Fresh().Purchases.SetBought([]ledger.ItemID{parcel}, origin.Bought{Supplier: Castings}))
	bought := func() string { return Must(s.Fresh().Trades.Purchases(retail.SalesQuery{}))[0].Goods }
	before := bought()
	buyer := s.m.Trader("North Gems")
	buyer.AcceptAll(s.Ship(shipping.SaleShipment, buyer, PartOf(parcel, "2ct/100")))
	WantEqual(t, "goods", bought(), before)
}

func TestFixOfALotAndItsBuyers(t *testing.T) {
	s := newShop(t)
	s.registers("E", "form=piece count=5", "gold 18k 10g count=5", "material=diamond nature=natural stage=polished count=5 mass=1ct")
	early := s.Do(s.sale("E", 1), nil)
	WantText(t, fmt.Sprint(messages(s.fixes("E", "2.nature", "laboratory-grown").Warnings, registry.TellBuyer)), "fix on E.1")
	late := s.Do(s.sale("E", 1), nil)
	for _, item := range []stock.Target{late, s.item("E")} {
		warnings := Must(s.Fresh().Stock.Item(item.Item)).Concerns.Filter(records.IsChecked).Adverse()
		WantEqual(t, "only warning is the downgrade", len(warnings) == 1 && warnings[0].Code == summary.Downgraded, true)
	}
	fixable := Must(s.Registry.Fixable(s.ctx, early))
	WantEqual(t, "limit", fixable.Limit, "")
	WantEqual(t, "buyers to tell", len(messages(s.fixes("E.1", "2.nature", "laboratory-grown").Warnings, registry.TellBuyer)), 1)

	s.Take(t, "E", 1)
	s.Do(s.Reports.PlanIncident(s.ctx, s.item("E"), custodyv1.IncidentKind_INCIDENT_KIND_DAMAGED))
	b := s.fixes("E", "1.material", "gold 14k")
	WantText(t, b.Action.Question, "E and E.3 (3 pieces)", "18K, now 14K")
	WantEqual(t, "warnings stay", len(messages(b.Warnings, registry.WarningsStay)), 1)
	advises := func(text string) bool { return strings.Contains(text, "fix on") }
	WantEqual(t, "advises the fix of sold pieces", slices.ContainsFunc(messages(b.Warnings, registry.TellBuyer), advises), true)
}
