package registry

import (
	"cmp"
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of warnings about voiding goods that CheckVoid objects to.
const (
	VoidHides    fault.Code = "void-hides"
	VoidedBefore fault.Code = "voided-before" // their stock number is used again
)

// PlanVoid plans taking a registration back; without a reason it was a mistake. It warns of what that would hide.
func (s *Service) PlanVoid(ctx context.Context, t stock.Target, reason custodyv1.VoidReason) (*planning.Plan, error) {
	return s.planVoid(ctx, t, reason, false)
}

// PlanStrictVoid is like PlanVoid, but refuses as CheckVoid does. It allows a contested number, since voiding is
// the remedy for goods that were registered twice.
func (s *Service) PlanStrictVoid(ctx context.Context, t stock.Target, reason custodyv1.VoidReason) (*planning.Plan, error) {
	return s.planVoid(ctx, t, reason, true)
}

func (s *Service) planVoid(ctx context.Context, t stock.Target, reason custodyv1.VoidReason, strict bool) (*planning.Plan, error) {
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.Warn(planning.ForGood)
	p.Say("Take back the registration of", "Took back the registration of")
	p.SetBody(&custodyv1.ItemVoid{Item: p.Ref(), Reason: cmp.Or(reason, custodyv1.VoidReason_VOID_REASON_MISTAKE)})
	s.core.Planner.Expect(ctx, p, ledger.AlreadyOffered, stock.Gone, stock.Waiting, stock.Sent, stock.Out, stock.Borrowed)
	if p.Record() != nil && p.Goods.Raw().View.Output != nil && s.core.IsMe(p.Goods.Raw().View.RegisteredBy) {
		s.core.Planner.Expect(ctx, p, ledger.AlreadyOffered, stock.InStock)
	}
	if err := s.core.Planner.CheckGoods(ctx, p); err != nil || p.Obstacle != nil {
		return p, err
	}
	concerns := p.Goods.Concerns.Filter(func(c summary.Concern) bool {
		return c.Code != summary.NumberContested && (c.Code != summary.DocumentReused || c.Ground != "number")
	})
	hidden, err := s.hiddenByVoid(p.Goods, concerns)
	switch {
	case err != nil && (strict || fault.CodeOf(err) != planning.GoodsNotChecked):
		return nil, err
	case hidden != "" && strict:
		return nil, fault.New(planning.GoodsInDoubt, "", "%v. Correct the item instead, which keeps its history", errHides(hidden))
	case hidden != "":
		p.Warn(business.Warning{
			Code: VoidHides, Routine: true,
			Message: "A new record of these goods would hide this: " + hidden + ". Correcting the item keeps its history.",
		})
		p.Change().Notes = book.VoidedNumberNotes(p.Goods.Stock, hidden)
	}
	return p, nil
}

func (s *Service) warnIfVoided(p *planning.Plan, stock string) error {
	voided, err := s.book.VoidedNumbers()
	if text := voided.Warning(stock); text != "" {
		p.Warn(business.Warning{Code: VoidedBefore, Field: "stock", Message: text + "."})
	}
	return err
}
