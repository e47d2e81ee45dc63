package provenance

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrNoSubject means that a graph does not have the goods that AsOf was asked for.
var ErrNoSubject = errors.New("provenance: no such goods at that entry")

// AsOf returns an item with the matter, parts and owners that it had after an entry, and with all that is known of
// that matter today. With portion, the entry is an offer of a part of the item, and the result is that part.
// Later restatements are left out, with one exception: the view of a sale to a non-member has the seller's
// restatements, up to the next work on the goods.
// The result is a view: Graph.Item still returns the item as it is today.
func (g *Graph) AsOf(id ledger.ItemID, index uint64, portion bool) (*Item, error) {
	item := g.items[id]
	if item == nil || item.MadeBy.Index > index {
		return nil, fmt.Errorf("%w: item %s, entry %d", ErrNoSubject, id, index)
	}
	horizon := index
	if !portion {
		horizon = item.revisionHorizon(index)
	}
	then := item.asOf(index, horizon)
	if portion && !then.takeOffered(index) {
		return nil, fmt.Errorf("%w: entry %d offers no part of item %s", ErrNoSubject, index, id)
	}
	then.addChildren(index, horizon)
	return then, nil
}

// addChildren gives a view the views of all that is set in it.
func (i *Item) addChildren(index, horizon uint64) {
	for open := []*Item{i}; len(open) > 0; open = open[1:] {
		piece := open[0]
		for _, id := range piece.Matter.Children {
			child := i.graph.items[id].asOf(index, horizon)
			child.Piece = piece
			piece.Children = append(piece.Children, child)
		}
		open = append(open, piece.Children...)
	}
}

// revisionHorizon returns the horizon of a view with the cut-off index: the last later restatement or undo that the
// view shows. If the view shows none, the horizon is the cut-off (SPEC.md, section 22.11).
func (i *Item) revisionHorizon(index uint64) uint64 {
	horizon := index
	for n, e := range i.EventsFrom(index + 1) {
		undoesShown := n == 0 && e.IsUndo() // the undone restatement is part of the view, so its undo must be too
		if undoesShown || isRevision(e) && i.soldOutsideBy(e.Party, index) {
			horizon = e.Index
			continue
		}
		changesMatter := i.versionAt(e.Index).event == e && !corrects(e)
		if changesMatter || isRevision(e) {
			break
		}
	}
	return horizon
}

// soldOutsideBy reports whether an entry is the sale of the item to a non-member by a party that was its only owner.
//
// Only the view of such a sale may show later restatements. A party that is still responsible for goods gets a view of
// their last entry. So any other earlier view is read by a business that no longer has a part in the goods, such as a
// former owner.
func (i *Item) soldOutsideBy(party ledger.PartyID, index uint64) bool {
	spans := i.graph.Holders(i)
	at := slices.IndexFunc(spans, func(s Span) bool { return s.From.Index == index })
	if at < 1 {
		return false
	}
	sellers, buyer := spans[at-1].Title, spans[at].Title[0].Owner.Outside
	return buyer != nil && buyer.ReleasedBy == party && len(sellers) == 1 && sellers[0].Owner.Is(party)
}

// EndsWithSaleBy reports whether the item is a view of its sale to a non-member by a party that was its only owner.
func (i *Item) EndsWithSaleBy(party ledger.PartyID) bool {
	return i.end != 0 && i.soldOutsideBy(party, i.end-1)
}

// isRevision reports whether an event is a restatement or an undo.
func isRevision(e *Event) bool { return e.amendment.IsRevision() || e.IsUndo() }

// NextRevision returns the first restatement after an entry, of the item or of anything set in it, or nil.
func (i *Item) NextRevision(index uint64) *Event {
	for _, e := range i.EventsFrom(index + 1) {
		if e.amendment.IsRevision() {
			return e
		}
	}
	return nil
}

// BeforeRevision returns a view of the item, like Graph.AsOf, from just before a result of NextRevision.
func (i *Item) BeforeRevision(revision *Event) *Item {
	index := revision.Index - 1
	then := i.asOf(index, index)
	then.addChildren(index, index)
	return then
}

// End returns the first entry that is beyond the item's trade: math.MaxUint64, unless the item is from Graph.AsOf.
func (i *Item) End() uint64 {
	if i.end == 0 {
		return math.MaxUint64
	}
	return i.end
}

// IsPortion reports whether the item is the offered part of a larger one.
func (i *Item) IsPortion() bool { return i.portion }

// EventsFrom returns the item's events from an entry on.
func (i *Item) EventsFrom(index uint64) []*Event {
	return i.Events[sort.Search(len(i.Events), func(n int) bool { return i.Events[n].Index >= index }):]
}

// lastEvent returns the last event on the item up to an entry.
func (i *Item) lastEvent(index uint64) *Event {
	return i.Events[len(i.Events)-len(i.EventsFrom(index+1))-1]
}

