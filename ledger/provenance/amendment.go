package provenance

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Record is all that is stated of goods at one time.
type Record struct {
	Matter rules.Matter
	Described
	Lines []*custodyv1.Description // of Matter.Bill, in its order; nil for a line without one
}

// RecordOf returns what a registration, or the goods of an amendment, state.
func RecordOf(goods *custodyv1.ItemRegister) Record {
	return Record{rules.Registered(ledger.ItemID{}, goods), ofRegistration(goods), descriptionsOf(goods.Bill)}
}

// lineDescription returns an empty description for a line without one.
func (r Record) lineDescription(line int) *custodyv1.Description {
	if line > len(r.Lines) || r.Lines[line-1] == nil {
		return &custodyv1.Description{}
	}
	return r.Lines[line-1]
}

// Amendment is the record of an item before and after it was stated anew (SPEC.md, sections 19.10 and 19.12).
type Amendment struct {
	Event         *Event
	Before, After Record

	revised *revised // nil for a plain amendment
}

// Keeps reports whether a line of the old bill, from 1, is unchanged, and so keeps its documents and dates.
func (a *Amendment) Keeps(line int) bool { return line > 0 && a.LeavesUnchanged(line) }

// hasSameLine reports whether a line of the old bill equals a line of the new one.
func (a *Amendment) hasSameLine(oldLine, newLine int) bool {
	before, after := a.Before.Matter, a.After.Matter
	if min(oldLine, newLine) < 1 || oldLine > len(before.Bill) || newLine > len(after.Bill) || before.Count != after.Count {
		return false
	}
	return sameLine(before.Bill[oldLine-1], after.Bill[newLine-1]) &&
		proto.Equal(a.Before.lineDescription(oldLine), a.After.lineDescription(newLine))
}

// sameLine compares the matter of two lines, however it was weighed or counted.
func sameLine(a, b rules.Line) bool {
	return a.Material == b.Material && a.Form == b.Form && a.Nature == b.Nature && a.Stage == b.Stage &&
		a.Species == b.Species && a.Mass == b.Mass && a.Count == b.Count && a.Metal == b.Metal && a.Fineness == b.Fineness &&
		slices.Equal(a.Composition, b.Composition) && slices.Equal(a.Treatments, b.Treatments) && slices.Equal(a.Origin, b.Origin)
}

// keepsOld reports whether a part from before the amendment keeps its origin.
func (a *Amendment) keepsOld(p Part) bool {
	if p.Unlisted {
		return a.keepsUnlisted()
	}
	return a.KeepsOriginOf(p.Line)
}

// keepsNew reports whether a part from after the amendment has kept its origin.
func (a *Amendment) keepsNew(p Part) bool {
	if p.Line == 0 {
		return a.keepsOld(p)
	}
	old := a.lineBefore(p.Line)
	return old > 0 && a.KeepsOriginOf(old)
}

func (a *Amendment) keepsUnlisted() bool {
	before, after := a.Before.Matter, a.After.Matter
	isAllOfPiece := len(before.Bill) == 0
	mayGrow := before.Mass != 0 && (after.Mass == 0 || after.Mass > before.Mass)
	if a.IsRevision() && isAllOfPiece && mayGrow {
		return false
	}
	return before.Incomplete && after.Incomplete && before.Count == after.Count
}

// Amendment returns what the event amended, or nil if it is no amendment or an undo. The amended item is the first
// that the event names; the others are the pieces around that item.
func (e *Event) Amendment() *Amendment { return e.amendment }

// AmendedAfter returns the item's first amendment after an entry, or nil.
func (i *Item) AmendedAfter(index uint64) *Amendment {
	for _, a := range i.Amendments {
		if a.Event.Index > index {
			return a
		}
	}
	return nil
}

// Lot is a registered item together with all that was split off it.
type Lot struct {
	Registered  *Item
	Amendments  []*Amendment // of any of its items, by entry; see Amendment.SpeaksOfLot
	Corrections []*Event     // the registrant's corrections and downgrades of items that it could amend, by entry
}

func (i *Item) noteInLot(correction *Event) {
	if i.Amendable && i.Lot != nil {
		i.Lot.Corrections = append(i.Lot.Corrections, correction)
	}
}

// lotOf returns the lot of a new item, or nil if it was neither registered nor split off.
func lotOf(item *Item) *Lot {
	if item.Begins() {
		return &Lot{Registered: item}
	}
	if whole := item.partedFrom(); whole != nil {
		return whole.Lot
	}
	return nil
}

