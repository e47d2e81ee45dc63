package provenance

import (
	"cmp"
	"slices"
)

// SlipFinder is Component.Slips for many components. It reads the past of lines that were amended together only once.
type SlipFinder struct {
	IsSlip func(*Event) bool
	pasts  map[slipVisit]Mentions
}

type slipVisit struct {
	*support
	replaced bool // as a slip
}

// Of returns the slips of a component.
func (finder *SlipFinder) Of(c Component) Mentions {
	if c.support == nil {
		return Mentions{}
	}
	firm := finder.firm(slipVisit{c.support, false}, true)
	// A document on a whole piece may name the country of another line. If only an undone restatement stated that
	// country for this component, the country must stay a slip.
	if slices.ContainsFunc(c.digest().amended, func(at *support) bool { return at.amendment.IsUndone() }) {
		firm = firm.without(firm.without(c.everWithoutUndone()))
	}
	return c.digest().ever.without(firm)
}

func (finder *SlipFinder) firmOfPast(past slipVisit) Mentions {
	if finder.pasts == nil {
		finder.pasts = map[slipVisit]Mentions{}
	}
	if _, known := finder.pasts[past]; !known {
		finder.pasts[past] = finder.firm(past, false)
	}
	return finder.pasts[past]
}

// firm returns what a history states apart from its slips. With sharesPast, it caches the first past that it meets.
func (finder *SlipFinder) firm(top slipVisit, sharesPast bool) (firm Mentions) {
	isSlip := finder.IsSlip
	seen := map[slipVisit]bool{}
	for open := []slipVisit{top}; len(open) > 0; open = open[1:] {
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
			open = append(open, slipVisit{cmp.Or(below.same, below), at.replaced || corrected})
		}
		if old := at.superseded; old != nil {
			past := slipVisit{old, at.replaced || isSlip(old.amendment.Event)}
			if sharesPast {
				firm.join(finder.firmOfPast(past))
				sharesPast = false
			} else {
				open = append(open, past)
			}
		}
	}
	firm.sort()
	return firm
}

// everWithoutUndone returns what was ever stated about the component, other than by a restatement that was undone.
func (c Component) everWithoutUndone() Mentions {
	var standing []*support
	c.support.walk(func(at *support) {
		if at.at == nil || !at.at.amendment.IsUndone() {
			standing = append(standing, at)
		}
	})
	return c.support.at.item.graph.digest(standing).ever
}
