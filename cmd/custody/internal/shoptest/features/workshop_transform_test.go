package features

import (
	"cmp"
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestKilledAssemblyKeepsItsLabel(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	for _, step := range []string{"stored", "sent", "settled"} {
		s := m.Open(m.Dealer())
		p := Must(s.Workshop.PlanTransform(ctx, workshop.Transformation{
			Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{s.Stone("A-1").Item},
			Add: []string{"gold 18k 4.2g"}, Label: business.Label{Stock: "R-1"},
		}))
		s.KillAfter(t, step, func() { Must(s.Commit(ctx, "job", p)) })
		s = m.Restart(s)
		made := Must(s.Commit(ctx, "job", p))[0].Made()
		if ring := Must(s.Fresh().Stock.ResolveItem(ctx, "R-1")); len(made) != 1 || made[0] != ring {
			t.Errorf("killed after %s: made %v, want %v", step, made, ring)
		}
	}
}

func TestRefusedTransformationLeavesNoLabel(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	stone := s.Stone("A-1")
	s.Do(s.Reports.PlanIncident(ctx, stone, Must(registry.ParseIncident("lost"))))
	p := Must(s.Workshop.PlanTransform(ctx, workshop.Transformation{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{stone.Item},
		Add: []string{"gold 18k 4.2g"}, Label: business.Label{Stock: "R-1"},
	}))
	if _, err := s.Commit(ctx, "", p); fault.CodeOf(err) != business.ItemMissing {
		t.Errorf("got %v", err)
	}
	if rows := Must(s.Book.Rows(book.WithStock("R-1"))); len(rows) > 0 {
		t.Errorf("the book has %v", rows)
	}
}

func TestPlansStopWhatNeedsADecision(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	stone := s.Stone("A-1")
	invoice := origin.Document{SHA256: make([]byte, 32), Claims: []string{"origin:stated"}, Issuer: "North Gems", Publish: true}
	invoice.Kind = Must(words.Parse[custodyv1.DocumentKind]("invoice"))
	for code, p := range map[fault.Code]*planning.Plan{
		origin.SupplierPublished: Must(s.Documents.PlanDocument(ctx, stone, invoice)),
		planning.OthersMustSign: Must(s.Reports.PlanStakes(ctx, stone, []registry.Stake{
			{Owner: s.Book.Party, Parts: 1}, {Owner: m.Dealer().Party(), Parts: 1},
		})),
	} {
		if _, err := s.Outbox.Execute(ctx, outbox.Operation{Plan: planning.Planned(p)}); fault.CodeOf(err) != code {
			t.Errorf("got %v, want %s", err, code)
		}
	}
}

func TestObstaclesNameTheirField(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	plan := func(line string, bill ...string) *planning.Plan {
		return Must(s.Registry.PlanRegistration(ctx,
			Must(registry.ParseRegistration(typedgoods.Fields{"is": line, "acquired": "trade-in"}, bill...))))
	}
	if err := cmp.Or(plan("gold 18k 4.2g").Obstacle, plan("form=piece", "gold 18k 4.2g", "silver 925 1g").Obstacle); err != nil {
		t.Error(err)
	}
	for field, p := range map[string]*planning.Plan{
		"is": plan("mass=1ct material=diamond nature=natural shape=blob"),
		"to": Must(s.Reports.PlanBorder(ctx, s.Stone("A-1"), registry.Crossing{From: "Belgium", To: "Atlantis"})),
	} {
		if e, ok := errors.AsType[*fault.Error](p.Obstacle); !ok || e.Field != field {
			t.Errorf("%s: got %v", field, p.Obstacle)
		}
	}
}

func TestOutdatedAssemblyIsNotSigned(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Trader("Example Maker")
	parcel := s.Do(Lot(s, "MEL", 100)).Item
	center := s.Stone("A-1")
	withCenter := RingOf(s.Do(Lot(s, "MEL-2", 100)).Item, "R-3")
	withCenter.Items = append(withCenter.Items, center.Item)
	plans := []*planning.Plan{Must(s.Workshop.PlanTransform(ctx, RingOf(parcel, "R-2"))), Must(s.Workshop.PlanTransform(ctx, withCenter))}
	s.Do(s.Workshop.PlanTransform(ctx, RingOf(parcel, "R-1")))
	s.Do(s.Retail.PlanSale(ctx, center, retail.Sale{}))
	plans = append(plans, Must(s.Workshop.PlanTransform(ctx, RingOf(parcel, "R-4")))) // looked up too early

	s.AfterStep = func(step string) { t.Errorf("an outdated plan was %s", step) }
	for _, p := range plans {
		if _, err := s.Commit(ctx, "", p); !errors.Is(err, client.ErrRefused) {
			t.Errorf("%s: %v", p.Title, err)
		}
	}
}

func TestRepairIsNeitherStockNorSale(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	stone := s.Do(s.Registry.PlanRegistration(ctx, registry.Registration{
		Goods: apitest.Stone(), Label: business.Label{Stock: "D-1", Price: money.Stored("4900 EUR")},
	}))
	s.Do(s.Retail.PlanSale(ctx, stone, retail.Sale{Customer: "A Customer"}))
	WantWarnings(t, Must(s.Returns.PlanTakeBack(ctx, stone, retail.TakingIn{})), retail.SaleStays, business.BecomesStock)
	s.Do(s.Workshop.PlanRepair(ctx, stone, workshop.Repair{}))
	if stock := Must(s.Fresh().Stock.List(stock.Query{})); stock.Totals.Count != 0 {
		t.Errorf("the stock has %+v", stock.Totals)
	}
	found := Must(s.Stock.List(stock.Query{Text: "D-1", Past: true}))
	if found.Items[0].State != stock.InRepair || found.Totals.Micrograms != 0 || len(found.Totals.Prices) > 0 {
		t.Errorf("found %s with the totals %+v", found.Items[0].State, found.Totals)
	}
	if obstacle := Must(s.Retail.PlanSale(ctx, stone, retail.Sale{})).Obstacle; fault.CodeOf(obstacle) != business.ItemInRepair {
		t.Errorf("a second sale: %v", obstacle)
	}
	s.Do(s.Workshop.PlanRepair(ctx, stone, workshop.Repair{HandBack: true}))
	trades := Must(s.Fresh().Lineage.TradesOf(stone.Item, book.AllTrades))
	if state := Must(s.Stock.Item(stone.Item)).State; state != stock.Gone || len(trades) != 1 || !trades[0].TakenBack.IsZero() {
		t.Errorf("afterwards it is %s, with the trades %+v", state, trades)
	}
}