// amend replaces the description of an item whose new matter is already entered.
func (b *Builder) amend(event *Event, body *custodyv1.Amend) {
	item := event.Named[0]
	if event.IsUndo() {
		item.undo(event)
		return
	}
	before := item.current().from[0]
	a := &Amendment{Event: event, Before: Record{before.matter, item.Described, before.descriptions}}
	item.Amendments = append(item.Amendments, a)
	item.current().amendment = a
	event.amendment = a
	b.graph.lastSuperseding = event.Index

	item.Described = ofRegistration(body.Goods)
	item.Acquisition = a.Before.Acquisition
	item.Corrections = a.Before.Corrections
	for _, earlier := range item.Amendments {
		for _, id := range earlier.Before.OutsideIDs {
			if id.Struck != nil {
				item.strike(id.OutsideID, id.Struck)
			}
		}
	}
	a.After = Record{item.Matter, item.Described, item.current().descriptions}
	if body.Revision != nil {
		a.revised = RevisionBetween(a.Before, a.After, body.Revision.Dropped).revised
		a.revised.described = a.Before.Described
		a.revised.hadOtherOwner = item.hadOwnerOtherThan(event.Party, ledger.NoLink)
	}
	if a.SpeaksOfLot() {
		item.Lot.Amendments = append(item.Lot.Amendments, a)
	}
	item.notePlaces(event, a.Before.Described)
	item.noteSerials(body.Goods.OutsideIds)
	item.inheritPlaces(a)
}

// carryAmended derives the components of an amended version. A part that keeps its origin is made of its earlier state.
// Any other part begins like a registered one, and inherits the history of the replaced parts.
func (v *version) carryAmended(a *Amendment) {
	before := v.from[0]
	var kept []Component
	if a.KeepsOriginOf(0) {
		kept = before.components
	}
	v.components = v.carry(0, v.matter, mixOf(kept))
	for n, line := range v.matter.Bill {
		v.lines = append(v.lines, v.carry(n+1, line, mixOf(before.bill(v.lineBefore(n+1)))))
	}
	if a.keepsUnlisted() {
		v.unlisted = v.carry(0, unlisted, mixOf(before.unlisted))
	} else if v.matter.Incomplete {
		v.unlisted = v.carry(0, unlisted, mixOf(nil))
	}

	if a.IsRevision() {
		v.noteRevised(a)
	}

	// Find the replaced parts, and the heirs of their history.
	replaced := slices.DeleteFunc(before.parts(), a.keepsOld)
	heirs := slices.DeleteFunc(v.parts(), a.keepsNew)
	if len(replaced) > 0 && (len(heirs) == 0 || heirs[0].Unlisted) { // lines were only dropped
		heirs = v.parts()
	}
	if len(replaced) > 0 && len(heirs) == 0 { // only set items remain; see placePasts
		v.unplaced = []badPast{a.badPast(before, replaced, nil)}
		return
	}
	passHiddenMakers(before, heirs)
	dropsLines := a.IsRevision() && len(a.revised.oldLines) < len(before.lines)
	if dropsLines || !slices.EqualFunc(before.parts(), v.parts(), func(a, b Part) bool { return sameMaterial(a.Matter, b.Matter) }) {
		a.badPast(before, replaced, heirs).passTo(heirs)
		return
	}
	for len(heirs) > 0 { // no line became another material, so an heir inherits only from its own material
		first := heirs[0]
		isOther := func(p Part) bool { return !sameMaterial(p.Matter, first.Matter) }
		alike := slices.DeleteFunc(slices.Clone(heirs), isOther)
		a.badPast(before, slices.DeleteFunc(slices.Clone(replaced), isOther), alike).passTo(alike)
		heirs = slices.DeleteFunc(heirs, func(p Part) bool { return !isOther(p) })
	}
}

func sameMaterial(x, y rules.Matter) bool {
	return x.Material == y.Material && x.Species == y.Species && MainMetal(x) == MainMetal(y)
}

// badPast is a replaced history: the history of the parts that an amendment replaced, collected in one component. It
// counts against its heirs, and never in their favor.
type badPast struct{ Component }

// passTo makes the replaced history that of each component of the heirs.
func (past badPast) passTo(heirs []Part) {
	for _, heir := range heirs {
		for n := range heir.Components {
			c := &heir.Components[n]
			c.support.superseded = past.support
			c.takeDoubts(past)
		}
	}
}

