package shipping

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Receipt is what the shop says of goods that it receives.
type Receipt struct {
	business.Label
	restocks   ledger.ItemID      // the product that the goods are a further delivery of
	Part       *custodyv1.Portion // what arrived, if not all
	Cost       money.Price        // of a purchase; for the book
	Invoice    string             // of a purchase; for the book
	Disclosure []byte             // the sender's file that opens a sealed description; nil if there is none
	// Screen changes the screening. Screened skips it, for a caller that has used ScreenIncoming.
	Screen   screening.ScreenOptions
	Screened bool
	// Earlier has the other receipts of the same request, whose stock numbers are not in the book yet.
	Earlier []*planning.Plan
}

// PlanReceipt plans the acceptance of an offer. It first fetches the mail, which has the warnings of the sender's book.
func (s *Receiving) PlanReceipt(ctx context.Context, t stock.Target, r Receipt) (*planning.Plan, error) {
	if r.Disclosure != nil {
		if err := s.keepDescription(t.Item, r.Disclosure); err != nil {
			return nil, err
		}
	}
	if err := s.mail.fetchWaitingMail(ctx); err != nil {
		return nil, err
	}
	p, offer, err := s.shipments.answer(ctx, t, (*custodyv1.OpenOffer).GetTo)
	if err != nil {
		return nil, err
	}
	if err := s.checkNumber(p, &r); err != nil {
		return nil, err
	}
	if r.Part, err = s.shipments.completePortion(ctx, p, "received", r.Part); err != nil {
		return nil, err
	}
	if err := s.core.Planner.CheckTrade(ctx, p); err != nil {
		return nil, err
	}
	lost, lostErr := s.LostAnswers()
	listed, err := s.shipments.listedLine(t.Item, offer)
	if err := cmp.Or(lostErr, err); err != nil {
		return nil, err
	}
	p.Goods.Label = cmp.Or(r.Stock, p.Goods.Label)
	earlier := lost.renewedBy(offer.EventId)
	getsNumber := r.Stock == "" && needsNumber(p.Goods, offer.Mode, offer.Part != nil)
	if getsNumber && earlier != nil {
		r.Stock = earlier.stock
	}
	if getsNumber && r.Stock == "" {
		if err := s.numberReceipt(&r, p.Goods, offer, listed); err != nil {
			return nil, err
		}
	}
	if err := s.accept(s.core.Namer(), p, offer, cmp.Or(t.From, wire.PartyID(offer.From)), r); err != nil {
		return nil, err
	}
	if getsNumber {
		p.Text += " In your book: " + r.Stock + "."
	}
	earlier.replaceWith(p)
	listed.warnOfFigures(p)
	if listed.Offer == (ledger.EventID{}) && isPriced(offer.Mode) {
		p.Warn(missingMessage("These goods"))
	}
	for _, text := range p.Goods.OriginNotes().Texts() {
		p.Warn(business.Warning{Code: RecordRestated, Routine: true, Message: p.Goods.Title() + ": " + text})
	}
	if !r.Screened && p.Obstacle == nil {
		s.screening.ScreenReceipt(ctx, p, r.Screen)
	}
	return s.core.Planner.FindDuplicates(ctx, p)
}

// accept makes p the acceptance of an offer.
func (s *Receiving) accept(n business.Namer, p *planning.Plan, offer *custodyv1.OpenOffer, from ledger.PartyID, r Receipt) error {
	part := cmp.Or(r.Part, offer.Part)
	if offer.Part != nil {
		p.Separates = "received"
	} else if part != nil {
		p.Separates = "missing"
	}
	purpose, err := n.PurposeOf(wire.EventID(offer.EventId), offer.Mode)
	if err != nil {
		return err
	}
	p.Say("Receive", "Received", "from", n.PartyName(from), n.Terms(purpose, time.UnixMilli(int64(offer.UntilMs)), part, p.Goods.Raw().View.GetMatter()))
	if route := p.Goods.ShortRoute(); route != "" {
		p.Question = "Route: " + route + ". " + p.Question
	}
	if treated := p.Goods.Treatments(); treated != "" {
		p.Question = "Treatments: " + treated + ". " + p.Question
		p.Text += " Treatments: " + treated + "."
	}
	p.SetBody(&custodyv1.Accept{Item: p.Ref(), Offer: offer.EventId, From: from[:], Received: part})
	*p.Change() = planning.Change{OfOutput: offer.Part != nil, Label: r.Label, OfferedPart: offer.Part, Restocks: r.restocks}
	if offer.Part != nil {
		if err := s.passGrades(p); err != nil {
			return err
		}
	}
	if wire.MovesTitle(offer.Mode) {
		weight := cmp.Or(part.GetMicrograms(), book.PricedWeight(r.Cost, p.Goods.Raw()))
		cost := r.Cost.For(cmp.Or(part.GetCount(), p.Goods.Raw().View.GetMatter().GetCount()), weight)
		p.WarnIfRate("cost", cost)
		p.Change().Trade = &book.Trade{Purchase: true, Event: ledger.EventID(offer.EventId), Partner: from, Price: cost, Invoice: r.Invoice}
	} else if !r.Cost.IsZero() || r.Invoice != "" {
		return fault.New(fault.Invalid, "cost", "cost and invoice are kept for purchases only; leave them out")
	}
	return nil
}

