package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Route has the countries, other than those of mining, of goods and of what they were made of. Each list is ascending.
type Route struct {
	ProcessedIn   []string `json:"processed_in,omitempty"`
	CustomsOrigin []string `json:"customs_origin,omitempty"`
	ExportedFrom  []string `json:"exported_from,omitempty"` // as registered, or by a border crossing
	ImportedTo    []string `json:"imported_to,omitempty"`
	Businesses    []string `json:"businesses_in,omitempty"` // that made or owned the goods
	// Replaced has the countries that corrections replaced. They still count in screening.
	Replaced []string `json:"replaced,omitempty"`
}

func (r *Route) lists() [6]*[]string {
	return [...]*[]string{&r.ProcessedIn, &r.CustomsOrigin, &r.ExportedFrom, &r.ImportedTo, &r.Businesses, &r.Replaced}
}

// Countries returns every country of the route, in ascending order.
func (r Route) Countries() (all []string) {
	for _, list := range r.lists() {
		all = union(all, *list...)
	}
	return all
}

// Route returns the routes of all parts together.
func (s *Summary) Route() (all Route) {
	for _, part := range s.Parts {
		for i, list := range all.lists() {
			*list = union(*list, *part.Route.lists()[i]...)
		}
	}
	return all
}

func routeOf(stages []stage) (r Route) {
	for _, s := range stages {
		s.visit(r.add)
		for _, span := range s.spans {
			for _, share := range span.Title {
				if o := ownerOf(s.Graph(), share.Owner); o.Role != Consumer {
					r.Businesses = union(r.Businesses, o.Country)
				}
			}
		}
	}
	return r
}

func (r *Route) add(item *provenance.Item, events []*provenance.Event) {
	r.ProcessedIn = union(r.ProcessedIn, item.ProcessedIn)
	r.CustomsOrigin = union(r.CustomsOrigin, item.CustomsOrigin)
	r.ExportedFrom = union(r.ExportedFrom, item.ExportedFrom)
	if len(item.Corrections) > 0 {
		ever := item.Places()
		all := slices.Concat(ever.ProcessedIn, ever.CustomsOrigin, ever.ExportedFrom)
		r.Replaced = union(r.Replaced, without(all, item.ProcessedIn, item.CustomsOrigin, item.ExportedFrom)...)
	}
	for _, e := range events {
		switch body := e.Body.(type) {
		case *custodyv1.BorderCross:
			r.ExportedFrom = union(r.ExportedFrom, body.From)
			r.ImportedTo = union(r.ImportedTo, body.To)
		case *custodyv1.Transform:
			r.ProcessedIn = union(r.ProcessedIn, body.Country)
			r.Businesses = union(r.Businesses, item.Graph().Parties[e.Party].Country)
		}
	}
}
