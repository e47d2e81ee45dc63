package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// This file follows the parts of amended goods through their party's later fixes (SPEC.md, section 22.11).

// followUpsMax bounds the follow-ups of one amendment.
const followUpsMax = 256

// offBill is the position of a followed part whose line has been dropped.
const offBill = -1

// fix is a provenance.Fix with the values of its parts.
type fix struct {
	provenance.Fix
	pairing
	before, after           []traits
	wholeBefore, wholeAfter traits
}

func fixesOf(item *provenance.Item) (list []*fix) {
	for _, f := range item.Fixes() {
		before, after := partTraits(f.Before), partTraits(f.After)
		paired := pairParts(f.Event.Amendment(), before, after)
		list = append(list, &fix{f, paired, before, after, itemTraits(f.Before), itemTraits(f.After)})
	}
	return list
}

// followUp is a fix, with the previous fix of the same goods.
type followUp struct {
	*fix
	previous *fix
}

// followUps returns the follow-ups of an amendment, by entry. These are the same party's later fixes of the amended
// item. If the amendment can warn its registered lot, the fixes of everything that was parted from the item since count
// too.
func (cache *Cache) followUps(first *fix) (list []followUp) {
	type branch struct {
		item     *provenance.Item
		previous *fix
	}
	for open := []branch{{first.Event.Named[0], first}}; len(open) > 0; open = open[1:] {
		item, chain := open[0].item, []*fix{open[0].previous}
		for _, f := range cache.fixes.get(item, fixesOf) {
			if f.Event.Index <= first.Event.Index {
				continue
			}
			if f.Event.Party == first.Event.Party && f.OfLot == first.OfLot {
				list = append(list, followUp{f, chain[len(chain)-1]})
				chain = append(chain, f)
			} else if f.Event.Amendment() != nil {
				break
			}
		}
		for _, out := range item.Outputs {
			isParted := out.Item.Lot == item.Lot && out.Item.MadeBy == out.By
			if first.OfLot && isParted && out.By.Index > first.Event.Index {
				later, _ := slices.BinarySearchFunc(chain, out.By.Index, compareToEntry)
				open = append(open, branch{out.Item, chain[later-1]})
			}
		}
	}
	slices.SortFunc(list, func(a, b followUp) int { return compareToEntry(a.fix, b.Event.Index) })
	return list[:min(len(list), followUpsMax)]
}

func compareToEntry(f *fix, index uint64) int { return cmp.Compare(f.Event.Index, index) }

// followedPart has the values that a part, or an item as a whole, has had since an amendment.
type followedPart struct {
	was        traits   // before the amendment; nil if that added the part
	states     []traits // after the amendment, and after each follow-up that changed the part
	wasDropped bool     // by the amendment
	isGone     bool     // it was dropped, and not listed again
}

func (p *followedPart) latest() traits { return p.states[len(p.states)-1] }

// update applies a follow-up: it takes the values that the follow-up changes, and those that have been empty since the
// amendment. The other values stay, because a follow-up on another item of the lot may have changed them.
func (p *followedPart) update(before, after traits) {
	state := slices.Clone(p.latest())
	for n := range state {
		if before[n] != after[n] || state[n].value == "" && p.states[0][n].value == "" {
			state[n] = after[n]
		}
	}
	if !slices.Equal(state, p.latest()) {
		p.states = append(p.states, state)
	}
}

// trail is what became of the goods of an amendment.
type trail struct {
	whole *followedPart
	parts []*followedPart
}

// trailOf follows the parts of an amendment through its follow-ups. It returns nil if there are no follow-ups, or if
// neither the amendment nor any follow-up is a restatement.
func (cache *Cache) trailOf(a *provenance.Amendment) *trail {
	item := a.Event.Named[0]
	if !a.IsRevision() && !slices.ContainsFunc(item.Lot.Amendments, (*provenance.Amendment).IsRevision) {
		return nil
	}
	fixes := cache.fixes.get(item, fixesOf)
	at, _ := slices.BinarySearchFunc(fixes, a.Event.Index, compareToEntry)
	first := fixes[at]
	later := cache.followUps(first)
	isRevision := func(f followUp) bool { return f.Event.Amendment().IsRevision() }
	if len(later) == 0 || !a.IsRevision() && !slices.ContainsFunc(later, isRevision) {
		return nil
	}

	t := &trail{whole: &followedPart{states: []traits{first.wholeAfter}}}
	positions := map[*fix][]int{} // of the parts after each fix
	add := func(position int, part *followedPart) {
		t.parts = append(t.parts, part)
		positions[first] = append(positions[first], position)
	}
	for _, pair := range first.pairs {
		add(pair.after, &followedPart{was: first.before[pair.before], states: []traits{first.after[pair.after]}})
	}
	for _, n := range first.dropped {
		add(offBill, &followedPart{was: first.before[n], wasDropped: true, isGone: true})
	}
	for _, n := range first.added {
		add(n, &followedPart{states: []traits{first.after[n]}})
	}
	for _, f := range later {
		t.whole.update(f.wholeBefore, f.wholeAfter)
		if lostLine := len(f.before) < len(f.previous.after); !lostLine { // else bench work has renumbered the lines
			positions[f.fix] = t.advance(f.fix, positions[f.previous])
		}
	}
	return t
}

// advance applies a fix to the parts at some positions, and returns their new positions.
func (t *trail) advance(f *fix, positions []int) (next []int) {
	moved := slices.Repeat([]int{offBill}, len(f.before))
	for _, pair := range f.pairs {
		moved[pair.before] = pair.after
	}
	added := slices.Clone(f.added)
	for n, at := range positions {
		part := t.parts[n]
		if at != offBill && moved[at] != offBill {
			part.update(f.before[at], f.after[moved[at]])
			next = append(next, moved[at])
			continue
		}

		// A line that the fix adds can take the place of a dropped one.
		heir := slices.IndexFunc(added, func(line int) bool { return part.was == nil || part.was.hasMaterialOf(f.after[line]) })
		if heir < 0 {
			part.isGone = part.isGone || at != offBill
			next = append(next, offBill)
			continue
		}
		part.isGone = false
		part.states = append(part.states, f.after[added[heir]])
		next = append(next, added[heir])
		added = slices.Delete(added, heir, heir+1)
	}
	return next
}
