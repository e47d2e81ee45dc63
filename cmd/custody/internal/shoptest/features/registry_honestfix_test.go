package features

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (b *bench) planFix(item ledger.ItemID, f registry.Fix) *planning.Batch {
	b.t.Helper()
	batch, err := b.Fresh().Proposals.PlanFix(b.t.Context(), stock.Target{Item: item}, f)
	if err != nil {
		b.t.Fatalf("%v: %v", f.Values, err)
	}
	return batch
}

func (b *bench) value(item ledger.ItemID, names ...string) string {
	values := valuesOf(b.Shop, stock.Target{Item: item})
	var found []string
	for _, name := range names {
		found = append(found, values[name])
	}
	return strings.Join(found, "; ")
}

// isMarked reports whether a restatement has ended the origin of some part, which is what readers are told.
func (b *bench) isMarked(item ledger.ItemID) bool {
	for _, part := range b.summaryOf(item).Parts {
		for _, o := range part.Origins {
			if slices.ContainsFunc(o.Former, func(f summary.Former) bool { return f.Dates.Begun != 0 }) {
				return true
			}
		}
	}
	return false
}

func batchWarns(batch *planning.Batch, code fault.Code) bool {
	return slices.ContainsFunc(batch.Warnings, func(w business.Warning) bool { return w.Code == code })
}

func waysOf(batch *planning.Batch) string {
	var ways []string
	if question := registry.QuestionsOf(batch).Surplus; question != nil {
		for _, way := range question.Ways {
			ways = append(ways, way.Value)
		}
	}
	return strings.Join(ways, " ")
}

func TestBoughtGoodsDoNotGrowUnasked(t *testing.T) {
	const melee, mixed = diamond + "count=200 mass=10ct origin=CA producer=Example_Mining", diamond + "count=200 mass=10ct origin=CA:1ct,BW:9ct"
	cases := []struct {
		is, bill string
		fix      []string
		ways     string
		surplus  string // the weight and count of the new item
	}{
		{melee, "", []string{"weight=1000ct", "count=20000"}, "own record", "990 ct; 19800"},
		{melee, "", []string{"weight=10.3ct", "colour=G"}, "own record", "0.3 ct; "},
		{melee, "", []string{"weight=10.2ct"}, "", ""},
		{melee, "", []string{"count=300"}, "", ""},
		{melee, "", []string{"weight=9ct"}, "", ""},
		{mixed, "", []string{"origin=CA:9ct,BW:1ct"}, "own record", "8 ct; "},
		{diamond + "mass=1ct origin=CA", "", []string{"weight=5ct", "count=5"}, "own record", "4 ct; 4"},
		{"gold 18k 100g form=bulk origin=recycled", "", []string{"weight=150g"}, "own record", "50 g; "},
		{"form=piece", mixed, []string{"1.origin=CA:9ct,BW:1ct"}, "record", ""},
		{"form=piece count=5", "gold 18k 10g form=part count=5 origin=recycled", []string{"count=500"}, "own record", "2 g; 495"},
	}
	onBothTrades(t, func(t *testing.T, seller, buyer, _ *bench) {
		for i, c := range cases {
			number := string(rune('A' + i))
			bill := slices.DeleteFunc([]string{c.bill}, func(line string) bool { return line == "" })
			item, twin := seller.enter(number, c.is, bill...).Item, seller.enter(number+"2", c.is, bill...).Item
			f := set(c.fix...)
			WantEqual(t, number+": ways of the first owner", waysOf(seller.planFix(item, f)), "")
			seller.sell(buyer, item, twin)
			batch := buyer.planFix(item, f)
			WantEqual(t, number+": ways", waysOf(batch), c.ways)
			WantEqual(t, number+": warned", batchWarns(batch, registry.GoodsAdded), c.ways != "")
			if c.ways == "" {
				continue
			}

			if f.Surplus = registry.SurplusAsOwn; c.surplus == "" {
				wantRefusal(t, buyer.Shop, stock.Target{Item: item}, f, registry.NotFixable)
			} else {
				done := Must(fix(buyer.Shop, stock.Target{Item: item}, f))
				extra := done.Results[len(done.Results)-1].Item
				WantEqual(t, number+": surplus", buyer.value(extra, "weight", "count"), c.surplus)
				WantEqual(t, number+": origin of the surplus", buyer.value(extra, "origin", "producer", "1.origin"), "; ; ")
				WantEqual(t, number+": marked without the surplus", buyer.isMarked(item), false)
			}

			f.Surplus = registry.SurplusOnRecord
			batch = buyer.planFix(twin, f)
			WantEqual(t, number+": ways after the answer", waysOf(batch), "")
			buyer.runBatch(batch, nil)
			WantEqual(t, number+": marked", buyer.isMarked(twin), true)
		}
	})
}

