package provenance

import (
	"cmp"
	"slices"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Fix is the record of an item before and after an amendment, a correction or a downgrade.
type Fix struct {
	Event         *Event
	Before, After Record // those of a downgrade have no Described
	OfLot         bool   // see Amendment.SpeaksOfLot
}

// Fixes returns the item's fixes, by entry. It leaves out undone restatements, and downgrades that name a set item.
func (i *Item) Fixes() (list []Fix) {
	for _, a := range i.Amendments {
		list = append(list, Fix{a.Event, a.Before, a.After, a.SpeaksOfLot()})
	}
	add := func(e *Event, before, after Described) {
		was, now := i.versionAt(e.Index-1), i.versionAt(e.Index)
		list = append(list, Fix{
			Event:  e,
			Before: Record{was.matter, before, was.descriptions},
			After:  Record{now.matter, after, now.descriptions},
			OfLot:  i.Lot != nil && !i.hadOwnerOtherThan(e.Party, e.Index),
		})
	}
	for _, c := range i.Corrected() {
		add(c.Event, c.Before, c.After)
	}
	for _, e := range i.Events {
		if body, ok := e.Body.(*custodyv1.Downgrade); ok && body.Part == nil {
			add(e, Described{}, Described{})
		}
	}
	slices.SortFunc(list, func(a, b Fix) int { return cmp.Compare(a.Event.Index, b.Event.Index) })
	return list
}
