package dealer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Refusal is a refusal by the ledger, told as what happened to the item.
type Refusal struct {
	*client.Refused
	What string // AL-101 (round diamond 1.01 ct): you sold it to North Gems today at 04:17.
	Next string
}

func (r *Refusal) Error() string { return r.What + " " + r.Next }
func (r *Refusal) Unwrap() error { return r.Refused }

// ofState are the reasons that an item's last movement explains.
var ofState = []ledger.Reason{
	ledger.NotHolder, ledger.NotOwner, ledger.OwnGoods, ledger.StalePrev, ledger.OnMemo, ledger.MayNotLend, ledger.AlreadyOffered,
	ledger.OfferOpen, ledger.UnknownOffer, ledger.NotOffered, ledger.NotOfferer, ledger.OfferDeclined, ledger.OfferExpired,
	ledger.ItemVoided, ledger.ItemConsumed, ledger.ItemOutside, ledger.ItemNotOutside, ledger.SetInPiece,
	ledger.ItemLost, ledger.ItemStolen,
}

// Explain turns a refusal of an event on an item into a *Refusal. Any other error, and one that
// the item's history does not explain, is returned as it is.
func (s *Service) Explain(ctx context.Context, item ledger.ItemID, err error) error {
	refused, ok := errors.AsType[*client.Refused](err)
	if _, done := errors.AsType[*Refusal](err); !ok || done || refused.EarlierSendUnknown {
		return err
	}
	if refused.Reason == contract.ReasonNotFound {
		if l, _ := s.Item(item); l != nil {
			return &Refusal{refused, l.Title() + " is no longer offered to you: it was withdrawn or declined, or the time for an answer is over.", "Ask the sender to send it again."}
		}
	}
	if !slices.Contains(ofState, refused.Reason) {
		return err
	}
	f, fetchErr := s.fetch(ctx, item, nil, 0)
	if fetchErr != nil || s.story(f) == "" {
		return err
	}
	l, _ := s.lineOf(f)
	if f.View.Lost || f.View.Stolen {
		next := "If it has been found: custody incident " + words.Quote(l.Label) + " recovered"
		if l.State == Waiting || l.State == Borrowed && f.View.Stolen {
			next = "Call its owner, who can report it found."
		}
		return &Refusal{refused, l.Title() + ": " + words.Join("; ", format.Warnings(f.View)...) + ".", next}
	}
	return &Refusal{refused, l.Title() + ": " + s.story(f) + ".", s.nextStep(l)}
}

func (s *Service) nextStep(l *Line) string {
	typed := words.Quote(l.Label)
	switch {
	case l.State == Waiting:
		return fmt.Sprintf("Look at the terms with 'custody', then answer: custody receive %s, or custody decline %[1]s", typed)
	case l.State == Sent:
		return "Wait for the answer, or withdraw that first: custody withdraw " + typed
	case s.isMe(l.View.Custody.GetOutside().GetReleasedBy()):
		return "If it has come back: custody take-in " + typed
	case l.State == Out:
		return fmt.Sprintf("Ask for it back, or sell it to them: custody send %s --mode memo-to-sale", typed)
	case l.State == Borrowed:
		return "It is not yours. Ask the owner to sell it to you, or send it back: custody return " + typed
	case len(l.View.Within) > 0 && s.holds(l.View):
		return "Name the piece instead, or take the stone out with 'custody transform rework'."
	case l.State == InStock:
		return "It is in your stock. 'custody' shows what is waiting for you."
	}
	return "Check the number: 'custody list' shows what you have."
}

// story tells the last movement of an item that the shop took part in; "" if there is none.
func (s *Service) story(f *fetched) (story string) {
	n := s.namer()
	if s.isMe(f.View.RegisteredBy) {
		story = "you registered it " + n.when(f.View.RegisteredAtMs)
	}
	offers := map[string]pastOffer{}
	for _, entry := range f.history {
		if offer, ok := entry.Event.Body.(*custodyv1.Offer); ok {
			offers[string(entry.Event.ID[:])] = pastOffer{offer, entry.Event.Party}
		}
		text := ""
		if entry.Event.Party == s.Book.Party {
			text = n.ownStep(f, entry, offers)
		} else {
			text = n.partnersStep(entry, offers)
		}
		if text != "" {
			story = text + " " + n.when(entry.RecordedAt)
		}
	}
	for _, o := range f.View.OpenOffers {
		if due := time.UnixMilli(int64(o.ExpiresAtMs)); story != "" && due.Before(n.now) {
			story += "; the answer was due by " + n.deadline(due)
		}
	}
	return story
}

func (n namer) ownStep(f *fetched, entry client.Entry, offers map[string]pastOffer) string {
	switch body := entry.Event.Body.(type) {
	case *custodyv1.Offer:
		return "you sent it to " + n.party(partyOf(body.To)) + " " + modes[body.Mode]
	case *custodyv1.Accept:
		if mode := offers[string(body.Offer)].GetMode(); (rules.Offer{Mode: mode}).Lends() {
			return "you received it " + modes[mode] + " from " + n.party(partyOf(body.From))
		}
		return "you received it from " + n.party(partyOf(body.From))
	case *custodyv1.Decline:
		return "you declined it"
	case *custodyv1.Withdraw:
		return "you withdrew it"
	case *custodyv1.ItemVoid:
		return "you took its registration back"
	case *custodyv1.Reenter, *custodyv1.Reclaim:
		return "you took it back"
	case *custodyv1.Release:
		if isSale(body.Reason) {
			return "you sold it to " + n.customer(f.ID)
		}
		return "you gave it to a non-member (" + words.Of(body.Reason) + ")"
	case *custodyv1.Transform:
		if len(f.View.Within) > 0 {
			return "you set it in " + n.ItemName(itemOf(f.View.Within))
		}
		if f.View.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED {
			return "you made other goods of it (" + vocabulary.Word(body.Process) + ")"
		}
	}
	return ""
}

func (n namer) partnersStep(entry client.Entry, offers map[string]pastOffer) string {
	partner := n.party(entry.Event.Party)
	switch body := entry.Event.Body.(type) {
	case *custodyv1.Offer:
		if n.isMe(body.To) {
			return partner + " sent it to you " + modes[body.Mode]
		}
	case *custodyv1.Withdraw:
		if n.isMe(offers[string(body.Offer)].GetTo()) {
			return partner + " withdrew it"
		}
	case *custodyv1.Decline:
		if offers[string(body.Offer)].from == n.Book.Party {
			return partner + " declined it"
		}
	case *custodyv1.Accept:
		offer, it := offers[string(body.Offer)], "it"
		if offer.GetPart() != nil {
			it = "a part of it"
		}
		switch mode := offer.GetMode(); {
		case !n.isMe(body.From):
		case rules.Offer{Mode: mode}.MovesTitle():
			return "you sold " + it + " to " + partner
		case mode == custodyv1.Mode_MODE_RETURN:
			return "you returned " + it + " to " + partner
		default:
			return "you gave " + it + " to " + partner + " " + modes[mode]
		}
	}
	return ""
}

// pastOffer is an offer in a history.
type pastOffer struct {
	*custodyv1.Offer
	from ledger.PartyID
}
