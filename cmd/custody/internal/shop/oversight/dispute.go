package oversight

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Dispute freezes an item's title until a ruling.
type Dispute struct {
	Ground         custodyv1.DisputeGround
	Event          []byte // id of the disputed event; may be nil
	EvidenceSHA256 []byte // may be nil
}

// PlanDispute plans a dispute.
func (s *Service) PlanDispute(ctx context.Context, t stock.Target, d Dispute) (*planning.Plan, error) {
	p, err := s.core.StartPlanAbout(ctx, t)
	if err != nil {
		return nil, err
	}
	p.Say("Dispute", "Disputed")
	p.SetBody(&custodyv1.Dispute{Item: t.Item[:], Ground: d.Ground, Event: d.Event, EvidenceSha256: d.EvidenceSHA256})
	return p, nil
}

// Ruling ends a dispute, or decides whether a number belongs to an item.
type Ruling struct {
	Dispute []byte // its event id; nil with Number
	Number  *custodyv1.OutsideId
	Outcome custodyv1.RulingOutcome
	Second  ledger.PartyID // the association that countersigns; may be zero
}

// PlanRuling plans a ruling.
func (s *Service) PlanRuling(ctx context.Context, t stock.Target, r Ruling) (*planning.Plan, error) {
	p, err := s.core.StartPlanAbout(ctx, t)
	if err != nil {
		return nil, err
	}
	p.Say("Rule on", "Ruled on", "as", words.Of(r.Outcome))
	p.SetBody(&custodyv1.Ruling{
		Item: t.Item[:], Dispute: r.Dispute, OutsideId: r.Number, Outcome: r.Outcome, Second: p.CosignWith(r.Second),
	})
	return p, nil
}

// Hold is an authority's order to stop an item.
type Hold struct {
	Authority   custodyv1.HoldAuthority
	OrderSHA256 []byte
	Second      ledger.PartyID // the association that countersigns
}

// PlanHold plans a hold.
func (s *Service) PlanHold(ctx context.Context, t stock.Target, h Hold) (*planning.Plan, error) {
	p, err := s.core.StartPlanAbout(ctx, t)
	if err != nil {
		return nil, err
	}
	p.Say("Place a hold on", "Placed a hold on")
	p.SetBody(&custodyv1.Hold{Item: t.Item[:], Authority: h.Authority, OrderSha256: h.OrderSHA256, Second: p.CosignWith(h.Second)})
	return p, nil
}

// HoldRelease ends a hold.
type HoldRelease struct {
	Hold   ledger.EventID
	Second ledger.PartyID // the association that countersigns
}

// PlanHoldRelease plans the end of a hold.
func (s *Service) PlanHoldRelease(ctx context.Context, t stock.Target, r HoldRelease) (*planning.Plan, error) {
	p, err := s.core.StartPlanAbout(ctx, t)
	if err != nil {
		return nil, err
	}
	p.Say("Release a hold on", "Released a hold on")
	p.SetBody(&custodyv1.HoldRelease{Item: t.Item[:], Hold: r.Hold[:], Second: p.CosignWith(r.Second)})
	return p, nil
}
