package dealer

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// answerWithin is how long a receiver has for an answer, unless a term ends sooner.
const answerWithin = 14 * 24 * time.Hour

// Sending is an offer to another member. To may be zero for a return and for a sale of memo
// goods, and ExpiresAt for the usual time.
type Sending struct {
	client.OfferTerms
	Price string // as ParsePrice gives it
}

// Send prepares a sale, memo, return or other offer.
func (s *Service) Send(ctx context.Context, t Target, o Sending) (*Action, error) {
	a, err := s.prepare(ctx, t)
	if err != nil {
		return nil, err
	}
	if o.To = cmp.Or(o.To, otherSide(o.Mode, a.Line.View)); o.To == (ledger.PartyID{}) {
		if s.expect(ctx, a, ledger.NotHolder, Gone); a.Obstacle != nil {
			return nil, a.Obstacle
		}
		return nil, errors.New("--to is missing: say who receives the goods, by name or id")
	}
	n := s.namer()
	if o.ExpiresAt.IsZero() {
		o.ExpiresAt = n.now.Add(answerWithin)
		if term := o.Until.Sub(n.now); term > 0 && term <= answerWithin {
			o.ExpiresAt = o.Until.Add(-min(term/10, time.Minute))
		}
	}
	a.say("Send", "Sent", "to", n.party(o.To), n.terms(o.Mode, o.Until, o.Part), words.After("for ", words.OneLine(o.Price)))
	a.done += " The answer is due by " + n.deadline(o.ExpiresAt) + "."
	a.Due = o.ExpiresAt
	a.private[custodyv1.PrivateField_PRIVATE_FIELD_PRICE] = o.Price
	a.sign = func(by Signer, private []ledger.Opening) (ledger.SignedEvent, error) {
		return by.Author.Offer(a.ref, o.OfferTerms, private...)
	}
	a.Obstacle = n.checkTerm(o, a.Line)
	s.expect(ctx, a, ledger.NotHolder, Gone)
	if o.Mode == custodyv1.Mode_MODE_RETURN { // giving goods back sells nothing twice
		s.expect(ctx, a, ledger.OwnGoods, InStock, Out)
		return a, nil
	}
	return s.findDuplicates(ctx, a)
}

// checkTerm tells apart what the ledger refuses under one reason.
func (n namer) checkTerm(o Sending, l *Line) error {
	refusal := func(what, next string) error {
		return &Refusal{&client.Refused{Reason: ledger.MemoTermInvalid, Message: what}, what, next}
	}
	switch ends := "The goods would be due back by " + n.deadline(o.Until); {
	case o.MayMemoOn && o.Mode != custodyv1.Mode_MODE_MEMO:
		return refusal("Only memo goods may be given on.", "Leave out --may-memo-on.")
	case o.Until.IsZero():
	case o.Until.Before(n.now):
		return refusal(ends+", which is in the past.", "Choose a later --until, such as 5d.")
	case o.Until.Sub(n.now) > ledger.MemoTermMax:
		return refusal(ends+", more than five years from now.", "Choose an earlier --until.")
	case o.Until.Before(o.ExpiresAt):
		return refusal(ends+", before the time for an answer is over.", "Leave out --expires.")
	case l.State == Borrowed && !l.Due.IsZero() && o.Until.After(l.Due):
		return refusal(ends+", but you have them "+l.Status+".", "Choose an earlier --until.")
	}
	return nil
}

// otherSide gives the receiver where a mode leaves no choice.
func otherSide(mode custodyv1.Mode, view *custodyv1.ItemView) ledger.PartyID {
	switch mode {
	case custodyv1.Mode_MODE_RETURN:
		return partyOf(view.GetTitle().GetManagingOwner().GetParty())
	case custodyv1.Mode_MODE_MEMO_TO_SALE:
		return partyOf(view.GetCustody().GetParty())
	}
	return ledger.PartyID{}
}