func TestSmallRaisesCountTogether(t *testing.T) {
	onBothTrades(t, func(t *testing.T, seller, buyer, _ *bench) {
		item := seller.enter("M", diamond+"count=200 mass=10ct origin=CA").Item
		seller.sell(buyer, item)
		buyer.fixValue(item, "weight", "10.15ct")
		f := set("weight=10.3ct")
		WantEqual(t, "ways", waysOf(buyer.planFix(item, f)), "own record")

		f.Surplus, f.SurplusOrigin = registry.SurplusAsOwn, "Botswana"
		extra := Must(fix(buyer.Shop, stock.Target{Item: item}, f)).Results[0].Item
		WantEqual(t, "surplus", buyer.value(extra, "weight", "origin"), "0.15 ct; Botswana")
		WantEqual(t, "item", buyer.value(item, "weight", "origin"), "10.15 ct; Canada")
	})
}

func TestRecountKeepsOrigin(t *testing.T) {
	onBothTrades(t, func(t *testing.T, shop, _, _ *bench) {
		for number, count := range map[string]string{"COUNTED": "144", "ESTIMATED": "~144"} {
			item := shop.buy(number, Castings, diamond+"mass=1.44ct form=counted-parcel count="+count).Item
			shop.RecordAnswer(shop.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}, item))
			batch := shop.planFix(item, set("count=114"))
			WantEqual(t, "warned", batchWarns(batch, registry.DocumentsLapse) || batchWarns(batch, registry.LastingWarning), false)
			WantText(t, batch.Action.Question, "cannot be undone")
			shop.runBatch(batch, nil)
			WantEqual(t, "values", shop.value(item, "count", "weight"), "114; 1.44 ct")
			WantEqual(t, "origin", originsOf(shop.summaryOf(item)), "[CA]")
			WantEqual(t, "warnings", len(shop.summaryOf(item).Concerns.Adverse()), 0)
			WantEqual(t, "marked", shop.isMarked(item), false)
		}
	})
}

func TestListAfterRecountHasNoDoubt(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	s := newStore(t, ledgertest.OnVersion5)
	b := &bench{s.Shop, t, s.m}
	list := func(amounts string) string {
		return "SKU,Stone,Shape,Pieces,Carat\nMEL,diamond,round," + amounts + "\n"
	} // made up
	s.imports(list("150,1.5"))
	b.enter("MOUNT", "gold 14k 3g form=part")
	b.do(b.run(1, "R-1", "MOUNT", "MEL=6"))
	b.fixValue(b.item("MEL").Item, "count", "114")
	for _, amounts := range []string{"114,1.44", "144,1.44", "150,1.5", "114,1.5", "110,1.39"} {
		for _, change := range s.plan(list(amounts)).Plan.Changes() {
			WantEqual(t, amounts+": doubt", change.Doubt, "")
		}
	}
}

func TestWeighedTotalStays(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	s := newStore(t)
	b := &bench{s.Shop, t, s.m}
	s.imports("SKU,Name,Metal,Gross Wt (dwt),Stones,Supplier\nR,Ring,14K gold,2.1,1 diamond 0.71 ct," + Castings + "\n") // made up
	ring := b.item("R").Item
	for _, material := range []string{"gold", "diamond"} {
		answer := origin.TypedAnswer{
			Supplier: Castings, Items: []ledger.ItemID{ring}, Material: material, Reply: inquiry.Reply{Countries: "Canada"},
			File: book.File{Name: "letter.txt", Data: []byte("A made-up letter on " + material)},
		}
		b.RecordAnswer(b.Fresh().Supplier.PlanTypedAnswer(t.Context(), answer))
	}
	origins, total := originsOf(b.summaryOf(ring)), b.value(ring, "weight")
	WantEqual(t, "origins", strings.Count(origins, "CA"), 2)

	batch := b.planFix(ring, set("2.weight=0.61ct"))
	WantText(t, batch.Action.Question, "2.01 dwt", "2.02 dwt", "cannot be undone")
	WantEqual(t, "documents end", batchWarns(batch, registry.DocumentsLapse), false)
	b.runBatch(batch, nil)
	WantEqual(t, "weights", b.value(ring, "weight", "1.weight", "2.weight"), total+"; 3.143865 g; 0.61 ct")
	WantEqual(t, "origins", originsOf(b.summaryOf(ring)), origins)
	wantRefusal(t, s.Shop, b.item("R"), set("2.weight=61ct"), fault.Invalid)
}

