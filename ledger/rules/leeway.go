package rules

import (
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Leeway is the part of an Item that says which mistakes can still be put right. State that was saved in the formats
// of rules versions 1 to 3 lacks it; ReplayLeeway recomputes it from the entries.
type Leeway struct {
	Amendable  bool
	ReleasedAt uint64
}

// Leeway returns the item's fields of the same names.
func (i Item) Leeway() Leeway { return Leeway{i.Amendable, i.ReleasedAt} }

// SetLeeway sets the item's fields of the same names.
func (i *Item) SetLeeway(l Leeway) { i.Amendable, i.ReleasedAt = l.Amendable, l.ReleasedAt }

// Leeways is the state of ReplayLeeway.
type Leeways interface {
	// Get returns what was last set. Before that, an item is as registered: amendable and not released.
	Get(ledger.ItemID) Leeway
	Set(ledger.ItemID, Leeway)
	// OffersPart reports whether a recorded offer is of a part.
	OffersPart(offer ledger.EventID) bool
}

// ReplayLeeway changes leeways as rules versions 1 to 3 did when they accepted an event.
// It must get all events in order.
func ReplayLeeway(state Leeways, event *ledger.Event, recordedAt uint64) {
	endAmending := func(item ledger.ItemID) {
		if l := state.Get(item); l.Amendable {
			state.Set(item, Leeway{ReleasedAt: l.ReleasedAt})
		}
	}
	outputsAmendable := true
	switch body := event.Body.(type) {
	case *custodyv1.Accept:
		outputsAmendable = false
		if body.Received == nil || !state.OffersPart(ledger.EventID(body.Offer)) {
			endAmending(event.Items[0].Item)
		}
	case *custodyv1.Share:
		endAmending(event.Items[0].Item)
	case *custodyv1.Transform:
		outputsAmendable = body.Process == custodyv1.Process_PROCESS_SPLIT && len(event.Items) == 1 &&
			state.Get(event.Items[0].Item).Amendable
		for _, ref := range event.Items {
			endAmending(ref.Item)
		}
	case *custodyv1.Release, *custodyv1.Reenter, *custodyv1.Repair:
		item := event.Items[0].Item
		before := state.Get(item)
		after := Leeway{Amendable: before.Amendable}
		if _, released := body.(*custodyv1.Release); released && before.ReleasedAt == 0 {
			after.ReleasedAt = recordedAt
		}
		state.Set(item, after)
	}
	if !outputsAmendable {
		for _, item := range event.Outputs() {
			state.Set(item, Leeway{})
		}
	}
}
