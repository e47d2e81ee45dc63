package shipping

import (
	"cmp"
	"context"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// renewDeadline gives the receiver time to answer an offer that has lapsed, or is about to.
func renewDeadline(offer *custodyv1.Offer, now time.Time) {
	if int64(offer.ExpiresAtMs) > now.Add(24*time.Hour).UnixMilli() {
		return
	}
	offer.ExpiresAtMs = uint64(now.Add(answerWithin).UnixMilli())
	if offer.UntilMs != 0 {
		offer.ExpiresAtMs = min(offer.ExpiresAtMs, offer.UntilMs-1)
	}
}

// NumberOf returns the number in a shipment's manifest, or "".
func (s *Shipments) NumberOf(shipment string) (string, error) {
	m, err := s.manifestOf(shipment)
	if m == nil {
		return "", err
	}
	return m.Number, nil
}

// RenewOffers gives plans that replace the lost events of a shipment new deadlines, and their lines of its manifest.
func (s *Service) RenewOffers(ctx context.Context, shipment string, plans []*planning.Plan) error {
	m, err := s.shipments.manifestOf(shipment)
	if err != nil {
		return err
	}
	listed := m.byOffer()
	now := s.core.Now()
	var sealed []*planning.Plan
	for _, p := range plans {
		if offer, ok := p.Body().(*custodyv1.Offer); ok {
			renewDeadline(offer, now)
		}
		if line, ok := listed[p.Change().Replaces.Event]; ok {
			line.First = cmp.Or(line.First, line.Offer)
			line.Openings = nil
			if line.Sealed != nil && line.Item != p.Item {
				line.Sealed = nil
				sealed = append(sealed, p)
			}
			p.Attach(&listing{manifestLine: line, number: m.Number, book: s.book})
		}
	}
	return s.listDescriptions(ctx, sealed)
}

// RenewAnswers plans accepting and declining lines as the business did in the lost events.
// leftOut says, by lost event, why each other line cannot be answered.
func (s *Receiving) RenewAnswers(
	ctx context.Context, lost []book.Loss, answers LostAnswers,
) (_ *planning.Batch, leftOut map[ledger.EventID]string, err error) {
	if err := s.core.SyncLedger(ctx); err != nil {
		return nil, nil, err
	}
	leftOut = map[ledger.EventID]string{}
	due := map[ledger.EventID]*LostAnswer{} // by offer
	var shipments []string
	for _, l := range lost {
		a := answers[l.Event]
		leftOut[l.Event] = cmp.Or(a.Needs(), "Its offer has ended. Ask the sender to send it again.")
		if a.Needs() == "" {
			due[a.move.Offer] = a
			shipments = words.AppendOnce(shipments, a.offer.Shipment)
		}
	}
	whole := &ShipmentPlan{}
	var declines []*planning.Plan
	for _, id := range shipments {
		sh, err := s.shipments.Shipment(id)
		if err != nil {
			return nil, nil, err
		}
		var accepted []*ShipmentLine
		for _, line := range sh.In(LineOpen, LineDeclined) { // the copy keeps a decline that the ledger has lost
			a := due[line.Offer]
			if a == nil || a.decline == nil && line.State != LineOpen {
				continue
			}
			delete(leftOut, a.event)
			if a.decline == nil {
				accepted = append(accepted, line)
				continue
			}
			p, err := s.PlanDecline(ctx, stock.Target{Item: line.Item, Offer: line.Offer}, a.decline.Reason)
			if err != nil {
				return nil, nil, err
			}
			p.Change().Replaces = &planning.Replacement{Event: a.event}
			declines = append(declines, p)
		}
		if err := s.acceptLines(ctx, whole, sh, accepted, false); err != nil {
			return nil, nil, err
		}
	}
	return &planning.Batch{Plans: append(whole.plans, declines...), Warnings: whole.Warnings}, leftOut, nil
}
