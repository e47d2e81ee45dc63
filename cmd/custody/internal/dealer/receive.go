package dealer

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Receipt is what the shop says of goods that it receives.
type Receipt struct {
	Label
	Part *custodyv1.Portion // what arrived, if not all
}

// Receive prepares the acceptance of an offer.
func (s *Service) Receive(ctx context.Context, t Target, r Receipt) (*Action, error) {
	a, offer, err := s.answer(ctx, t, (*custodyv1.OpenOffer).GetTo)
	if err != nil {
		return nil, err
	}
	if err := s.CheckLabel(t.Item, r.Label); err != nil {
		return nil, err
	}
	from, part := cmp.Or(t.From, partyOf(offer.From)), cmp.Or(r.Part, offer.Part)
	if offer.Part != nil {
		a.Separates = "received"
	} else if part != nil {
		a.Separates = "missing"
	}
	n := s.namer()
	a.Line.Label = cmp.Or(r.Stock, a.Line.Label)
	a.say("Receive", "Received", "from", n.party(from), n.terms(offer.Mode, time.UnixMilli(int64(offer.UntilMs)), part))
	a.sign = func(by Signer, _ []ledger.Opening) (ledger.SignedEvent, error) {
		return by.Author.AcceptPart(a.ref, ledger.EventID(offer.EventId), from, part)
	}
	if !r.Empty() {
		a.keep = func(tx *book.Tx, event ledger.EventID) {
			if offer.Part != nil {
				r.write(tx, ledger.NewItemID(event, 0))
			} else {
				r.write(tx, t.Item)
			}
		}
	}
	return s.findDuplicates(ctx, a)
}

// Decline prepares the refusal of an offer; without a reason the goods are not wanted.
func (s *Service) Decline(ctx context.Context, t Target, reason custodyv1.DeclineReason) (*Action, error) {
	a, offer, err := s.answer(ctx, t, (*custodyv1.OpenOffer).GetTo)
	if err != nil {
		return nil, err
	}
	reason = cmp.Or(reason, custodyv1.DeclineReason_DECLINE_REASON_NOT_WANTED)
	a.say("Decline", "Declined", "from", s.PartyName(partyOf(offer.From))+":", vocabulary.Word(reason))
	a.sign = func(by Signer, _ []ledger.Opening) (ledger.SignedEvent, error) {
		return by.Author.Decline(a.ref, ledger.EventID(offer.EventId), reason)
	}
	return a, nil
}

// Withdraw prepares taking the shop's own offer back.
func (s *Service) Withdraw(ctx context.Context, t Target) (*Action, error) {
	a, offer, err := s.answer(ctx, t, (*custodyv1.OpenOffer).GetFrom)
	if err != nil {
		return nil, err
	}
	a.say("Withdraw the offer of", "Withdrew the offer of", "to", s.PartyName(partyOf(offer.To)))
	a.sign = func(by Signer, _ []ledger.Opening) (ledger.SignedEvent, error) {
		return by.Author.Withdraw(a.ref, ledger.EventID(offer.EventId))
	}
	return a, nil
}

// answer finds the offer that is meant: the named one, else one with the shop on the right side,
// else any, for which the ledger then says why not.
func (s *Service) answer(ctx context.Context, t Target, side func(*custodyv1.OpenOffer) []byte) (a *Action, offer *custodyv1.OpenOffer, err error) {
	if a, err = s.prepare(ctx, t); err != nil {
		return nil, nil, err
	}
	named := t.Offer != ledger.EventID{}
	for _, open := range a.Line.View.GetOpenOffers() {
		if named && bytes.Equal(open.EventId, t.Offer[:]) || !named && (offer == nil || s.isMe(side(open))) {
			offer = open
		}
	}
	if offer == nil && named && t.Prev != (ledger.EventID{}) {
		offer = &custodyv1.OpenOffer{EventId: t.Offer[:]}
	}
	if offer == nil {
		return nil, nil, s.Explain(ctx, t.Item, &client.Refused{Reason: ledger.UnknownOffer, Message: fmt.Sprintf("item %s has no such open offer", t.Item)})
	}
	return a, offer, nil
}
