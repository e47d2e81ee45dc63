package shipping

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// CanWithdraw reports whether the business sent the shipment, and some lines have no answer yet.
func (sh *Shipment) CanWithdraw() bool { return !sh.Incoming && len(sh.In(LineOpen)) > 0 }

// WithdrawalReason says why a shipment has no line to withdraw. It is the value "reason" of that error.
type WithdrawalReason string

// The reasons. If the lines differ, the first reason that fits one of them counts.
const (
	NotSender        WithdrawalReason = "NOT_SENDER"       // the business received the shipment
	AlreadyAccepted  WithdrawalReason = "ALREADY_ACCEPTED" // the receiver took goods, whatever became of them later
	AlreadyDeclined  WithdrawalReason = "ALREADY_DECLINED"
	AlreadyWithdrawn WithdrawalReason = "ALREADY_WITHDRAWN"
	AlreadyEnded     WithdrawalReason = "ALREADY_ENDED" // the offer lapsed, or ended in a way that the business cannot see
)

func (sh *Shipment) whyNotWithdrawn() WithdrawalReason {
	switch {
	case sh.Incoming:
		return NotSender
	case slices.ContainsFunc(sh.Lines, func(l *ShipmentLine) bool { return !l.void() }):
		return AlreadyAccepted
	case len(sh.In(LineDeclined)) > 0:
		return AlreadyDeclined
	case len(sh.In(LineWithdrawn)) > 0:
		return AlreadyWithdrawn
	}
	return AlreadyEnded
}

// PlanShipmentWithdrawal plans taking back all lines of a sent shipment that have no answer yet. It syncs first.
func (s *Service) PlanShipmentWithdrawal(ctx context.Context, id string) (*ShipmentPlan, error) {
	sh, err := s.shipments.syncedShipment(ctx, id)
	if err != nil {
		return nil, err
	}
	if sh.NonMember != nil {
		return nil, fault.New(NothingToWithdraw, "", "%s needed no answer, so it is recorded already; undo it instead of withdrawing it", sh.Title()).With("shipment", sh.ID[:8])
	}
	if !sh.CanWithdraw() {
		return nil, fault.New(fault.Invalid, "", "%s has no line that you can withdraw: %s", sh.Title(), sh.Status()).
			With("reason", string(sh.whyNotWithdrawn()))
	}
	open := sh.In(LineOpen)
	plans, err := s.core.Planner.PlansFromCopy(ctx, itemsOf(open))
	for i, line := range plans {
		line.Say("Withdraw the offer of", "Withdrew the offer of", "to", sh.PartnerName)
		line.SetBody(&custodyv1.Withdraw{Item: line.Ref(), Offer: open[i].Offer[:]})
	}
	p := &ShipmentPlan{shipments: s.shipments, Shipment: sh, plans: plans}
	p.say("Withdraw", "Withdrew", sh.Title()+": "+s.shipments.linesText(open))
	return p, err
}