// PlanDecline plans the refusal of an offer; without a reason the goods are not wanted.
func (s *Receiving) PlanDecline(ctx context.Context, t stock.Target, reason custodyv1.DeclineReason) (*planning.Plan, error) {
	p, offer, err := s.shipments.answer(ctx, t, (*custodyv1.OpenOffer).GetTo)
	if err != nil {
		return nil, err
	}
	reason = cmp.Or(reason, custodyv1.DeclineReason_DECLINE_REASON_NOT_WANTED)
	p.Say("Decline", "Declined", "from", s.core.PartyName(wire.PartyID(offer.From))+":", vocabulary.Word(reason))
	p.SetBody(&custodyv1.Decline{Item: p.Ref(), Offer: offer.EventId, Reason: reason})
	return p, nil
}

// PlanWithdrawal plans taking the shop's own offer back.
func (s *Service) PlanWithdrawal(ctx context.Context, t stock.Target) (*planning.Plan, error) {
	if namesOnlyTheItem := t.Offer == (ledger.EventID{}) && t.Prev == (ledger.EventID{}); namesOnlyTheItem {
		offered, err := s.offeredPartOf(t.Item)
		if err != nil {
			return nil, err
		}
		t.Item = offered
	}
	p, offer, err := s.shipments.answer(ctx, t, (*custodyv1.OpenOffer).GetFrom)
	if err != nil {
		return nil, err
	}
	p.Say("Withdraw the offer of", "Withdrew the offer of", "to", s.core.PartyName(wire.PartyID(offer.To)))
	p.SetBody(&custodyv1.Withdraw{Item: p.Ref(), Offer: offer.EventId})
	return p, nil
}

// answer finds the offer that is meant: the named one, else one with the shop on the right side,
// else any, for which the ledger then says why not.
func (s *Shipments) answer(
	ctx context.Context, t stock.Target, side func(*custodyv1.OpenOffer) []byte,
) (p *planning.Plan, offer *custodyv1.OpenOffer, err error) {
	if p, err = s.core.StartPlan(ctx, t); err != nil {
		return nil, nil, err
	}
	named := t.Offer != ledger.EventID{}
	for _, open := range p.Goods.Raw().View.GetOpenOffers() {
		if named && bytes.Equal(open.EventId, t.Offer[:]) || !named && (offer == nil || s.core.IsMe(side(open))) {
			offer = open
		}
	}
	if offer == nil && named && t.Prev != (ledger.EventID{}) {
		offer = &custodyv1.OpenOffer{EventId: t.Offer[:]}
	}
	if offer == nil {
		return nil, nil, s.core.Stock.Explain(ctx, t.Item, &client.Refused{
			Reason: ledger.UnknownOffer, Message: fmt.Sprintf("item %s has no such open offer", t.Item),
		})
	}
	return p, offer, nil
}

// passGrades gives a received part the grades of its parcel. Discreet ones stay discreet.
func (s *Receiving) passGrades(p *planning.Plan) error {
	discreet, err := s.core.Records.IsDiscreet(p.Item)
	if grades := typedgoods.FormatGoods(p.Goods.Raw().Goods.GetDescription(), nil); discreet {
		p.Change().Sealed = grades
	} else {
		p.Change().Grades = grades
	}
	return err
}
