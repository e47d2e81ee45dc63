package rules

import (
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Passing is what a recorded event says of who has an item after it and who owns it. With
// the item's earlier events it tells who had it at any entry, without the state of then.
// Of somebody outside it says only who released the item.
type Passing struct {
	Custody *Holder // nil: as before
	Title   []Share // nil: as before
	// As is the place in Event.Names of the item whose holder and owners before the event
	// are meant: of another one where the item was made of it, or taken out of it.
	As int
	// Back is who owns the item if somebody outside did before; nil: nobody else.
	Back *Holder
}

// Passes tells whether an event may change who has an item or owns it, or makes one.
func Passes(event *ledger.Event) bool {
	switch event.Body.(type) {
	case *custodyv1.ItemRegister, *custodyv1.Accept, *custodyv1.Release, *custodyv1.Reenter, *custodyv1.Reclaim, *custodyv1.Share, *custodyv1.Transform,
		*custodyv1.Repair:
		return true
	}
	return false
}

// Made is the place of an item that an event makes.
const Made = -1

// PassingOf gives what a recorded event says of the item at a place of Event.Names, or of
// what it makes. Offer is the one that it accepts, if it accepts one.
func PassingOf(event *ledger.Event, place int, offer *custodyv1.Offer) Passing {
	p, party := Passing{As: max(place, 0)}, Inside(event.Party)
	switch b := event.Body.(type) {
	case *custodyv1.ItemRegister:
		p.Custody, p.Title = &party, Sole(party)
	case *custodyv1.Accept:
		if part := portion(offer.Part) != (Portion{}); b.Received != nil && part != (place == Made) {
			break // what is left of the whole, or what is missing of it
		}
		accepted := Offer{Mode: offer.Mode}
		if accepted.MovesCustody() {
			p.Custody = &party
		}
		if accepted.MovesTitle() {
			p.Title = Sole(party)
		}
	case *custodyv1.Release:
		outside := Holder{Outside: &Outside{ReleasedBy: event.Party}}
		p.Custody = &outside
		if sold(b.Reason) {
			p.Title = Sole(outside)
		}
	case *custodyv1.Reenter:
		p.Custody, p.Back = &party, &party
	case *custodyv1.Reclaim:
		p.Custody = &party
	case *custodyv1.Repair:
		if p.Custody = &party; b.HandBack {
			p.Custody = &Holder{Outside: &Outside{ReleasedBy: event.Party}}
		}
	case *custodyv1.Share:
		p.Title, _ = newTitle(b)
	case *custodyv1.Transform:
		if takesOut(b, place) {
			p.As = 0
		}
	}
	return p
}

// takesOut tells whether a change of matter takes the item at a place out of the piece at
// the first one.
func takesOut(b *custodyv1.Transform, place int) bool {
	switch b.Process {
	case custodyv1.Process_PROCESS_DISASSEMBLE:
		return place > 0
	case custodyv1.Process_PROCESS_REWORK:
		return place >= len(b.Inputs) && place < len(b.Inputs)+len(b.Removed)
	}
	return false
}

// After gives the holder and the owners of an item that had others before.
func (p Passing) After(custody Holder, title []Share) (Holder, []Share) {
	if p.Title != nil {
		title = p.Title
	}
	if p.Custody != nil {
		custody = *p.Custody
	}
	if p.Back != nil && len(title) > 0 && title[0].Owner.Outside != nil {
		title = Sole(*p.Back)
	}
	return custody, title
}
