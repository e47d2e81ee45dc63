package dealer

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes about repairs.
const (
	BecomesStock fault.Code = "becomes-stock"  // a warning; it has the value "item"
	ItemInRepair fault.Code = "item-in-repair" // it has the value "item"
	RepairOut    fault.Code = "repair-out"     // a member works on it
)

// Repair takes in a piece that the business sold, or hands it back. The piece stays the customer's.
type Repair struct{ HandBack bool }

// PlanRepair plans the start or end of a repair. A set stone stands for its piece.
func (s *Service) PlanRepair(ctx context.Context, t Target, r Repair) (*Plan, error) {
	if err := s.needRules(ctx, ledger.RulesVersion3, "a repair"); err != nil {
		return nil, err
	}
	if line, _ := s.Item(t.Item); line != nil && len(line.View.GetWithin()) > 0 {
		t.Item = wire.ItemID(line.View.Within)
	}
	p, err := s.newPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.body = &custodyv1.Repair{Item: p.ref, HandBack: r.HandBack}
	if r.HandBack {
		p.say("Hand", "Handed", "back to", s.customer(t.Item))
	} else {
		p.say("Take in", "Took in", "for repair from", s.customer(t.Item))
	}
	switch l := p.Line; {
	case p.item == nil:
	case !s.soldToCustomer(l.View), r.HandBack && !l.Repair:
		p.refuse(ledger.NotInRepair, fault.New(fault.Invalid, "", "%s is not a customer's piece that you sold and have in for repair: %s.", l.Title(), l.Status))
	case r.HandBack:
		s.expect(ctx, p, ledger.NotHolder, Out, Waiting)
		s.expect(ctx, p, ledger.OfferOpen, Sent)
	case l.Repair:
		s.expect(ctx, p, ledger.ItemNotOutside, States...)
	}
	if err := s.checkGoods(ctx, p); err != nil {
		return nil, err
	}
	if len(p.Line.View.GetStolenNumbers()) > 0 && !r.HandBack {
		return s.findDuplicates(ctx, p)
	}
	return p, nil
}

// soldToCustomer reports whether an item belongs to a non-member who bought it from the business.
func (s *Service) soldToCustomer(v *custodyv1.ItemView) bool {
	return s.isMe(v.GetTitle().GetManagingOwner().GetOutside().GetReleasedBy())
}

// repairs reports whether the business has taken in a customer's item, and not yet handed it back.
func (s *Service) repairs(v *custodyv1.ItemView) bool {
	return s.soldToCustomer(v) && len(v.GetCustody().GetParty()) > 0
}

// mentionRepair warns that taking a sold piece back makes it stock, if the ledger has the other way.
func (s *Service) mentionRepair(ctx context.Context, p *Plan) error {
	if p.Obstacle != nil || !s.soldToCustomer(p.Line.View) {
		return nil
	}
	available, err := s.onVersion3(ctx)
	if available {
		p.warn(Warning{
			Code: BecomesStock, Routine: true, Values: map[string]string{"item": p.Line.Label},
			Message: "This makes it your own stock again. A piece that only comes in for repair stays the customer's.",
		})
	}
	return err
}
