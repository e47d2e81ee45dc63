package dealer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Refusal is a refusal by the ledger, told as what happened to the item.
type Refusal struct {
	*client.Refused
	Fault *fault.Error // AL-101 (round diamond 1.01 ct): you sold it to North Gems today at 04:17.
}

// NewRefusal returns a refusal with a code and a sentence of its own.
func NewRefusal(refused *client.Refused, code fault.Code, what string) *Refusal {
	return &Refusal{Refused: refused, Fault: fault.New(code, "", "%s", what)}
}

func (r *Refusal) Error() string   { return r.Fault.Error() }
func (r *Refusal) Unwrap() []error { return []error{r.Refused, r.Fault} }

// Codes of refusals. Those of an item's state have its label as the value "item".
const (
	OfferEnded     fault.Code = "offer-ended"
	NamedTwice     fault.Code = "named-twice"
	NotAMemo       fault.Code = "not-a-memo"
	NotOnMemo      fault.Code = "not-on-memo"
	DueTooEarly    fault.Code = "due-too-early"
	DueTooLate     fault.Code = "due-too-late"
	DueDatesDiffer fault.Code = "due-dates-differ" // value "until"
	AnswerTooLate  fault.Code = "answer-too-late"

	ItemMissing       fault.Code = "item-missing"
	OthersItemMissing fault.Code = "others-item-missing"
	ItemWaiting       fault.Code = "item-waiting"
	ItemSent          fault.Code = "item-sent"
	ItemReleased      fault.Code = "item-released"
	ItemOut           fault.Code = "item-out"
	ItemBorrowed      fault.Code = "item-borrowed"
	ItemSet           fault.Code = "item-set"
	ItemInStock       fault.Code = "item-in-stock"
	ItemBlocked       fault.Code = "item-blocked"
	ItemGone          fault.Code = "item-gone"
)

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
		// After a recovery, goods that the business had may be gone for another reason than an ended offer.
		l, _ := s.Item(item)
		if l != nil && (!s.WasRestored() || !s.Holds(l.View) && !s.Owns(l.View) && !s.IsMe(l.View.GetRegisteredBy())) {
			return NewRefusal(refused, OfferEnded,
				l.Title()+" is no longer offered to you: it was withdrawn or declined, or the time for an answer is over.")
		}
	}
	if !slices.Contains(ofState, refused.Reason) {
		return s.ExplainLoss(item, err)
	}
	f, fetchErr := s.Fetch(ctx, item, nil, 0)
	if fetchErr != nil || s.story(f) == "" {
		return err
	}
	l, _ := s.LineOf(f)
	what := s.story(f)
	if f.View.Lost || f.View.Stolen {
		what = words.Join("; ", telling.Clauses(summary.OfView(f.View))...)
	}
	code, variant := s.stateCode(l), ""
	ofPart := func(o *custodyv1.OpenOffer) bool { return o.Part != nil && !o.Declined }
	if code == ItemSent && slices.ContainsFunc(l.View.OpenOffers, ofPart) {
		what, variant = what+"; only a part goes, but that locks the whole lot until the answer", "part"
	}
	if code == ItemInStock && refused.Reason == ledger.AlreadyOffered {
		what = "its registration cannot be taken back, because it was sent, shared or worked on before"
		variant = "void"
	}
	if variant == "void" && l.View.Amendable && l.View.Registration == nil {
		what = "its registration cannot be taken back, because it covers a whole lot, of which a part was sold or taken out"
	}
	return &Refusal{Refused: refused, Fault: fault.New(code, "", "%s: %s.", l.Title(), what).With("item", l.Label).With("variant", variant)}
}

func (s *Service) stateCode(l *Line) fault.Code {
	switch missing := l.View.Lost || l.View.Stolen; {
	case missing && l.State == Waiting, l.View.Stolen && l.State == Borrowed:
		return OthersItemMissing
	case missing:
		return ItemMissing
	case l.State == Waiting:
		return ItemWaiting
	case l.State == Sent:
		return ItemSent
	case l.State == InRepair:
		return ItemInRepair
	case l.Repair:
		return RepairOut
	case s.IsMe(l.View.Custody.GetOutside().GetReleasedBy()):
		return ItemReleased
	case l.State == Out:
		return ItemOut
	case l.State == Borrowed:
		return ItemBorrowed
	case len(l.View.Within) > 0 && s.Holds(l.View):
		return ItemSet
	case l.State == InStock:
		return ItemInStock
	}
	return ItemGone
}

// story tells the last movement of an item that the shop took part in; "" if there is none.
func (s *Service) story(f *Fetched) (story string) {
	n := s.Namer()
	if s.IsMe(f.View.RegisteredBy) {
		story = "you registered it " + n.when(f.View.RegisteredAtMs)
	}
	offers := map[string]pastOffer{}
	for _, entry := range f.History {
		if offer, ok := entry.Event.Body.(*custodyv1.Offer); ok {
			offers[string(entry.Event.ID[:])] = pastOffer{offer, entry.Event.Party}
		}
		text := ""
		if entry.Event.Party == s.Book.Party {
			text = ownStep(n, f, entry, offers)
		} else {
			text = partnersStep(n, entry, offers)
		}
		if text != "" {
			story = text + " " + n.when(entry.RecordedAt)
		}
	}
	for _, o := range f.View.OpenOffers {
		if due := time.UnixMilli(int64(o.ExpiresAtMs)); story != "" && due.Before(n.At) {
			story += "; the answer was due by " + n.Deadline(due)
		}
	}
	return story
}

func ownStep(n Namer, f *Fetched, entry client.Entry, offers map[string]pastOffer) string {
	switch body := entry.Event.Body.(type) {
	case *custodyv1.Offer:
		return "you sent it to " + n.PartyName(wire.PartyID(body.To)) + " " + modes[body.Mode]
	case *custodyv1.Accept:
		if mode := offers[string(body.Offer)].GetMode(); (rules.Offer{Mode: mode}).Lends() {
			return "you received it " + modes[mode] + " from " + n.PartyName(wire.PartyID(body.From))
		}
		return "you received it from " + n.PartyName(wire.PartyID(body.From))
	case *custodyv1.Decline:
		return "you declined it"
	case *custodyv1.Withdraw:
		return "you withdrew it"
	case *custodyv1.ItemVoid:
		return "you took its registration back"
	case *custodyv1.Reenter, *custodyv1.Reclaim:
		return "you took it back"
	case *custodyv1.Repair:
		if body.HandBack {
			return "you handed it back to " + n.CustomerOf(f.ID)
		}
		return "you took it in for repair"
	case *custodyv1.Release:
		if wire.IsSale(body.Reason) {
			return "you sold it to " + n.CustomerOf(f.ID)
		}
		return "you gave it to somebody outside the ledger (" + words.Of(body.Reason) + ")"
	case *custodyv1.Transform:
		if len(f.View.Within) > 0 {
			return "you set it in " + n.ItemName(wire.ItemID(f.View.Within))
		}
		if f.View.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED {
			return "you made other goods of it (" + vocabulary.Word(body.Process) + ")"
		}
	}
	return ""
}

func partnersStep(n Namer, entry client.Entry, offers map[string]pastOffer) string {
	partner := n.PartyName(entry.Event.Party)
	switch body := entry.Event.Body.(type) {
	case *custodyv1.Offer:
		if n.IsMe(body.To) {
			return partner + " sent it to you " + modes[body.Mode]
		}
	case *custodyv1.Withdraw:
		if n.IsMe(offers[string(body.Offer)].GetTo()) {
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
		case !n.IsMe(body.From):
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
