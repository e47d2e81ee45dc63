package provenance

import (
	"cmp"
	"slices"
)

// Slips returns the countries and names that only slips stated. The function is asked about documents, and about the events
// that replaced a record.
func (c Component) Slips(isSlip func(*Event) bool) Mentions {
	if c.support == nil {
		return Mentions{}
	}
	type visit struct {
		*support
		replaced bool // as a slip
	}
	var firm Mentions
	seen := map[visit]bool{}
	for open := []visit{{c.support, false}}; len(open) > 0; open = open[1:] {
		at := open[0]
		if seen[at] {
			continue
		}
		seen[at] = true
		if at.source != nil && !at.replaced {
			firm.add(*at.source)
		}
		for _, f := range at.filed {
			if f.main && !f.Unconfirmed && !isSlip(f.Event) {
				firm.add(f.source())
				firm.join(f.pastNews())
			}
		}
		// A widened origin does not call the earlier one wrong, so that one stays.
		corrected := slices.ContainsFunc(at.warnings, func(w Warning) bool { return w.Code == WarningDowngraded && isSlip(w.Event) })
		for _, below := range at.from {
			open = append(open, visit{cmp.Or(below.same, below), at.replaced || corrected})
		}
		if old := at.superseded; old != nil {
			open = append(open, visit{old, at.replaced || isSlip(old.amendment.Event)})
		}
	}
	firm.sort()
	// A document on a whole piece may name the country of another line. That makes no undone value firm.
	if slices.ContainsFunc(c.digest().amended, func(at *support) bool { return at.amendment.IsUndone() }) {
		firm = firm.without(firm.without(c.everWithoutUndone()))
	}
	return c.digest().ever.without(firm)
}

// everWithoutUndone returns what was ever stated about the component, other than by a revision that was undone.
func (c Component) everWithoutUndone() Mentions {
	var standing []*support
	c.support.walk(func(at *support) {
		if at.at == nil || !at.at.amendment.IsUndone() {
			standing = append(standing, at)
		}
	})
	return c.support.at.item.graph.digest(standing).ever
}
