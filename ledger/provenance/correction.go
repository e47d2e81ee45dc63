package provenance

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Correction is what the record said of an item before and after one correction.
type Correction struct {
	Event         *Event
	Before, After Described
	// The origins are nil if the correction left them alone.
	OriginBefore, OriginAfter []rules.Component
}

// Corrected returns the item's own corrections, by entry.
func (i *Item) Corrected() (list []Correction) {
	states := append(slices.Clone(i.replaced[len(i.replaced)-len(i.Corrections):]), i.Described)
	for n, event := range i.Corrections {
		c := Correction{Event: event, Before: states[n], After: states[n+1]}
		if a := i.AmendedAfter(event.Index); a != nil && len(a.Before.Corrections) == n+1 {
			c.After = a.Before.Described
		}
		if len(event.Body.(*custodyv1.Correct).Origin) > 0 {
			if at := slices.IndexFunc(i.versions, func(v *version) bool { return v.event == event }); at > 0 {
				c.OriginBefore, c.OriginAfter = i.versions[at-1].matter.Origin, i.versions[at].matter.Origin
			}
		}
		list = append(list, c)
	}
	return list
}

// Correction returns what the event corrected; ok is false if it is no correction.
func (e *Event) Correction() (c Correction, ok bool) {
	if _, ok := e.Body.(*custodyv1.Correct); ok && len(e.Named) > 0 {
		for _, c := range e.Named[0].Corrected() {
			if c.Event == e {
				return c, true
			}
		}
	}
	return Correction{}, false
}

func sameGrades(a, b *custodyv1.Description) bool {
	return a.GetColour() == b.GetColour() && a.GetClarity() == b.GetClarity() && a.GetCut() == b.GetCut() && a.GetGrade() == b.GetGrade()
}

// regradedSince reports whether the grades differ from those at an entry.
func (i *Item) regradedSince(index uint64) bool {
	// A document can outlast a restatement of the grades. The index 0 stands for no document.
	revision := i.AmendedAfter(index)
	isRevised := index > 0 && revision.IsRevision()
	for _, c := range i.Corrected() {
		if c.Event.Index > index && !(isRevised && revision.Event.Index < c.Event.Index) {
			return !sameGrades(c.Before.Description, i.Description)
		}
	}
	return isRevised && !sameGrades(revision.Before.Description, i.Description)
}
