package volume

import (
	"math/bits"
	"slices"
	"time"
	"unique"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// share is what an item accounts for of its registration.
type share struct {
	by    registration
	cells weights
}

// begin counts goods as a registration or an amendment states them.
func (c *Counter) begin(m rules.Matter, by registration) {
	c.amendable[m.Item] = share{by: by}
	c.register(m.Item, by, append([]rules.Matter{m}, m.Bill...))
	c.follow(m, by)
}

// amend replaces an item's share.
func (c *Counter) amend(m rules.Matter) {
	old, ok := c.amendable[m.Item]
	if !ok {
		return // the goods were registered before this counter's first event
	}
	c.settle(m.Item, true)
	c.subtract(old)
	c.begin(m, old.by)
}

// revise counts a restatement under rules version 5, or its undo.
func (c *Counter) revise(a provenance.Applied, body *custodyv1.Amend) {
	id := ledger.ItemID(body.Item.Item)
	item := a.Changes.Items[slices.IndexFunc(a.Changes.Items, func(i rules.Item) bool { return i.ID == id })]
	m := a.Changes.Matters[slices.IndexFunc(a.Changes.Matters, func(m rules.Matter) bool { return m.Item == id })]
	present, isAmendable := c.amendable[id]
	isUndo := body.Revision.Kind == custodyv1.RevisionKind_REVISION_KIND_UNDO
	switch {
	case isAmendable && isUndo:
		c.amend(m)
		restored := c.undoable[id] // after a split or a reweighing, the matter does not give the share
		c.amendable[id] = restored
		c.open[id] = registered{restored.by.party, restored.cells}
	case isAmendable:
		c.undoable[id] = present
		c.amend(m)
	case isUndo:
		c.subtract(c.undoable[id])
	default:
		by := registration{party: unique.Make(a.Event.Party), year: time.UnixMilli(int64(a.Event.OccurredAt)).UTC().Year()}
		gained := gainedCells(by, item.Revisions.Before.Matter, m)
		c.undoable[id] = share{by, gained}
		c.count(registered{by.party, gained})
	}
}

// gainedCells returns by how much goods have grown in each cell.
func gainedCells(by registration, before, after rules.Matter) (gained weights) {
	old := cellsOf(by, append([]rules.Matter{before}, before.Bill...))
	for _, now := range cellsOf(by, append([]rules.Matter{after}, after.Bill...)) {
		if was := old.of(now.cell); now.mass > was {
			gained = append(gained, weight{now.cell, now.mass - was})
		}
	}
	return gained
}

// subtract takes a share that was counted out of its cells.
func (c *Counter) subtract(old share) {
	for cell, mass := range old.cells.all {
		s := c.cells[cell]
		if s == nil {
			continue
		}
		party := old.by.party.Value()
		mass = min(mass, s.parties[party])
		s.mass -= mass
		if s.parties[party] -= mass; s.parties[party] == 0 {
			delete(s.parties, party)
		}
		if s.mass == 0 {
			delete(c.cells, cell)
		}
	}
}

// divide passes the share of a lot on to its parts: by their own origins if those were counted, else in proportion.
func (c *Counter) divide(a provenance.Applied) {
	if len(a.Changes.Matters) == 0 {
		return
	}
	whole, ok := c.amendable[a.Event.Names()[0]]
	if !ok {
		return
	}
	var total uint64
	for _, m := range a.Changes.Matters {
		total += size(m)
	}
	for _, m := range a.Changes.Matters {
		cells := cellsOf(whole.by, append([]rules.Matter{m}, m.Bill...))
		uncounted := func(w weight) bool { return whole.cells.of(w.cell) == 0 }
		if len(cells) == 0 || slices.ContainsFunc(cells, uncounted) {
			cells = slices.Clone(whole.cells)
			for i := range cells {
				high, low := bits.Mul64(cells[i].mass, size(m))
				cells[i].mass, _ = bits.Div64(high, low, total)
			}
		}
		c.amendable[m.Item] = share{whole.by, cells}
	}
}

// size is what a lot is divided by: the count of pieces, or else the mass.
func size(m rules.Matter) uint64 {
	if m.Form == custodyv1.Form_FORM_PIECE {
		return uint64(max(m.Count, 1))
	}
	return m.Mass
}
