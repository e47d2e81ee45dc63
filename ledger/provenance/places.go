package provenance

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
)

// This file finds the places that an amendment replaces (SPEC.md, sections 22.9 and 26.5). The output of a split has no
// places of its own, so those that an amendment gives replace the places of the goods that it was parted from.

func (d *Described) places() [3]*string {
	return [...]*string{&d.ProcessedIn, &d.CustomsOrigin, &d.ExportedFrom}
}

// placeChange is a change of one of an item's own places, by a correction or an amendment.
type placeChange struct {
	event    *Event
	place    int // as in Described.places
	was, now string
}

// notePlaces records how an event has changed the item's places.
func (i *Item) notePlaces(event *Event, before Described) {
	for n, was := range before.places() {
		if now := *i.places()[n]; now != *was {
			i.placeChanges = append(i.placeChanges, placeChange{event, n, *was, now})
		}
	}
}

// inheritPlaces fills in each place that an amendment gives and that the item's own record lacked.
func (i *Item) inheritPlaces(a *Amendment) {
	for part, whole := i, i.partedFrom(); whole != nil; part, whole = whole, whole.partedFrom() {
		for n, place := range a.Before.places() {
			if *place == "" && *a.After.places()[n] != "" {
				*place = whole.placeOfPart(n, part.MadeBy.Index)
			}
		}
	}
}

// placeOfPart returns the place that counts for goods which were parted from the item at an entry. That is the place
// that the item had then or, without one, the last that its owner of that time has given it since. What a later owner
// says of the rest is not about the part.
func (i *Item) placeOfPart(place int, parting uint64) string {
	today := *i.places()[place]
	if i.graph.Edition < Edition4 {
		return today
	}
	since := slices.DeleteFunc(slices.Clone(i.placeChanges), func(c placeChange) bool { return c.place != place || c.event.Index < parting })
	if len(since) == 0 {
		return today
	}
	var owners []rules.Share
	for _, span := range i.Spans {
		if span.From.Index < parting {
			owners = span.Title
		}
	}
	var admitted string
	for _, change := range since {
		if slices.ContainsFunc(owners, func(s rules.Share) bool { return s.Owner.Is(change.event.Party) }) {
			admitted = cmp.Or(change.now, admitted)
		}
	}
	return cmp.Or(since[0].was, admitted)
}
