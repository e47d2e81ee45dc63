package report

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// growthPercentMax is by how much goods may grow in all without being listed.
	growthPercentMax = 2
	// growthEntriesMax bounds Growth.Entries.
	growthEntriesMax = 200
)

// growthTracker finds goods whose weight grew through amendments and reweighings.
//
// It keeps a baseline only for goods whose weight was ever changed: what they would weigh without those changes. The
// baseline passes through splits, merges, cuts and melts in proportion to weight, so small raises add up whatever is
// done between them. A piece's stones and its metal are followed apart, because either can grow within one gross weight.
type growthTracker struct {
	baselines map[portion]*baseline
	listed    []*listing
}

// portion is the stones or the metal of an item, without the items that are set in it.
type portion struct {
	item    ledger.ItemID
	isStone bool
}

type baseline struct {
	original uint64
	weight   uint64 // the last one that was known
	lost     uint64 // metal that was taken off this very item and went into no other, so an amendment may give it back
	raises   *raise
	isRaised bool      // in the period, by the entry that made the item or a later one
	listing  *listing  // of goods that this item was made from
	undone   *baseline // what an undo of the last restatement restores
}

// raise is an entry that raised a weight. Parts share the raises of the goods that they were made from.
type raise struct {
	previous                *raise
	entry, firstEntry       uint64
	amendments, reweighings int // up to and including this one
}

type listing struct {
	portion
	original, weight uint64
	raises           *raise
	isReplaced       bool // by the listing of a part that grew further
}

func newGrowthTracker() *growthTracker { return &growthTracker{baselines: map[portion]*baseline{}} }

// apply takes an event and the state before it.
func (t *growthTracker) apply(a provenance.Applied, before rules.View, inPeriod bool) {
	switch body := a.Event.Body.(type) {
	case *custodyv1.Amend:
		t.amend(a, body, before, inPeriod)
	case *custodyv1.Reweigh, *custodyv1.Reenter:
		for _, after := range a.Changes.Matters {
			old, _ := before.Matter(after.Item)
			t.change(old, after, step{entry: a.Index, inPeriod: inPeriod})
		}
	case *custodyv1.Specify:
		// Filling in a weight is no growth, unless an amendment has erased a lower weight before.
		after := a.Changes.Matters[0]
		if t.follows(after.Item) {
			old, _ := before.Matter(after.Item)
			t.change(old, after, step{entry: a.Index, inPeriod: inPeriod, isAmendment: true})
		}
	case *custodyv1.Transform:
		lost := t.lostAfter(a, body)
		t.transform(a, body.Balances, before, inPeriod)
		t.keepLost(a, lost)
	case *custodyv1.Accept: // of a part, which divides the goods
		t.transform(a, nil, before, inPeriod)
	case *custodyv1.ItemVoid:
		t.forget(ledger.ItemID(body.Item.Item))
	}
}

func (t *growthTracker) follows(item ledger.ItemID) bool {
	return t.baselines[portion{item, true}] != nil || t.baselines[portion{item, false}] != nil
}

func (t *growthTracker) forget(item ledger.ItemID) {
	delete(t.baselines, portion{item, true})
	delete(t.baselines, portion{item, false})
}

func (t *growthTracker) amend(a provenance.Applied, body *custodyv1.Amend, before rules.View, inPeriod bool) {
	id := ledger.ItemID(body.Item.Item)
	item, _ := before.Item(id)
	switch {
	case item.Amendable && !item.Offered:
		// The registrant has done nothing with the goods yet, and could as well void them and register them anew.
		t.forget(id)
	case body.Revision.GetKind() == custodyv1.RevisionKind_REVISION_KIND_UNDO:
		for _, p := range []portion{{id, true}, {id, false}} {
			if b := t.baselines[p]; b != nil && b.undone != nil {
				t.baselines[p] = b.undone
			} else {
				delete(t.baselines, p)
			}
		}
	default:
		old, _ := before.Matter(id)
		after := a.Changes.Matters[slices.IndexFunc(a.Changes.Matters, func(m rules.Matter) bool { return m.Item == id })]
		t.change(old, after, step{entry: a.Index, inPeriod: inPeriod, isAmendment: true})
	}
}

// step is an entry that may change an item's weight.
type step struct {
	entry                 uint64
	inPeriod, isAmendment bool
}

