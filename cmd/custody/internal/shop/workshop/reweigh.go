package workshop

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Weighing is what the scales show now.
type Weighing struct {
	Mass  *custodyv1.Mass
	Count uint32 // zero: as before
}

// IsGainFor reports whether the weighing is above the recorded weight of a plan's goods.
func (w Weighing) IsGainFor(p *planning.Plan) bool {
	return w.Mass.GetMicrograms() > p.Goods.Raw().View.GetMatter().GetMicrograms()
}

// PlanReweigh plans a new weight for an item.
func (s *Service) PlanReweigh(ctx context.Context, t stock.Target, w Weighing) (*planning.Plan, error) {
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.Say("Record a new weight for", "Recorded a new weight for")
	p.SetBody(&custodyv1.Reweigh{Item: p.Ref(), Mass: w.Mass, Count: w.Count})
	m := p.Goods.Raw().View.GetMatter()
	if hint := UnitHint(w.Mass, m.GetMicrograms()); hint != "" {
		what := p.Goods.Title() + " is recorded with another weight. " + hint
		p.Obstacle = &business.Refusal{
			Refused: &client.Refused{Reason: ledger.DifferenceTooLarge, Message: what}, Fault: fault.New(fault.Invalid, "mass", "%s", what),
		}
	}
	return p, nil
}

// UnitHint suggests the unit in which a typed number fits the recorded weight, if it does not fit as typed.
func UnitHint(typed *custodyv1.Mass, recorded uint64) string {
	if recorded == 0 || typed.GetDeclared() == "" || rules.WithinTolerance(recorded, typed.Micrograms) {
		return ""
	}
	for _, unit := range []custodyv1.Unit{
		custodyv1.Unit_UNIT_GRAM, custodyv1.Unit_UNIT_PENNYWEIGHT, custodyv1.Unit_UNIT_CARAT, custodyv1.Unit_UNIT_TROY_OUNCE,
	} {
		if micrograms, err := vocabulary.Micrograms(typed.Declared, unit); err == nil && rules.WithinTolerance(recorded, micrograms) {
			return "Did you mean " + typed.Declared + " " + vocabulary.UnitWord(unit) + "?"
		}
	}
	return ""
}
