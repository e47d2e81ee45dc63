package provenance

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file carries documents and history through a revision, and through its undo.

// IsUndo reports whether the event takes a revision back.
func (e *Event) IsUndo() bool {
	body, _ := e.Body.(*custodyv1.Amend)
	return body.GetRevision().GetKind() == custodyv1.RevisionKind_REVISION_KIND_UNDO
}

// Undone returns the item's revisions that were undone, by entry. They are not among its Amendments.
func (i *Item) Undone() []*Amendment { return i.undone }

// undo restores the description of an item whose earlier matter is already entered. The rules accept an undo only
// directly after the item's restatement.
func (i *Item) undo(event *Event) {
	last := len(i.Amendments) - 1
	a := i.Amendments[last]
	a.revised.undoneBy = event
	i.Described = a.revised.described
	i.Amendments = i.Amendments[:last]
	i.undone = append(i.undone, a)
	i.current().undoes = i.versions[len(i.versions)-2]
	if i.Lot != nil {
		i.Lot.Amendments = slices.DeleteFunc(i.Lot.Amendments, func(other *Amendment) bool { return other == a })
	}
}

// lastRevisedBy returns the entry of a party's last revision of the item before another entry, or 0.
func (i *Item) lastRevisedBy(party ledger.PartyID, before uint64) uint64 {
	for _, a := range slices.Backward(i.Amendments) {
		if a.IsRevision() && a.Event.Party == party && a.Event.Index < before {
			return a.Event.Index
		}
	}
	return 0
}

// partedFrom returns the goods that the item was split off or accepted as a part of, or nil.
func (i *Item) partedFrom() *Item {
	made, _ := i.MadeBy.Body.(*custodyv1.Transform)
	if i.Begins() || made != nil && made.Process != custodyv1.Process_PROCESS_SPLIT {
		return nil
	}
	return i.MadeBy.Named[0]
}

// hadOwnerOtherThan reports whether anybody else owned the item before an entry, or its goods before they were parted.
func (i *Item) hadOwnerOtherThan(party ledger.PartyID, until uint64) bool {
	for at := i; at != nil; at = at.partedFrom() {
		for _, span := range i.graph.Holders(at) {
			if span.From.Index < until && (len(span.Title) > 1 || !span.Title[0].Owner.Is(party)) {
				return true
			}
		}
		until = at.MadeBy.Index
	}
	return false
}

// oldPart returns the part among old that a part of the revised goods continues; ok is false for an added part.
func (a *Amendment) oldPart(p Part, old []Part) (_ Part, ok bool) {
	line := a.lineBefore(p.Line)
	at := slices.IndexFunc(old, func(o Part) bool { return o.Line == line && o.Unlisted == p.Unlisted })
	if at < 0 || p.Line > 0 && line == 0 {
		return Part{}, false
	}
	return old[at], true
}

// noteRevised adds the revision to the history of each part that it changes, but that keeps its origin.
func (v *version) noteRevised(a *Amendment) {
	before := v.from[0].parts()
	for _, p := range v.parts() {
		old, _ := a.oldPart(p, before)
		if !a.keepsNew(p) || p.Unlisted || a.hasSameLine(old.Line, p.Line) {
			continue
		}
		past := a.emptyPast([]Part{old})
		for n := range p.Components {
			c := &p.Components[n]
			c.support.originOnly = !a.LeavesUnchanged(old.Line)
			c.addPast(past)
		}
	}
}

// noteUndone keeps the values of an undone revision in the history of the restored parts, for screening.
func (v *version) noteUndone() {
	a := v.undoes.amendment
	restored := v.parts()
	var added []Part
	for _, p := range v.undoes.parts() {
		switch old, continues := a.oldPart(p, restored); {
		case p.Unlisted || a.keepsNew(p): // it stated nothing that the restored part lacks
		case continues:
			past := a.undonePast([]Part{p})
			for _, c := range p.Components {
				if !slices.ContainsFunc(old.Components, func(o Component) bool { return o.Source == c.Source }) {
					past.addAlternative(c.Source)
				}
			}
			past.addTo([]Part{old})
		default:
			added = append(added, p)
		}
	}
	if len(added) > 0 {
		v.unplaced = append(v.unplaced, a.undonePast(added))
	}
}

// emptyPast returns a past that has only the amendment, and the parts that it replaced.
func (a *Amendment) emptyPast(replaced []Part) badPast {
	past := Component{support: &support{amendment: a, replaced: replaced}}
	past.addAmendments(a)
	return badPast{past}
}