// change follows an item from one record of its matter to the next.
func (t *growthTracker) change(old, next rules.Matter, s step) {
	// Lines that complete a bill were in the piece all along.
	continued := next
	if old.Incomplete && len(next.Bill) > len(old.Bill) {
		continued.Bill = next.Bill[:len(old.Bill)]
	}
	oldStones, newStones := weightOf(old, true), weightOf(continued, true)
	for _, p := range []portion{{old.Item, true}, {old.Item, false}} {
		was, is, whole := weightOf(old, p.isStone), weightOf(continued, p.isStone), weightOf(next, p.isStone)

		// 1. Begin a baseline at the first change of a known weight, and remember what an undo restores.
		b := &baseline{original: was, weight: was}
		if known := t.baselines[p]; known != nil {
			known.undone = nil
			*b = *known
			b.undone = known
		} else if was == 0 || was == is {
			continue
		}
		t.baselines[p] = b
		if is == 0 || whole == 0 {
			continue // the weight is unknown for now
		}

		// 2. Metal that is calculated from a weighed total gains what the stones lose, and that is no growth.
		excused := uint64(0)
		if !p.isStone && newStones > 0 && newStones < oldStones && is > b.weight {
			excused = min(is-b.weight, oldStones-newStones)
		}

		// 3. Neither is metal that the item gets back after its own loss, as when a sizing is undone.
		if s.isAmendment && is > b.weight+excused {
			givenBack := min(b.lost, is-b.weight-excused)
			b.lost -= givenBack
			excused += givenBack
		}
		if is > b.weight+excused {
			b.raises = b.raises.then(s)
			b.isRaised = b.isRaised || s.inPeriod
		}
		b.original += excused + whole - is
		b.weight = whole
	}
}

// then returns the raises with one more. r may be nil.
func (r *raise) then(s step) *raise {
	next := raise{firstEntry: s.entry}
	if r != nil {
		next = *r
	}
	next.previous, next.entry = r, s.entry
	if s.isAmendment {
		next.amendments++
	} else {
		next.reweighings++
	}
	return &next
}

// scales is by how much the goods that an event made weighed more, or less, than those that it used.
// Such a difference is a reweighing too.
type scales struct{ gain, shortfall uint64 }

func (t *growthTracker) transform(a provenance.Applied, balances []*custodyv1.Balance, before rules.View, inPeriod bool) {
	if len(a.Changes.Matters) == 0 {
		return
	}
	isFollowed := slices.ContainsFunc(a.Event.Names(), t.follows)
	for _, isStone := range []bool{true, false} {
		var differ scales
		for _, b := range balances {
			if telling.IsStone(b.Material) == isStone {
				differ.gain += b.GainMicrograms
				differ.shortfall += b.ShortfallMicrograms
			}
		}
		if isFollowed || differ != (scales{}) {
			t.passOn(a, before, isStone, differ, step{entry: a.Index, inPeriod: inPeriod})
		}
	}
}

// lostAfter returns baseline.lost for the items that an event changes. An event that makes an item ends all of it,
// because the metal may have gone into that item.
func (t *growthTracker) lostAfter(a provenance.Applied, body *custodyv1.Transform) map[ledger.ItemID]uint64 {
	if body.Process != custodyv1.Process_PROCESS_REWORK || len(body.Outputs) > 0 {
		return nil
	}
	lost := map[ledger.ItemID]uint64{}
	for _, after := range a.Changes.Matters {
		if b := t.baselines[portion{after.Item, false}]; b != nil {
			lost[after.Item] = b.lost
		}
	}
	for _, filing := range body.Filings {
		lost[ledger.ItemID(filing.Item.Item)] += filing.Micrograms
	}
	if body.LineLoss != nil {
		lost[ledger.ItemID(body.Inputs[0].Item)] += body.LineLoss.Micrograms
	}
	return lost
}

// keepLost stores the result of lostAfter, once the event has passed the baselines on.
func (t *growthTracker) keepLost(a provenance.Applied, lost map[ledger.ItemID]uint64) {
	for _, after := range a.Changes.Matters {
		metal, weight := portion{after.Item, false}, weightOf(after, false)
		if lost[after.Item] == 0 || weight == 0 {
			continue
		}
		if t.baselines[metal] == nil {
			t.baselines[metal] = &baseline{original: weight, weight: weight}
		}
		t.baselines[metal].lost = lost[after.Item]
	}
}

