package lostentries

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// planSendingAgain plans the lost offers of a shipment, or their withdrawals, as one group.
func (s *Service) planSendingAgain(ctx context.Context, g *lossGroup, all []book.Loss) (*planning.Plan, error) {
	newIDs, err := s.book.ReplacedIDs(all)
	if err != nil {
		return nil, err
	}
	leftOut := map[ledger.EventID]string{}
	var plans []*planning.Plan
	for _, l := range g.lines {
		p, err := s.planEventAgain(ctx, l, newIDs)
		if err == nil && len(g.lines) > 1 {
			err = s.checkLineAgain(ctx, p)
		}
		if code := fault.CodeOf(err); len(g.lines) > 1 && (code == LossWaits || code == stock.SoldAlready) {
			if first := openLossBefore(l, all); first != nil { // waiting keeps the shipment whole
				told := s.describeLoss(*first)
				return nil, fault.New(LossWaits, "", "%s", words.Join(" ", "This must be recorded first:", told.Text+".", told.Needs))
			}
			leftOut[l.Event] = err.Error()
			continue
		}
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	if err := s.shipping.RenewOffers(ctx, g.shipment, plans); err != nil {
		return nil, err
	}
	p, err := s.joinLines(g, plans, leftOut)
	if err == nil && book.LostEvent(g.lines[0]).GetOffer() != nil {
		p.Note("The other business must receive it again.")
	}
	return p, err
}

// openLossBefore returns an earlier open loss that made or moved the goods of l, or nil.
func openLossBefore(l book.Loss, all []book.Loss) *book.Loss {
	for _, earlier := range all {
		if earlier.Settled || earlier.Entry >= l.Entry {
			continue
		}
		for i := range uint32(max(1, wire.Outputs(wire.Body(book.LostEvent(earlier))))) {
			if earlier.Item == l.Item || ledger.NewItemID(earlier.Event, i) == l.Item {
				return &earlier
			}
		}
	}
	return nil
}

// checkLineAgain refuses a line whose goods have moved on, for which the ledger would refuse the whole shipment.
func (s *Service) checkLineAgain(ctx context.Context, p *planning.Plan) error {
	if err := s.core.Stock.CheckNoWaitingSale(p.Item); err != nil || !slices.Contains(planning.WarningCodes(p), ChangedSince) {
		return err
	}
	current, err := s.core.StartPlan(ctx, stock.Target{Item: p.Item})
	if err != nil {
		return err
	}
	goods := current.Goods
	var fits bool
	switch offer, _ := p.Body().(*custodyv1.Offer); {
	case offer == nil: // a withdrawal
		fits = len(goods.Raw().View.OpenOffers) > 0
	case shipping.CheckPart(goods, offer.Part) != nil:
		return fault.New(LossWaits, "", "Too little of these goods is left to record the entry again. Check what was sold or used since.")
	case offer.Mode == custodyv1.Mode_MODE_MEMO_TO_SALE:
		fits = goods.State == stock.Out && shipping.OtherSide(offer.Mode, goods.Raw().View) == wire.PartyID(offer.To)
	case goods.State == stock.Borrowed || goods.State == stock.InRepair:
		fits = !wire.MovesTitle(offer.Mode)
	default:
		fits = goods.State == stock.InStock && offer.Mode != custodyv1.Mode_MODE_RETURN
	}
	if !fits {
		return fault.New(LossWaits, "", "The goods have changed since the entry was lost (%s). Check them, and enter the trade anew if it still holds.", goods.Status())
	}
	return nil
}

// planAnswerAgain accepts and declines the lines of a shipment as the business did before.
func (s *Service) planAnswerAgain(ctx context.Context, g *lossGroup) (*planning.Plan, error) {
	b, leftOut, err := s.receiving.RenewAnswers(ctx, g.lines, g.answers)
	if err != nil {
		return nil, err
	}
	p, err := s.joinLines(g, b.Plans, leftOut)
	if err == nil {
		p.Adopt(&planning.Plan{Warnings: b.Warnings})
	}
	return p, err
}
