package features

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

func TestListOffersNoUndoThatCannotWork(t *testing.T) {
	onBothTrades(t, func(t *testing.T, shop, _, _ *bench) {
		wantFinal := func(reason string) {
			t.Helper()
			action := Must(shop.Undo.Recent(1))[0]
			WantText(t, action.Final, reason)
			line := Must(shop.Undo.Plan(t.Context(), action.ID)).Lines[0]
			WantEqual(t, reason+": code", line.Code, undo.NoReversal)
			WantText(t, line.Text, reason)
		}
		melee := shop.enter("M", diamond+"count=188 mass=3.76ct origin=CA").Item
		shop.fixValue(melee, "weight", "3.7ct")
		WantEqual(t, "a plain fix is final", Must(shop.Undo.Recent(1))[0].Final, "")
		shop.fixValue(melee, "count", "180")
		wantFinal("recount")

		shop.enter("S", "gold 14k 14g form=bulk")
		shop.do(shop.Workshop.PlanMelting(t.Context(), workshop.Melting{Supplies: shop.pick("S"), Mass: mass("14g"), Label: business.Label{Stock: "BAR"}}))
		wantFinal("melt")
	})
}

func TestPreviewShowsWhatChanges(t *testing.T) {
	oldAndNew := regexp.MustCompile(`was ([^;]+?), now ([^;?]+)`)
	onBothTrades(t, func(t *testing.T, shop, _, _ *bench) {
		for i, c := range []struct{ is, bill, fix, want string }{
			{diamond + "count=188 mass=3.76ct", "", "count=180", "188, now 180"},
			{diamond + "count=200 mass=10ct", "", "weight=10.1ct", "10.00 ct, now 10.10 ct"},
			{diamond + "mass=1ct", "", "weight=50ct;count=100", "total weight was 1.00 ct, now 50.00 ct"},
			{diamond + "count=100 mass=50ct", "", "weight=1ct;count=1", "total weight was 50.00 ct, now 1.00 ct"},
			{"form=piece", "gold 14k 2.57dwt", "1.weight=3.993g", "2.570 dwt, now 2.568 dwt"},
			{"gold 667 20g form=bulk", "", "material=gold 14k", "about 16.0K, now 14K"},
			{"gold 583 20g form=bulk", "", "material=gold 585", "583, now 585"},
		} {
			item := shop.enter(string(rune('A'+i)), c.is, strings.FieldsFunc(c.bill, isSemicolon)...).Item
			question := shop.planFix(item, set(strings.Split(c.fix, ";")...)).Action.Question
			WantText(t, question, c.want)
			for _, values := range oldAndNew.FindAllStringSubmatch(question, -1) {
				if values[1] == values[2] {
					t.Errorf("%s: a change shows no difference: %s", c.fix, question)
				}
			}
		}
	})
}

func isSemicolon(r rune) bool { return r == ';' }

// lookOf returns what the warning of a fix says of a customer's certificate.
func lookOf(batch *planning.Batch) string {
	said := strings.Join(messages(batch.Warnings, registry.LastingWarning), " ")
	return regexp.MustCompile(`calm|banner`).FindString(said)
}

// TestPreviewForetellsReaders compares each preview with what readers make of the signed fix, and then fixes the value
// back, which must not repeat the warning that it ends.
func TestPreviewForetellsReaders(t *testing.T) {
	const citrine, gold = "material=gem species=citrine nature=natural stage=polished mass=2ct origin=BR", "gold 14k 3g origin=recycled;"
	cases := []struct{ is, bill, name, value, look string }{
		{citrine, "", "material", "topaz", "calm"},
		{citrine, "", "material", "sapphire", "banner"},
		{citrine, "", "weight", "2.06ct", "calm"},
		{citrine, "", "weight", "2.2ct", "banner"},
		{citrine, "", "weight", "1.9ct", ""},
		{citrine, "", "origin", "Zambia", "calm"},
		{citrine, "", "origin", "unknown", ""},
		{citrine, "", "treatments", "heated", "calm"},
		{"material=diamond nature=laboratory-grown stage=polished mass=1ct", "", "nature", "natural", "banner"},
		{diamond + "mass=1ct", "", "nature", "laboratory-grown", "calm"},
		{diamond + "count=200 mass=10ct origin=CA", "", "weight", "10.1ct", ""},
		{"form=piece", gold + citrine, "2.material", "topaz", "calm"},
		{"form=piece", gold + citrine, "2.weight", "2.06ct", "calm"},
		{"form=piece", gold + citrine, "1.material", "gold 18k", "banner"},
		{"form=piece", gold + citrine, "1.material", "gold 10k", ""},
		{"form=piece", gold + citrine, "2.material", "", ""},
		{"form=piece", gold + citrine, "3.material", "ruby", "banner"},
	}
	foretellsMark := func(w business.Warning) bool { return strings.Contains(w.Message, "An owner restated") }
	onBothTrades(t, func(t *testing.T, seller, buyer, _ *bench) {
		for i, c := range cases {
			what := c.name + "=" + c.value
			item := seller.enter(string(rune('A'+i)), c.is, strings.FieldsFunc(c.bill, isSemicolon)...).Item
			seller.sell(buyer, item)
			before := buyer.value(item, c.name)
			batch := buyer.planFix(item, set(what))
			WantEqual(t, what+": foretold look", lookOf(batch), c.look)
			buyer.runBatch(batch, nil)

			s := buyer.summaryOf(item)
			isMarked := false
			for n, part := range s.Parts {
				isMarked = isMarked || slices.ContainsFunc(part.Origins, func(o summary.Origin) bool { return telling.IsRestated(s, n, o) })
			}
			WantEqual(t, what+": foretold mark", slices.ContainsFunc(batch.Warnings, foretellsMark), isMarked)
			warnings := s.Concerns.Adverse()
			if len(warnings) > 0 && !batchWarns(batch, registry.LastingWarning) {
				t.Errorf("%s: the preview did not tell of the warnings %v", what, warnings)
			}
			if c.look == "" {
				continue
			}
			isProminent := slices.ContainsFunc(warnings, func(w summary.Concern) bool { return !telling.IsCalm(s, w) })
			WantEqual(t, what+": has a warning", len(warnings) > 0, true)
			WantEqual(t, what+": prominent", isProminent, c.look == "banner")

			back := buyer.planFix(item, set(c.name+"="+before))
			if strings.Contains(back.Action.Question, "takes back") {
				WantEqual(t, what+": the undo warns", batchWarns(back, planning.GoodsInDoubt), false)
			} else if c.name != "nature" { // another nature also changes the origin
				t.Errorf("%s: fixing it back is no undo: %s", what, back.Action.Question)
			}
		}
	})
}