// takeDoubts copies the disputed flag, the amendments, the makers and the alternative origins of a replaced history to a component.
func (c *Component) takeDoubts(past badPast) {
	c.Disputed = c.Disputed || past.Disputed
	c.amendments = joined(c.amendments, past.amendments)
	c.makers = joinMakers(c.makers, past.makers)
	c.takeLateDoubts(past.late)
	c.alternatives = joined(c.alternatives, past.alternatives)
}

// joined returns the elements of a, followed by those of b that a lacks. Neither has repeats.
func joined[T comparable](a, b frozen[T]) frozen[T] {
	if a.items == nil || b.items == nil || a == b {
		return cmp.Or(a, b)
	}
	return freeze(withoutRepeats(slices.Concat(a.all(), b.all())))
}

// withoutRepeats keeps the first of equal elements. It modifies the list.
func withoutRepeats[T comparable](list []T) []T {
	seen := make(map[T]bool, len(list))
	return slices.DeleteFunc(list, func(element T) bool {
		isRepeat := seen[element]
		seen[element] = true
		return isRepeat
	})
}

// badPast collects the history of the replaced parts. Each of their origins that no heir records becomes an alternative
// origin.
func (a *Amendment) badPast(before *version, replaced, heirs []Part) badPast {
	stillRecorded := map[rules.Source]bool{}
	for _, heir := range heirs {
		for _, c := range heir.Components {
			stillRecorded[c.Source] = true
		}
	}
	past := a.emptyPast(replaced)
	var alternatives []rules.Source
	var previous Component // lines that were amended together share their lists
	for _, part := range replaced {
		for _, old := range part.Components {
			past.support.from = append(past.support.from, old.support)
			past.Disputed = past.Disputed || old.Disputed
			past.makers = joinMakers(past.makers, old.makers)
			if old.amendments != previous.amendments {
				past.amendments = joined(past.amendments, old.amendments)
			}
			if a.IsRevision() {
				past.takeLateDoubts(old.late)
			}
			if old.alternatives != previous.alternatives {
				alternatives = append(alternatives, old.alternatives.all()...)
			}
			if s := old.Said(); !stillRecorded[s] && s.Countries+s.Producer+s.Refiner != "" {
				alternatives = append(alternatives, s)
			}
			previous = old
		}
	}
	past.alternatives = freeze(withoutRepeats(alternatives))
	if len(replaced) == 0 && len(heirs) > 0 { // an added line was in the piece all along
		past.support.from = before.historyOfWhole()
	}
	return past
}

// historyOfWhole returns the versions of a piece and of its lot, with the documents that name no line.
func (v *version) historyOfWhole() (list []*support) {
	for ; ; v = v.from[0] {
		s := &support{at: v, source: &rules.Source{}}
		for _, a := range v.attestations {
			if a.Attest.BillLine == 0 {
				s.filed = append(s.filed, filing{a, true})
			}
		}
		if list = append(list, s); len(v.from) == 0 {
			return list
		}
	}
}

func (c *Component) addAmendments(list ...*Amendment) {
	for _, a := range list {
		if !slices.Contains(c.amendments.all(), a) {
			c.amendments = freeze(append(c.amendments.all(), a))
		}
	}
}

// Former is a part as it was recorded until an amendment changed or dropped it. If the amendment was undone, it is
// the part as that amendment stated it.
type Former struct {
	Part
	Amendment *Amendment
	// Partly means that the amended goods were since mixed with others.
	Partly bool
}

// Former returns the replaced parts in the history of the component, by entry.
func (c Component) Former() (list []Former) {
	for _, r := range c.Replacements() {
		for n := range r.Len() {
			list = append(list, r.At(n))
		}
	}
	return list
}

// Replacement is the parts that one amendment replaced together. It is equal for all their heirs, so that callers
// can share the work on it.
type Replacement struct {
	past   *support
	partly bool
}

// Replacements returns the result of Former in groups.
func (c Component) Replacements() (list []Replacement) {
	for _, at := range c.digest().amended {
		list = append(list, Replacement{at, !slices.Contains(c.amendments.all(), at.amendment)})
	}
	slices.SortStableFunc(list, func(a, b Replacement) int {
		return cmp.Compare(a.past.amendment.Event.Index, b.past.amendment.Event.Index)
	})
	return list
}

// Len returns the number of replaced parts.
func (r Replacement) Len() int { return len(r.past.replaced) }

// At returns a replaced part, counted from 0.
func (r Replacement) At(n int) Former { return Former{r.past.replaced[n], r.past.amendment, r.partly} }
