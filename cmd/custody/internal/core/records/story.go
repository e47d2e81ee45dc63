package records

import (
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Story describes the last movement of an item that the shop took part in. It returns "" if there is none.
func (s *Reader) Story(f *Record) (story string) {
	n := s.Namer()
	if s.IsMe(f.View.RegisteredBy) {
		story = "you registered it " + n.When(f.View.RegisteredAtMs)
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
			story = text + " " + n.When(entry.RecordedAt)
		}
	}
	for _, o := range f.View.OpenOffers {
		if due := time.UnixMilli(int64(o.ExpiresAtMs)); story != "" && due.Before(n.At) {
			story += "; the answer was due by " + n.Deadline(due)
		}
	}
	return story
}

// purposeText says why goods were offered, after a space. It says nothing if the book cannot be read.
func purposeText(n business.Namer, id ledger.EventID, offer *custodyv1.Offer) string {
	purpose, err := n.PurposeOf(id, offer.Mode)
	if err != nil {
		return ""
	}
	return " " + purpose.String()
}

// ownStep describes an entry that the business signed, or returns "" if the entry is not a movement.
func ownStep(n business.Namer, f *Record, entry client.Entry, offers map[string]pastOffer) string {
	switch body := entry.Event.Body.(type) {
	case *custodyv1.Offer:
		return "you sent it to " + n.PartyName(wire.PartyID(body.To)) + purposeText(n, entry.Event.ID, body)
	case *custodyv1.Accept:
		if mode := offers[string(body.Offer)].GetMode(); (rules.Offer{Mode: mode}).Lends() {
			return "you received it " + business.ModeTexts[mode] + " from " + n.PartyName(wire.PartyID(body.From))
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
			customer, _ := n.CustomerOf(f.ID) // the story explains another error
			return "you handed it back to " + customer
		}
		return "you took it in for repair"
	case *custodyv1.Release:
		if wire.IsSale(body.Reason) {
			customer, _ := n.CustomerOf(f.ID) // the story explains another error
			return "you sold it to " + customer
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

// partnersStep describes another party's entry, or returns "" if the business took no part in it.
func partnersStep(n business.Namer, entry client.Entry, offers map[string]pastOffer) string {
	partner := n.PartyName(entry.Event.Party)
	switch body := entry.Event.Body.(type) {
	case *custodyv1.Offer:
		if n.IsMe(body.To) {
			return partner + " sent it to you" + purposeText(n, entry.Event.ID, body)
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
		offer := offers[string(body.Offer)]
		it := "it"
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
			return "you gave " + it + " to " + partner + " " + business.ModeTexts[mode]
		}
	}
	return ""
}

// pastOffer is an offer in a history.
type pastOffer struct {
	*custodyv1.Offer
	from ledger.PartyID
}
