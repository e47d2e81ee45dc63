package volume

import (
	"maps"
	"math/bits"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// share is what an item accounts for of its registration.
type share struct {
	by    registration
	cells map[Cell]uint64
}

// begin counts goods as a registration or an amendment states them.
func (c *Counter) begin(m rules.Matter, by registration) {
	c.amendable[m.Item] = share{by, map[Cell]uint64{}}
	c.register(m.Item, by, append([]rules.Matter{m}, m.Bill...))
	c.follow(m, by)
}

// amend replaces an item's share.
func (c *Counter) amend(m rules.Matter) {
	old := c.amendable[m.Item]
	c.settle(m.Item, true)
	for cell, mass := range old.cells {
		s := c.cells[cell]
		if s == nil {
			continue
		}
		mass = min(mass, s.parties[old.by.party])
		s.mass -= mass
		if s.parties[old.by.party] -= mass; s.parties[old.by.party] == 0 {
			delete(s.parties, old.by.party)
		}
		if s.mass == 0 {
			delete(c.cells, cell)
		}
	}
	c.begin(m, old.by)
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
		uncounted := func(cell Cell) bool { return whole.cells[cell] == 0 }
		if len(cells) == 0 || slices.ContainsFunc(slices.Collect(maps.Keys(cells)), uncounted) {
			clear(cells)
			for cell, mass := range whole.cells {
				high, low := bits.Mul64(mass, size(m))
				cells[cell], _ = bits.Div64(high, low, total)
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
