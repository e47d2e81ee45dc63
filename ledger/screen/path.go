package screen

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// path gives the steps by which a component came: from the first registration that
// names one of the mining countries, or if none does may have brought it, to the part.
func (e entries) path(c provenance.Component, mined []string) []Step {
	part := e.part
	in := map[*provenance.Item]bool{}
	for _, item := range c.Path() {
		in[item] = true
	}
	from := map[*provenance.Item]provenance.Link{}
	open := []*provenance.Item{part.Item}
	seen := map[*provenance.Item]bool{part.Item: true}
	var begins []*provenance.Item
	for len(open) > 0 {
		at := open[0]
		open = open[1:]
		if at.Begins() && (len(in) == 0 || in[at]) && brings(at, c) {
			begins = append(begins, at)
		}
		for _, link := range at.Inputs {
			if !seen[link.Item] && (len(in) == 0 || in[link.Item]) {
				seen[link.Item] = true
				from[link.Item] = provenance.Link{Item: at, By: link.By}
				open = append(open, link.Item)
			}
		}
	}
	first, count := bringer(begins, c, mined)
	if first == nil {
		first = part.Item
	}
	begun := "registered"
	if !first.Begins() {
		begun = "made"
	} else if count > 1 {
		begun = fmt.Sprintf("registered, as one of %d that may have brought it", count)
	}
	steps := []Step{step(first, first.MadeBy, begun)}
	for at := first; at != part.Item; {
		next, ok := from[at]
		if !ok {
			break
		}
		steps = append(steps, step(next.Item, next.By, "made of it"))
		at = next.Item
	}
	if part.Item != e.subject && part.Item.Piece != nil {
		for at := part.Item; at.Piece != nil; at = at.Piece {
			for _, link := range at.Outputs {
				if link.Item == at.Piece {
					steps = append(steps, step(at.Piece, link.By, "set in"))
					break
				}
			}
		}
	}
	return steps
}

// bringer picks the registration that a path begins at and counts those that it might
// as well begin at. Goods that name one of the countries come before goods of which
// the country is not known, and those before goods of other countries.
func bringer(begins []*provenance.Item, c provenance.Component, mined []string) (first *provenance.Item, count int) {
	best := no
	for _, at := range begins {
		named := minedIn(at, c, mined)
		if first == nil || named > best {
			first = at
		}
		if best == no && named > no {
			count = 0
		}
		if best = max(best, named); named > no || best == no {
			count++
		}
	}
	return first, count
}

// minedIn tells whether registered goods say that they may be of one of the countries.
func minedIn(item *provenance.Item, c provenance.Component, countries []string) answer {
	if len(countries) == 0 {
		return no
	}
	got := no
	for _, own := range item.Origin {
		switch {
		case own.Metal != c.Metal && c.Metal != 0:
		case own.Countries == "" && own.Kind != custodyv1.OriginKind_ORIGIN_KIND_RECYCLED:
			got = max(got, maybe)
		case slices.ContainsFunc(strings.Fields(own.Countries), func(country string) bool { return slices.Contains(countries, country) }):
			return yes
		}
	}
	return got
}

// brings tells whether a registered item may have brought any of a component.
func brings(item *provenance.Item, c provenance.Component) bool {
	if item.Matter.Form == custodyv1.Form_FORM_PIECE || len(item.Lot.Amendments)+len(item.Amendments) > 0 {
		return true
	}
	for _, own := range item.Origin {
		if own.Metal != c.Metal && c.Metal != 0 {
			continue
		}
		if own.Source == c.Source || own.Countries == "" || c.Countries == "" || c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN {
			return true
		}
		for _, country := range strings.Fields(own.Countries) {
			if slices.Contains(strings.Fields(c.Countries), country) {
				return true
			}
		}
	}
	return false
}

func step(item *provenance.Item, e *provenance.Event, what string) Step {
	return Step{Item: item.ID, Event: e.ID, Index: e.Index, What: what}
}