// passOn gives the baselines of the goods that an event used up or changed to the goods that it made or left.
func (t *growthTracker) passOn(a provenance.Applied, before rules.View, isStone bool, differ scales, s step) {
	// 1. Add up what goes in. Grown goods are listed now, because a merge would hide them among other goods.
	var weightIn, original uint64
	var mostGrown *baseline
	inputs := usedUp(a)
	for _, id := range inputs {
		p := portion{id, isStone}
		b := t.baselines[p]
		if b == nil {
			matter, _ := before.Matter(id)
			weight := weightOf(matter, isStone)
			weightIn, original = weightIn+weight, original+weight
			continue
		}
		t.list(p, b)
		delete(t.baselines, p)
		if len(inputs) > 1 { // what one lot has lost does not excuse the growth of another
			b.original = min(b.original, b.weight)
		}
		weightIn, original = weightIn+b.weight, original+b.original
		if mostGrown == nil || b.gain() > mostGrown.gain() {
			mostGrown = b
		}
	}
	var inherited baseline
	if mostGrown != nil {
		inherited = baseline{raises: mostGrown.raises, listing: mostGrown.listing}
	}

	// 2. What the scales show more is growth. Material from outside the ledger, such as an alloy, is not.
	if differ.gain > differ.shortfall {
		inherited.raises, inherited.isRaised = inherited.raises.then(s), s.inPeriod
	}
	weightIn += differ.gain
	weightIn -= min(weightIn, differ.shortfall)
	var weightOut uint64
	for _, m := range a.Changes.Matters {
		weightOut += weightOf(m, isStone)
	}
	if weightOut > weightIn {
		weightIn, original = weightOut, original+weightOut-weightIn
	}

	// 3. Share the baseline out.
	for _, m := range a.Changes.Matters {
		if weight := weightOf(m, isStone); weight > 0 && original != weightIn {
			high, low := bits.Mul64(original, weight)
			share, _ := bits.Div64(high, low, weightIn)
			b := inherited
			b.original, b.weight = max(share, 1), weight
			t.baselines[portion{m.Item, isStone}] = &b
		}
	}
}

// usedUp returns the items that an event names, and that it consumes or changes. A stone that is only set is not one.
func usedUp(a provenance.Applied) []ledger.ItemID {
	affected := map[ledger.ItemID]bool{}
	for _, item := range a.Changes.Items {
		affected[item.ID] = item.Status == rules.Consumed
	}
	for _, m := range a.Changes.Matters {
		affected[m.Item] = true
	}
	return slices.DeleteFunc(slices.Clone(a.Event.Names()), func(id ledger.ItemID) bool { return !affected[id] })
}

func (b *baseline) gain() uint64 { return b.weight - min(b.weight, b.original) }

// list adds goods to the result if they were raised in the period, and have grown by more than scales may differ.
func (t *growthTracker) list(p portion, b *baseline) {
	hasGrown := b.gain() > b.original*growthPercentMax/100 && !rules.WithinTolerance(b.original, b.weight)
	if !b.isRaised || !hasGrown {
		return
	}
	if b.listing != nil {
		b.listing.isReplaced = true
	}
	b.listing = &listing{portion: p, original: b.original, weight: b.weight, raises: b.raises}
	t.listed = append(t.listed, b.listing)
}

// finish returns the grown goods, those that grew by the largest factor first.
func (t *growthTracker) finish() []Growth {
	for p, b := range t.baselines {
		t.list(p, b)
	}

	// An item whose stones and metal both grew is listed for its stones.
	byItem := map[ledger.ItemID]Growth{}
	for _, l := range t.listed {
		if !l.isReplaced && (l.isStone || !byItem[l.item].IsStone) {
			byItem[l.item] = l.growth()
		}
	}
	grown := slices.AppendSeq([]Growth{}, maps.Values(byItem))
	slices.SortFunc(grown, func(a, b Growth) int { return cmp.Or(cmp.Compare(b.factor(), a.factor()), cmp.Compare(a.Item, b.Item)) })
	return grown
}

func (l *listing) growth() Growth {
	g := Growth{
		Item: l.item.String(), IsStone: l.isStone, Before: l.original, After: l.weight,
		Amendments: l.raises.amendments, Reweighings: l.raises.reweighings,
	}
	for r := l.raises; r.previous != nil && len(g.Entries) < growthEntriesMax-1; r = r.previous {
		g.Entries = append(g.Entries, r.entry)
	}
	g.Entries = append(g.Entries, l.raises.firstEntry)
	slices.Reverse(g.Entries)
	return g
}

func (g Growth) factor() float64 { return float64(g.After) / float64(g.Before) }

// weightOf returns the weight of an item's own stones, or of all else. It is 0 if there are none, or if a weight is unknown.
func weightOf(m rules.Matter, isStone bool) (total uint64) {
	parts := m.Bill
	if m.Form != custodyv1.Form_FORM_PIECE {
		parts = []rules.Matter{m}
	}
	for i := range parts {
		if telling.IsStone(parts[i].Material) != isStone {
			continue
		}
		if parts[i].Mass == 0 {
			return 0
		}
		total += parts[i].Mass
	}
	return total
}