// asOf returns a view of the item without its children. The view has the restatements up to the horizon.
func (i *Item) asOf(index, horizon uint64) *Item {
	then := *i
	then.end = index + 1
	then.Children = nil
	if i.LastIndex > index {
		then.rewind(index, horizon)
	}
	kept := sort.Search(len(i.versions), func(n int) bool { return i.versions[n].event.Index > index })
	shows := func(e *Event) bool { return corrects(e) || e.Index <= horizon }
	for kept < len(i.versions) && shows(i.versions[kept].event) {
		kept++
	}
	then.versions = slices.Clip(i.versions[:kept])
	then.takeCurrent()
	return &then
}

// rewind restores the registers and the description of an earlier entry. Stops stay as they are today.
func (i *Item) rewind(index, horizon uint64) {
	changed := i.lastEvent(index).Changes.Items
	was := changed[slices.IndexFunc(changed, func(other rules.Item) bool { return other.ID == i.ID })]
	was.Lost = i.Lost
	was.Stolen = i.Stolen
	was.Holds = i.Holds
	was.Disputes = i.Disputes
	if i.Status == rules.Voided || i.Status == rules.Destroyed {
		was.Status = i.Status
	}
	i.Item = was
	i.Piece = i.graph.items[was.Within]
	i.Inputs = slices.DeleteFunc(slices.Clone(i.Inputs), func(in Link) bool { return in.By.Index > index })
	i.undone = i.undone[:sort.Search(len(i.undone), func(n int) bool { return i.undone[n].Event.Index > horizon })]
	if a := i.AmendedAfter(horizon); a != nil {
		i.replaced = i.replaced[:len(i.replaced)-len(i.Corrections)+len(a.Before.Corrections)]
		i.Described = a.Before.Described
		i.Amendments = i.Amendments[:slices.Index(i.Amendments, a)]
		i.Attestations = slices.DeleteFunc(slices.Clone(i.Attestations), func(d *Attestation) bool { return d.Index > a.Event.Index })
	}
}

// corrects reports whether an event says better what the same goods are, and keeps their documents.
func corrects(event *Event) bool {
	switch event.Body.(type) {
	case *custodyv1.Correct, *custodyv1.Downgrade, *custodyv1.Specify:
		return true
	}
	return false
}

// takeOffered reduces a view to the part that an entry offers, as its acceptance would.
func (i *Item) takeOffered(index uint64) bool {
	event := i.lastEvent(index)
	offer, _ := event.Body.(*custodyv1.Offer)
	if event.Index != index || offer.GetPart() == nil {
		return false
	}
	part, ok := i.Matter.Take(rules.Portion{Micrograms: offer.Part.Micrograms, Count: offer.Part.Count})
	if !ok {
		return false
	}
	whole := i.current()
	v := &version{item: whole.item, event: event, matter: part, from: []*version{whole}, flow: flowPart, descriptions: whole.descriptions}
	v.carryAll(&inflowCache{})
	v.claim()
	v.link()
	i.versions = append(i.versions, v)
	i.portion = true
	i.OutsideIDs = nil
	i.Declared = nil
	i.takeCurrent()
	return true
}

// takeCurrent sets the item's matter, origin, lines and claims from its last version.
func (i *Item) takeCurrent() {
	v := i.current()
	i.Matter = v.matter
	i.Origin = v.components
	i.Lines = slices.Grow([]Part(nil), len(v.lines))
	i.Claims = nil
	for n, line := range v.lines {
		i.Lines = append(i.Lines, Part{Item: i, Line: n + 1, Matter: v.matter.Bill[n], Components: line})
	}
	for _, claim := range v.claims {
		if claim.Level != unspecified || claim.Disputed {
			i.Claims = append(i.Claims, claim)
		}
	}
}

// PartBefore returns a loose item as it was before an entry.
func (i *Item) PartBefore(index uint64) Part {
	v := i.versions[sort.Search(len(i.versions), func(n int) bool { return i.versions[n].event.Index >= index })-1]
	return Part{Item: i, Matter: v.matter, Components: v.components, at: v}
}

// DescribedBefore returns the item's description before an entry, and all places that it had been given by then.
func (i *Item) DescribedBefore(index uint64) (Described, Places) {
	then := Item{Described: i.Described, replaced: i.replaced, Amendments: i.Amendments}
	if index < i.End() {
		kept := sort.Search(len(i.Corrections), func(n int) bool { return i.Corrections[n].Index >= index })
		then.replaced = i.replaced[:len(i.replaced)-len(i.Corrections)+kept]
		if kept < len(i.Corrections) {
			then.Described = i.replaced[len(then.replaced)]
		}
		if a := i.AmendedAfter(index - 1); a != nil {
			then.Amendments = i.Amendments[:slices.Index(i.Amendments, a)]
			if len(a.Before.Corrections) == kept {
				then.Described = a.Before.Described
			}
		}
	}
	return then.Described, then.Places()
}
