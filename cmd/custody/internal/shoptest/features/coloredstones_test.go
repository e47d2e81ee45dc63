package features

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestBenchWorkAfterReweighing(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	const rough, gold = "mass=32ct material=gem species=sapphire nature=natural stage=rough ", "mass=100g alloy=gold750/silver250 form=bulk"
	for _, c := range []struct {
		process, is, weighed string
		inputs               int
		out                  []string
	}{
		{"cut", rough, "31.9ct", 1, []string{"mass=10ct"}},
		{"cut", rough, "31.84ct", 1, []string{"mass=10ct"}},
		{"cut", rough, "32.16ct", 1, []string{"mass=10ct"}},
		{"split", rough + "count=4", "31.84ct", 1, []string{"mass=15.84ct count=2", "mass=16ct count=2"}},
		{"split", rough + "count=4", "31.84ct", 1, []string{"mass=15.7ct count=2", "mass=16ct count=2"}},
		{"merge", rough + "count=4", "31.84ct", 2, []string{"mass=63.5ct count=8"}},
		{"melt", gold, "99.5g", 1, []string{"mass=92g form=bulk"}},
		{"melt", gold, "100.5g", 2, []string{"mass=190g form=bulk"}},
		{"refine", gold, "99.6g", 1, []string{"mass=60g form=bulk"}},
	} {
		work := workshop.Transformation{Process: Must(words.Parse[custodyv1.Process](c.process)), Out: c.out}
		for range c.inputs {
			item := s.Do(s.Registry.PlanRegistration(ctx, Must(registry.ParseRegistration(typedgoods.Fields{"is": c.is, "acquired": "produced"}))))
			s.Do(s.Workshop.PlanReweigh(ctx, stock.Target{Item: item.Item}, workshop.Weighing{Mass: Must(typedgoods.Weighed(c.weighed))}))
			work.Items = append(work.Items, item.Item)
		}
		if _, err := s.Commit(ctx, "", Must(s.Workshop.PlanTransform(ctx, work))); err != nil {
			t.Errorf("%s of %s to %v: %v", c.process, c.weighed, c.out, err)
		}
	}
}

func TestNamesClaimOnlyWhatIsRecorded(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	for i, c := range []struct {
		name, is string
		printed  bool
	}{
		{"No oil emerald", "species=emerald treatments=oiled", false},
		{"No oil emerald", "species=emerald treatments=untreated", true},
		{"Oiled emerald", "species=emerald treatments=untreated", false},
		{"Oiled emerald", "species=emerald treatments=oiled", true},
		{"Ruby no heat", "species=ruby", false},
		{"never heated sapphire", "species=sapphire treatments=heated", false},
		{"never heated sapphire", "species=sapphire treatments=untreated", true},
		{"Sapphire that has seen no kind of heat", "species=sapphire treatments=heated", false},
		{"Sapphire NH", "species=sapphire treatments=heated", false},
		{"Sapphire NH", "species=sapphire", false},
		{"Saphir unerhitzt", "species=sapphire treatments=heated", false},
		{"Sapphire, heat only", "species=sapphire treatments=H+U", false},
		{"Heat only sapphire", "species=sapphire", false},
		{"Heated sapphire", "species=sapphire treatments=H+U", false},
		{"Heated sapphire", "species=sapphire treatments=heated", true},
		{"Heather sapphire", "species=sapphire treatments=heated", true},
		{"Minor oil emerald", "species=emerald treatments=oiled", false},
		{"Burma ruby no heat", "species=ruby treatments=untreated", false},
		{"Burma ruby", "species=ruby origin=MM/TH", false},
		{"Burma ruby no heat", "species=ruby treatments=untreated origin=MM", true},
	} {
		r := Must(registry.ParseRegistration(typedgoods.Fields{"is": "mass=1ct material=gem nature=natural stage=polished " + c.is, "acquired": "produced"}))
		r.Label.Stock, r.Label.Name = "G-"+strconv.Itoa(i), c.name
		s.Do(s.Registry.PlanRegistration(t.Context(), r))
		item := s.item(r.Label.Stock)
		WantEqual(t, c.name+" of "+c.is, item.PaperName() == c.name, c.printed)
		Must(0, s.Stock.Describe(item))
		WantEqual(t, c.name+" of described "+c.is, item.PaperName() == c.name, c.printed)
	}
}

func TestWeightLostInHeating(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	for _, c := range []struct{ weighed, heated, lost string }{
		{"", "97ct", "3 ct"}, {"99.6ct", "96.6ct", "3 ct"}, {"100.4ct", "97.4ct", "3 ct"}, {"", "103ct", ""},
		{"", "95ct", "5 ct"}, {"", "94.99ct", "5.01 ct"}, {"", "90ct", "10 ct"}, {"99.6ct", "80ct", "19.6 ct"}, {"100.4ct", "95.39ct", "5.01 ct"},
	} {
		fields := typedgoods.Fields{"is": "mass=100ct count=9 material=gem species=sapphire nature=natural stage=rough", "acquired": "produced"}
		item := s.Do(s.Registry.PlanRegistration(ctx, Must(registry.ParseRegistration(fields)))).Item
		if c.weighed != "" {
			s.Do(s.Workshop.PlanReweigh(ctx, stock.Target{Item: item}, workshop.Weighing{Mass: Must(typedgoods.Weighed(c.weighed))}))
		}
		mass := Must(typedgoods.Weighed(c.heated))
		plan, err := s.Workshop.PlanTransform(ctx, workshop.Transformation{
			Process: custodyv1.Process_PROCESS_TREAT, Items: []ledger.ItemID{item}, Treatments: "heated", Mass: mass,
		})
		if err == nil {
			if made := Must(s.Commit(ctx, "", plan))[0].Made(); made != nil {
				item = made[0]
			}
		}
		if WantEqual(t, c.heated+" is refused", err != nil, c.lost == ""); err != nil {
			t.Log(err)
			continue
		}
		matter := Must(s.Client.GetItem(ctx, item, client.Linearizable)).Item.Matter
		WantEqual(t, "weight", matter.Micrograms, mass.Micrograms)
		WantEqual(t, "treatments", strings.Join(matter.Treatments.GetCodes(), " "), "H")
		WantEqual(t, "stage", matter.Stage, custodyv1.Stage_STAGE_ROUGH)
		WantEqual(t, "count", matter.Count, 9)
		WantEqual(t, "loss "+plan.Lost[0], strings.HasPrefix(plan.Lost[0], c.lost), true)
	}
}

func TestPreviewOfAFixNamesTheOpinionsThatPapersLose(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	for i, change := range []string{"weight=4.01ct", "shape=cushion", "treatments=heated", "origin=Kenya", "material=ruby"} {
		stone := s.Do(s.PlanGoods("mass=4.1ct material=gem species=sapphire nature=natural stage=polished shape=oval origin=MG"))
		report := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT, "Example Lab", "MG")
		report.Number, report.SHA256[0] = strconv.Itoa(1000+i), byte(i)
		s.Do(s.Documents.PlanDocument(ctx, stone, report))
		reports := func() int { return len(Must(s.Fresh().Records.Summaries(stone.Item))[stone.Item].Parts[0].Reports) }
		WantEqual(t, "reports before "+change, reports(), 1)
		isAnnounced := slices.ContainsFunc(Must(s.Registry.PlanFix(ctx, stone, set(change))).Warnings, func(w business.Warning) bool {
			return w.Code == registry.DocumentsLapse && strings.Contains(w.Message, "findings")
		})
		Must(fix(s, stone, set(change)))
		WantEqual(t, change+" is announced", isAnnounced, reports() == 0)
	}
}
