package tradeform

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// PartRoute is the route of one part of some goods.
//
// A summary gives every part the places of the piece around it, even a stone that was set long after the piece had
// been there. So a paper may say of a material only the places that some other part lacks.
type PartRoute struct {
	Own    summary.Route
	Shared summary.Route // by all parts of a piece; empty if the goods have one part
}

// RoutesOf returns the route of each part.
func RoutesOf(s *summary.Summary) []PartRoute {
	routes := make([]PartRoute, len(s.Parts))
	for i := range s.Parts {
		own, shared := placesOf(&routes[i].Own), placesOf(&routes[i].Shared)
		for kind, countries := range placesOf(&s.Parts[i].Route) {
			for _, country := range *countries {
				if isShared(s.Parts, kind, country) {
					*shared[kind] = append(*shared[kind], country)
				} else {
					*own[kind] = append(*own[kind], country)
				}
			}
		}
	}
	return routes
}

func placesOf(r *summary.Route) [6]*[]string {
	return [...]*[]string{&r.ProcessedIn, &r.CustomsOrigin, &r.ExportedFrom, &r.ImportedTo, &r.Businesses, &r.Replaced}
}

// isShared reports whether there are several parts, and all have a country in the same list of placesOf.
func isShared(parts []summary.Part, kind int, country string) bool {
	for i := range parts {
		if !slices.Contains(*placesOf(&parts[i].Route)[kind], country) {
			return false
		}
	}
	return len(parts) > 1
}

// SharedText words the shared places, or returns "" if there are none.
func (r PartRoute) SharedText() string {
	if text := telling.Route(r.Shared); text != "" {
		return "the piece or its materials: " + text
	}
	return ""
}

// String words the part's own places, and then the shared ones.
func (r PartRoute) String() string {
	own, shared := telling.Route(r.Own), r.SharedText()
	if own != "" && shared != "" {
		return own + "; " + shared
	}
	return own + shared
}
