package features

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestTypedSlips(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	plan := func(carat, report string) *planning.Plan {
		fields := typedgoods.Fields{"carat": carat, "lab": "IGI", "report": report, "nature": "natural", "acquired": "trade-in"}
		return Must(s.Registry.PlanRegistration(t.Context(), Must(registry.ParseRegistration(fields))))
	}
	if w := plan("1.07", "lg 612345679").Warnings; len(w) != 1 || w[0].Code != typedgoods.GrownReport || w[0].Routine {
		t.Errorf("natural with an LG report: %v", w)
	}
	if w := plan("107", "612345679").Warnings; len(w) != 1 || w[0].Field != "carat" || !w[0].Routine {
		t.Errorf("107 ct: %v", w)
	}

	item := s.Do(plan("1.15", "612345679"), nil)
	s.Do(s.Reports.PlanBorder(t.Context(), item, registry.Crossing{From: "BE", To: "US", HSCode: "7102.39.0050"}))
	weight := Must(typedgoods.Portion("1.25ct"))
	p := Must(s.Documents.PlanDocument(t.Context(), item, origin.Document{
		Kind: custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE, SHA256: make([]byte, 32),
		Claims: []string{"origin:documented"}, Quantity: weight, Drawn: weight,
	}))
	if !strings.Contains(fmt.Sprint(p.Obstacle), "weigh 1.15 ct, not 1.25 ct") {
		t.Errorf("a document for more than the stone: %v", p.Obstacle)
	}
}

func TestUnknownValuesAreFilledInOnce(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	ring := s.Do(s.PlanGoods("form=piece", "gold refiner=Example", "material=diamond nature=unknown stage=polished count=unknown"))
	if got := s.Matter(ring); got.Micrograms != 0 || got.Bill[0].Origin[0].Refiner != "Example" {
		t.Errorf("registered as %v", got)
	}
	s.Do(s.Registry.PlanDetails(ctx, ring, registry.Details{Lines: []string{"2 mass=1ct count=4 nature=natural", "1 gold 14k 3g"}}))
	if got := s.Matter(ring); got.Micrograms != 3_200_000 || got.Bill[1].Count != 4 {
		t.Errorf("filled in as %v", got)
	}
	_, err := s.Commit(ctx, "", Must(s.Registry.PlanDetails(ctx, ring, registry.Details{Lines: []string{"1 mass=2g"}})))
	if !wire.RefusedFor(err, ledger.AlreadyKnown) {
		t.Errorf("a second weight: %v", err)
	}
}
