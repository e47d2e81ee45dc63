package workshop

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Repair takes in a piece that the business sold, or hands it back. The piece stays the customer's.
type Repair struct{ HandBack bool }

// PlanRepair plans the start or end of a repair. A set stone stands for its piece.
func (s *Service) PlanRepair(ctx context.Context, t stock.Target, r Repair) (*planning.Plan, error) {
	line, err := s.core.Stock.ItemOrNil(t.Item)
	if err != nil {
		return nil, err
	}
	if line != nil && len(line.Raw().View.GetWithin()) > 0 {
		t.Item = wire.ItemID(line.Raw().View.Within)
	}
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.SetBody(&custodyv1.Repair{Item: p.Ref(), HandBack: r.HandBack})
	customer, err := s.core.CustomerOf(t.Item)
	if err != nil {
		return nil, err
	}
	if r.HandBack {
		p.Say("Hand", "Handed", "back to", customer)
	} else {
		p.Say("Take in", "Took in", "for repair from", customer)
	}
	switch l := p.Goods; {
	case p.Record() == nil:
	case !s.core.SoldToCustomer(l.Raw().View), r.HandBack && !l.Repair:
		p.Refuse(ledger.NotInRepair,
			fault.New(fault.Invalid, "", "%s is not a customer's piece that you sold and have in for repair: %s.", l.Title(), l.Status()))
	case r.HandBack:
		s.core.Planner.Expect(ctx, p, ledger.NotHolder, stock.Out, stock.Waiting)
		s.core.Planner.Expect(ctx, p, ledger.OfferOpen, stock.Sent)
	case l.Repair:
		s.core.Planner.Expect(ctx, p, ledger.ItemNotOutside, stock.States...)
	}
	if err := s.core.Planner.CheckGoods(ctx, p); err != nil {
		return nil, err
	}
	if len(p.Goods.Raw().View.GetStolenNumbers()) > 0 && !r.HandBack {
		return s.core.Planner.FindDuplicates(ctx, p)
	}
	return p, nil
}
