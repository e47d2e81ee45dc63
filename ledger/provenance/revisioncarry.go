package provenance

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file carries documents and history through a restatement, and through its undo (SPEC.md, section 19.12). The
// glossary in doc.go explains "replaced history", which the names in the code call a past.

// IsUndo reports whether the event takes a restatement back.
func (e *Event) IsUndo() bool {
	body, _ := e.Body.(*custodyv1.Amend)
	return body.GetRevision().GetKind() == custodyv1.RevisionKind_REVISION_KIND_UNDO
}

// Undone returns the item's restatements that were undone, by entry. They are not among its Amendments.
func (i *Item) Undone() []*Amendment { return i.undone }

// undo restores the description of an item, and moves its last restatement from Amendments to Undone. The builder has
// already restored the item's matter. The rules accept an undo only directly after the item's restatement.
func (i *Item) undo(event *Event) {
	last := len(i.Amendments) - 1
	a := i.Amendments[last]
	a.revised.undoneBy = event
	i.Described = a.revised.described
	i.Amendments = i.Amendments[:last]
	i.undone = append(i.undone, a)
	i.current().undoes = i.versions[len(i.versions)-2]
	i.current().makers = i.current().undoes.makers
	i.placeChanges = slices.DeleteFunc(i.placeChanges, func(c placeChange) bool { return c.event == a.Event })
	if i.Lot != nil {
		i.Lot.Amendments = slices.DeleteFunc(i.Lot.Amendments, func(other *Amendment) bool { return other == a })
	}
}

// lastRevisedBy returns the entry of a party's last restatement of the item before another entry, or 0. Undone
// restatements do not count.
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

// hadOwnerOtherThan reports whether anybody but the party owned a share of the item before an entry. Owners of the
// goods that the item was parted from count too, up to the parting.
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

// oldPart returns the part among old that continues as p after the restatement. ok is false if the restatement added p.
func (a *Amendment) oldPart(p Part, old []Part) (_ Part, ok bool) {
	line := a.lineBefore(p.Line)
	at := slices.IndexFunc(old, func(o Part) bool { return o.Line == line && o.Unlisted == p.Unlisted })
	if at < 0 || p.Line > 0 && line == 0 {
		return Part{}, false
	}
	return old[at], true
}

// noteRevised adds the restatement to the history of each part that it changes, but that keeps its origin. Such a part
// is still made of its earlier state, so the replaced history only has to name the restatement and the old part.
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

// noteUndone keeps the values that an undone restatement stated in the history of the restored parts, so that screening
// still sees them. The receiver is the version that the undo made.
func (v *version) noteUndone() {
	a := v.undoes.amendment
	restored := v.parts()
	var added []Part
	for _, p := range v.undoes.parts() {
		switch old, continues := a.oldPart(p, restored); {
		case p.Unlisted || a.keepsNew(p): // the restatement gave this part no source that the restored part lacks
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
	// No restored part corresponds to a line that the restatement added, so placePasts gives its history to all parts.
	if len(added) > 0 {
		v.unplaced = append(v.unplaced, a.undonePast(added))
	}
}

// emptyPast returns a replaced history that names the amendment and the parts that it replaced, but does not yet lead
// to the sources and documents of those parts.
func (a *Amendment) emptyPast(replaced []Part) badPast {
	past := Component{support: &support{amendment: a, replaced: replaced}}
	past.addAmendments(a)
	return badPast{past}
}

// undonePast returns a replaced history that has only the sources which an undone restatement stated for some parts.
func (a *Amendment) undonePast(stated []Part) badPast {
	past := a.emptyPast(stated)
	for _, p := range stated {
		for _, c := range p.Components {
			past.support.from = append(past.support.from, &support{at: p.at, source: c.support.source})
		}
	}
	return past
}

// addTo gives a replaced history to each component of the heirs. Unlike passTo, addTo keeps any replaced history that
// the same event has already given them.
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

// takeLateDoubts copies the disputed flag and the alternative origins that late documents gave a replaced component.
// from may be nil. Without this step, a buyer could restate the goods to get a milder screening verdict on a supplier's
// late answer.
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

// placePasts gives each replaced history that has no heir yet, which is listed in v.unplaced, to all parts of the
// version.
//
// A piece that consists only of set items has no part of its own. Its replaced histories then stay in v.unplaced, from
// version to version, until the piece gets a part. They are also added to v.lent, which never shrinks. Whenever set
// items are read as parts of this piece, partsWithPasts adds the histories in v.lent to them. So dropping the last line
// of a piece ends no warning.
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

// partsWithPasts returns the parts of the items that are set in a piece, each with the replaced histories that
// placePasts listed for them. The components are copies, so a set item that is read by itself does not have those
// histories.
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

// KeepsDates reports whether the dates and locations from before the amendment still count for the part. They do if the
// part kept its origin, or if the amendment was undone.
func (f Former) KeepsDates() bool { return f.Amendment.IsUndone() || f.Amendment.keepsOld(f.Part) }

// AmendedLine names a part by its line before an amendment. The line 0 stands for all of the goods.
type AmendedLine struct {
	Amendment *Amendment
	Line      int
}

// Continued returns, for each amendment that the material of this part went through, the line that the material was in
// before that amendment. The history of the part may have further replaced parts. The part has inherited their
// warnings, but does not consist of their material.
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

// lineInLot returns the number that a line would have if no line had ever been dropped or removed from the item. Until
// the item is first restated, lineInLot returns the present number (SPEC.md, section 24.7).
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
