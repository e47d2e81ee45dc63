package dealer

import (
	"cmp"
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestKilledAssemblyKeepsItsLabel(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	for _, step := range []string{"stored", "sent", "settled"} {
		s := m.open(m.Dealer())
		p := must(s.PlanTransform(ctx, Transformation{
			Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{s.stone("A-1").Item},
			Add: []string{"gold 18k 4.2g"}, Label: Label{Stock: "R-1"},
		}))
		s.killAfter(t, step, func() { must(s.commit(ctx, "job", p)) })
		s = m.restart(s)
		made := must(s.commit(ctx, "job", p))[0].Made()
		if ring := must(s.fresh().ResolveItem(ctx, "R-1")); len(made) != 1 || made[0] != ring {
			t.Errorf("killed after %s: made %v, want %v", step, made, ring)
		}
	}
}

func TestRefusedTransformationLeavesNoLabel(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	stone := s.stone("A-1")
	s.do(s.PlanIncident(ctx, stone, must(ParseIncident("lost"))))
	p := must(s.PlanTransform(ctx, Transformation{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{stone.Item},
		Add: []string{"gold 18k 4.2g"}, Label: Label{Stock: "R-1"},
	}))
	if _, err := s.commit(ctx, "", p); fault.CodeOf(err) != ItemMissing {
		t.Errorf("got %v", err)
	}
	if rows := must(s.Book.Rows(book.WithStock("R-1"))); len(rows) > 0 {
		t.Errorf("the book has %v", rows)
	}
}

func TestPlansStopWhatNeedsADecision(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	stone := s.stone("A-1")
	invoice := Document{SHA256: make([]byte, 32), Claims: []string{"origin:stated"}, Issuer: "North Gems"}
	invoice.Kind = must(words.Parse[custodyv1.DocumentKind]("invoice"))
	for code, p := range map[fault.Code]*Plan{
		SupplierPublished: must(s.PlanDocument(ctx, stone, invoice)),
		OthersMustSign:    must(s.PlanStakes(ctx, stone, []Stake{{s.Book.Party, 1}, {m.Dealer().Party(), 1}})),
	} {
		if _, err := s.Execute(ctx, Operation{Plan: Planned(p)}); fault.CodeOf(err) != code {
			t.Errorf("got %v, want %s", err, code)
		}
	}
}

func TestObstaclesNameTheirField(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	plan := func(line string, bill ...string) *Plan {
		return must(s.PlanRegistration(ctx, must(ParseRegistration(stocklist.Fields{"is": line, "acquired": "trade-in"}, bill...))))
	}
	if err := cmp.Or(plan("gold 18k 4.2g").Obstacle, plan("form=piece", "gold 18k 4.2g", "silver 925 1g").Obstacle); err != nil {
		t.Error(err)
	}
	for field, p := range map[string]*Plan{
		"is": plan("mass=1ct material=diamond nature=natural shape=blob"),
		"to": must(s.PlanBorder(ctx, s.stone("A-1"), Crossing{From: "Belgium", To: "Atlantis"})),
	} {
		if e, ok := errors.AsType[*fault.Error](p.Obstacle); !ok || e.Field != field {
			t.Errorf("%s: got %v", field, p.Obstacle)
		}
	}
}