func TestFixBackIsAnUndo(t *testing.T) {
	onBothTrades(t, func(t *testing.T, seller, buyer, _ *bench) {
		item := seller.enter("R", "form=piece", "gold 14k 3g origin=recycled").Item
		seller.sell(buyer, item)
		buyer.fixValue(item, "1.material", "gold 18k")
		WantEqual(t, "upgraded", buyer.summaryOf(item).Concerns.Has(summary.Upgraded), true)
		WantEqual(t, "another value is an undo", wire.IsUndo(buyer.planFix(item, set("1.material=gold 10k")).Plans[0].Body()), false)

		batch := buyer.planFix(item, set("1.material=gold 14k"))
		WantEqual(t, "is an undo", wire.IsUndo(batch.Plans[0].Body()), true)
		buyer.runBatch(batch, nil)
		WantEqual(t, "material", buyer.value(item, "1.material"), "gold 585")
		WantEqual(t, "warnings", len(buyer.summaryOf(item).Concerns.Adverse()), 0)
		WantEqual(t, "marked", buyer.isMarked(item), false)
	})
}

func TestFixAndUndoNameStolenNumber(t *testing.T) {
	const number = "GIA 7700017171" // made up
	onBothTrades(t, func(t *testing.T, victim, trader, _ *bench) {
		stolen := victim.enter("V", diamond+"mass=1ct report=GIA:7700017171")
		victim.Do(victim.Reports.PlanIncident(t.Context(), stolen, custodyv1.IncidentKind_INCIDENT_KIND_STOLEN))
		for _, way := range []string{"undo", "fix back", "another number"} {
			item := trader.enter(way, diamond+"mass=1ct").Item
			batch := trader.planFix(item, set("report="+number))
			WantEqual(t, way+": warned", batchWarns(batch, registry.TheftReported), true)
			WantText(t, batch.Action.Text, number, "stolen")
			trader.runBatch(batch, nil)

			switch way {
			case "undo":
				reversal := Must(trader.Undo.Plan(t.Context(), Must(trader.Undo.LastFix(item)).ID))
				Must(0, trader.Undo.Commit(t.Context(), reversal, false))
				WantEqual(t, "numbers of the undo", strings.Join(reversal.Lines[0].StolenNumbers, ", "), number)
			default:
				batch = trader.planFix(item, set("report="+map[string]string{"another number": "GIA 7700017172"}[way]))
				WantEqual(t, way+": warned again", batchWarns(batch, registry.TheftReported), true)
				trader.runBatch(batch, nil)
			}
			isKept := func(c summary.Concern) bool {
				return c.Code == summary.StolenNumber && c.Rank >= summary.Warning && c.Detail == number
			}
			WantEqual(t, way+": the book warns", slices.ContainsFunc(Must(trader.Fresh().Stock.Item(item)).Concerns, isKept), true)
		}
	})
}

func TestKaratOfMeltGoesToWrongInput(t *testing.T) {
	onBothTrades(t, func(t *testing.T, shop, _, _ *bench) {
		shop.enter("OLD", "gold 14k 6g form=bulk origin=recycled")
		shop.enter("SCRAP", "gold 14k 14g form=bulk")
		melting := workshop.Melting{Supplies: shop.pick("OLD", "SCRAP"), Mass: mass("20g"), Label: business.Label{Stock: "BAR"}}
		shop.do(shop.Workshop.PlanMelting(t.Context(), melting))
		bar := shop.item("BAR")
		WantText(t, shop.value(bar.Item, "origin"), "recycled: 3.51 g")

		f := set("material=gold 10k")
		batch := shop.planFix(bar.Item, f)
		WantEqual(t, "warned", batchWarns(batch, registry.InputNotNamed), true)
		var values []string
		for _, input := range registry.QuestionsOf(batch).Melt.Inputs {
			values = append(values, input.Value)
		}
		slices.Sort(values)
		WantEqual(t, "inputs", strings.Join(values, " "), "all recycled unknown")
		for _, wrong := range []string{"BAR", "nothing"} {
			f.WrongInput = wrong
			wantRefusal(t, shop.Shop, bar, f, fault.Invalid)
		}

		f.WrongInput = "SCRAP"
		batch = shop.planFix(bar.Item, f)
		WantEqual(t, "questions after the answer", registry.QuestionsOf(batch), registry.Questions{})
		shop.runBatch(batch, nil)
		WantText(t, shop.value(bar.Item, "weight", "origin"), "20 g;", "recycled: 3.51 g")
		WantText(t, shop.value(bar.Item, "material"), "gold 41")
	})
}

func TestPreviewOfAnotherMetalGivesGoldNoNewFineness(t *testing.T) {
	t.Parallel()
	s := NewMarket(t).Trader("Example Jewels")
	for metal, want := range map[string]string{"steel": "was 14K, now no precious metal", "silver 925": "was 14K, now 925 silver"} {
		ring := s.Do(s.PlanGoods("form=piece", "gold 14k 4g"))
		WantText(t, Must(s.Registry.PlanFix(t.Context(), ring, set("1.material="+metal))).Questions(), want)
	}
}