// undonePast returns a past with the sources of some parts as an undone revision stated them.
func (a *Amendment) undonePast(stated []Part) badPast {
	past := a.emptyPast(stated)
	for _, p := range stated {
		for _, c := range p.Components {
			past.support.from = append(past.support.from, &support{at: p.at, source: c.support.source})
		}
	}
	return past
}

// addTo is like passTo, for parts that may have another past from the same event.
func (past badPast) addTo(heirs []Part) {
	for _, heir := range heirs {
		for n := range heir.Components {
			heir.Components[n].addPast(past)
		}
	}
}

func (c *Component) addPast(past badPast) {
	c.support.from = append(slices.Clip(c.support.from), &support{superseded: past.support})
	c.takeDoubts(past)
}

// takeLateDoubts gives a component the dispute and the other origins of some late documents, which may be nil.
// Otherwise a buyer could soften the verdict on a supplier's late answer by revising the goods.
func (c *Component) takeLateDoubts(from *lateOrigin) {
	if from == nil {
		return
	}
	late := *cmp.Or(c.late, &lateOrigin{reported: c.Reported})
	late.disputed = late.disputed || from.disputed
	for _, s := range from.alternatives {
		if len(late.alternatives) < LateAlternativesMax && !slices.Contains(late.alternatives, s) {
			late.alternatives = append(slices.Clip(late.alternatives), s)
		}
	}
	c.late = &late
}

// placePasts hands the pasts that belong to no particular part to all parts of the version. A piece that consists
// only of set items has no such part. It keeps those pasts until it has one, and lends them to its set items for good.
func (v *version) placePasts() {
	added := v.unplaced
	if len(v.from) > 0 && len(v.from[0].lent) > 0 {
		v.lent = v.from[0].lent
		v.unplaced = slices.Concat(v.from[0].unplaced, added)
	}
	if len(v.unplaced) == 0 {
		return
	}
	if len(v.parts()) == 0 {
		v.lent = slices.Concat(v.lent, added)
		return
	}
	for _, past := range v.unplaced {
		past.addTo(v.parts())
	}
	v.unplaced = nil
}

// partsWithPasts returns the parts of the items set in a piece, with the pasts that the piece lends them.
func (i *Item) partsWithPasts() (parts []Part) {
	for _, child := range i.Children {
		parts = append(parts, child.Parts()...)
	}
	for n := range parts {
		components := slices.Clone(parts[n].Components)
		for k := range components {
			c := &components[k]
			c.support = &support{at: c.support.at, source: c.support.source, from: []*support{c.support}, own: c.support}
			for _, past := range i.current().lent {
				c.addPast(past)
			}
			c.support.link()
		}
		parts[n].Components = components
	}
	return parts
}

// KeepsDates reports whether the dates and locations from before the amendment still count for the part.
func (f Former) KeepsDates() bool { return f.Amendment.IsUndone() || f.Amendment.keepsOld(f.Part) }

// AmendedLine names a part by its line before an amendment. The line 0 stands for all of the goods.
type AmendedLine struct {
	Amendment *Amendment
	Line      int
}

// Continued returns the parts that this part continues, or was made of, across amendments. The other replaced parts
// in its history only share their bad news with it.
func (p Part) Continued() (list []AmendedLine) {
	type place struct {
		*version
		line int // 0 for all of the goods
	}
	seen := map[place]bool{}
	for open := []place{{p.version(), p.Line}}; len(open) > 0; open = open[1:] {
		at := open[0]
		if seen[at] {
			continue
		}
		seen[at] = true
		line := cmp.Or(at.version.line, at.lineBefore(at.line))
		if a := at.amendment; a != nil {
			line = a.lineBefore(at.line)
			if !isPiece(a.Before.Matter) {
				line = 0
			} else if isAdded := at.line > 0 && line == 0; isAdded {
				continue
			}
			list = append(list, AmendedLine{a, line})
		}
		for _, from := range at.from {
			if line <= len(from.matter.Bill) {
				open = append(open, place{from, line})
			}
		}
	}
	return list
}

// lineInLot returns the number that a line would have if no revision had dropped a line before it.
func (v *version) lineInLot(line int) int {
	if !slices.ContainsFunc(v.item.Amendments, func(a *Amendment) bool { return a.IsRevision() && a.Event.Index <= v.event.Index }) {
		return line
	}
	for at := v; len(at.from) > 0 && at.from[0].item == v.item; at = at.from[0] {
		switch body := at.event.Body.(type) {
		case *custodyv1.Transform:
			line = at.lineBefore(line)
		case *custodyv1.Amend:
			for _, dropped := range body.Revision.GetDropped() {
				if at.amendment != nil && line >= int(dropped.Line) {
					line++
				}
			}
		}
	}
	return line
}
