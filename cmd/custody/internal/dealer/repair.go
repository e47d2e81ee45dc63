package dealer

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Repair takes in a piece that the business sold, or hands it back. The piece stays the customer's.
type Repair struct{ HandBack bool }

// PlanRepair plans the start or end of a repair. A set stone stands for its piece.
func (s *Service) PlanRepair(ctx context.Context, t Target, r Repair) (*Plan, error) {
	if err := s.NeedRules(ctx, ledger.RulesVersion3, "a repair"); err != nil {
		return nil, err
	}
	if line, _ := s.Item(t.Item); line != nil && len(line.View.GetWithin()) > 0 {
		t.Item = wire.ItemID(line.View.Within)
	}
	p, err := s.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.SetBody(&custodyv1.Repair{Item: p.Ref(), HandBack: r.HandBack})
	if r.HandBack {
		p.Say("Hand", "Handed", "back to", s.CustomerOf(t.Item))
	} else {
		p.Say("Take in", "Took in", "for repair from", s.CustomerOf(t.Item))
	}
	switch l := p.Line; {
	case p.Fetched() == nil:
	case !s.SoldToCustomer(l.View), r.HandBack && !l.Repair:
		p.Refuse(ledger.NotInRepair, fault.New(fault.Invalid, "", "%s is not a customer's piece that you sold and have in for repair: %s.", l.Title(), l.Status))
	case r.HandBack:
		s.Expect(ctx, p, ledger.NotHolder, Out, Waiting)
		s.Expect(ctx, p, ledger.OfferOpen, Sent)
	case l.Repair:
		s.Expect(ctx, p, ledger.ItemNotOutside, States...)
	}
	if err := s.CheckGoods(ctx, p); err != nil {
		return nil, err
	}
	if len(p.Line.View.GetStolenNumbers()) > 0 && !r.HandBack {
		return s.FindDuplicates(ctx, p)
	}
	return p, nil
}
