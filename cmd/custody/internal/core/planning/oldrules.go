package planning

import (
	"bytes"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// CheckRules refuses plans on a ledger with older rules, unless they are an association's acts or cannot wait for a vote.
func (s *Planner) CheckRules(ctx context.Context, plans []*Plan) error {
	_, isAssociation := s.Client.Members().Association(s.Book.Party.String())
	mustWait := func(p *Plan) bool { return !p.worksOnOlderRules() }
	if isAssociation || !slices.ContainsFunc(eventPlans(plans), mustWait) {
		return nil
	}
	return s.CheckTradeRules(ctx)
}

// worksOnOlderRules reports whether the plan's event gives goods back, ends an offer, reports trouble or manages keys.
// A member cannot vote, so it must be able to do those things meanwhile.
func (p *Plan) worksOnOlderRules() bool {
	switch body := p.body.(type) {
	case *custodyv1.Offer:
		return body.Mode == custodyv1.Mode_MODE_RETURN
	case *custodyv1.Accept:
		return slices.ContainsFunc(p.Goods.Raw().View.GetOpenOffers(), func(o *custodyv1.OpenOffer) bool {
			return bytes.Equal(o.EventId, body.Offer) && o.Mode == custodyv1.Mode_MODE_RETURN
		})
	case *custodyv1.Release:
		return p.change.Outgoing != nil && p.change.Outgoing.Purpose == book.ForReturn
	case *custodyv1.Repair:
		return body.HandBack
	case *custodyv1.Reenter, *custodyv1.Reclaim, *custodyv1.Decline, *custodyv1.Withdraw, *custodyv1.AttestWithdraw,
		*custodyv1.Incident, *custodyv1.Dispute,
		*custodyv1.KeyAdd, *custodyv1.KeyRevoke, *custodyv1.PartyRecover, *custodyv1.PartyObject, *custodyv1.PartySponsor:
		return true
	}
	return false
}
