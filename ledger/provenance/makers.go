package provenance

import (
	"slices"
	"strings"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file carries the makers of bars to everything that is made of those bars (SPEC.md, section 26.1).

// MakersMax is the greatest number of makers that a component lists.
const MakersMax = 48

// Makers returns the stamps of the makers of all bars in the component's history, in ascending order. If there are more
// than MakersMax, it returns none, and complete is false. Before edition 4 there are no makers.
func (c Component) Makers() (stamps []string, complete bool) {
	if len(c.makers.all()) > MakersMax {
		return nil, false
	}
	return c.makers.all(), true
}

// noteSerials keeps the makers in the serials that an event gives the item, with the item's current version.
func (i *Item) noteSerials(ids []*custodyv1.OutsideId) {
	for _, id := range ids {
		if id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL && id.Issuer != "" && i.graph.Edition >= Edition4 {
			v := i.current()
			v.makers = joinMakers(v.makers, freeze([]string{id.Issuer}))
		}
	}
}

// stamp gives all components of the version the makers in its own serials.
func (v *version) stamp() {
	if v.makers.items == nil {
		return
	}
	giveMakers(v.parts(), v.makers)
}

// passHiddenMakers gives the heirs of an amendment the makers of all earlier parts that list none. Otherwise an owner
// could drop a line of metal, leave its makers with a stone, and add the metal again.
func passHiddenMakers(before *version, heirs []Part) {
	var hidden frozen[string]
	for _, part := range before.parts() {
		if !part.ListsMakers() {
			for _, c := range part.Components {
				hidden = joinMakers(hidden, c.makers)
			}
		}
	}
	giveMakers(heirs, hidden)
}

// ListsMakers reports whether a summary lists the makers of the part's components.
func (p Part) ListsMakers() bool {
	return p.Unlisted || p.Matter.Material == custodyv1.Material_MATERIAL_METAL
}

func giveMakers(parts []Part, makers frozen[string]) {
	for _, part := range parts {
		for n := range part.Components {
			part.Components[n].makers = joinMakers(part.Components[n].makers, makers)
		}
	}
}

// joinMakers returns the union of two sets of stamps. It keeps only one stamp beyond MakersMax, which shows that the
// set is incomplete, so that a long history of melts stays cheap.
func joinMakers(a, b frozen[string]) frozen[string] {
	switch {
	case a == b || b.items == nil:
		return a
	case a.items == nil:
		return b
	}
	all := merged(a.all(), b.all(), strings.Compare)
	return freeze(slices.Clip(all[:min(len(all), MakersMax+1)]))
}
