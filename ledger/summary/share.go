package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// withShares replaces the origin of each mixed component with its shares (SPEC.md, section 26.10).
func (r record) withShares(whole []Origin, mistaken []uint64) []Origin {
	if !r.cache.lateNews || !slices.ContainsFunc(r.Origins, func(o provenance.Origin) bool { return o.Shares() != nil }) {
		return whole
	}
	var all []Origin
	for i, o := range whole {
		start := len(all)
		for _, from := range r.Origins[i].Shares() {
			share := r.originFrom(from, r.cache.wordsOf(from), i, mistaken)
			share.Makers, share.Former = o.Makers, o.Former
			all = append(all, share)
		}
		if len(all) == start {
			all = append(all, o)
		}
		dropNamesOfOtherShares(all[start:])
	}
	if len(all) > ledger.OriginComponentsMax {
		return whole
	}
	return all
}

// dropNamesOfOtherShares takes from the earlier names of each share of a metal those that another share shows, if
// screening weighs them at least as heavily there. It ignores the country of recycled metal, for example. Stones keep
// all names, because a rule may exempt a share for its small size.
func dropNamesOfOtherShares(shares []Origin) {
	if len(shares) < 2 || shares[0].Metal == 0 {
		return
	}
	var shown provenance.Mentions
	for _, o := range shares {
		names := rules.Source{Refiner: o.Refiner, RefinerID: o.RefinerID}
		if o.Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED || o.Kind == custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT {
			names = o.Source
		}
		shown = shown.Union(provenance.MentionsOf(names))
	}
	for n := range shares {
		o := &shares[n]
		o.Earlier, o.Slips = mentionsWithout(o.Earlier, shown), mentionsWithout(o.Slips, shown)
		o.LateCountries = without(o.LateCountries, without(shown.Countries, strings.Fields(o.Countries)...)...)
	}
}

// continuesComponent reports whether an origin is a further share of the component of the origin before it.
func (p Part) continuesComponent(position int) bool {
	if position == 0 || position >= len(p.Origins) {
		return false
	}
	a, b := &p.Origins[position-1], &p.Origins[position]
	isReported := a.Recorded != nil || b.Recorded != nil
	return isReported && *cmp.Or(a.Recorded, &a.Source) == *cmp.Or(b.Recorded, &b.Source)
}

// isShare reports whether an origin is that of only some of its component.
func (p Part) isShare(position int) bool {
	return p.continuesComponent(position) || p.continuesComponent(position+1)
}

// ComponentOf returns the index of the recorded component that the origin at a position is of.
func (p Part) ComponentOf(position int) (index int) {
	for n := 1; n <= position; n++ {
		if !p.continuesComponent(n) {
			index++
		}
	}
	return index
}

// OriginsOf returns the origin of a recorded component, or its shares. It is empty if there is no such component.
func (p Part) OriginsOf(component int) []Origin {
	start := 0
	for end := 1; end <= len(p.Origins); end++ {
		if p.continuesComponent(end) {
			continue
		}
		if component == 0 {
			return slices.Clip(p.Origins[start:end])
		}
		start, component = end, component-1
	}
	return nil
}

// Components returns the part's origin as it is recorded, without what documents have reported.
func (p Part) Components() (all []rules.Component) {
	for n, o := range p.Origins {
		if !p.continuesComponent(n) {
			all = append(all, rules.Component{Source: *cmp.Or(o.Recorded, &o.Source)})
		}
		all[len(all)-1].Micrograms += o.Micrograms
	}
	return all
}
