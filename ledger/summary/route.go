package summary

import (
	"cmp"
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
	// Replaced has the countries that were corrected, withdrawn or voided. They still count in screening.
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
		all.join(part.Route)
	}
	return all
}

func (r *Route) join(other Route) {
	for i, list := range r.lists() {
		*list = joinSets(*list, *other.lists()[i])
	}
}

func (r *Route) addStage(s stage) {
	s.visit(func(item *provenance.Item, events []*provenance.Event) {
		r.addPlaces(s, item)
		r.addEvents(item, events)
	})
	for _, span := range s.spans {
		r.Businesses = union(r.Businesses, businesses(s.Graph(), span)...)
	}
}

func (r record) route() Route {
	route := r.course.route
	for _, d := range r.history.Documents {
		if past := d.Past(); past != nil {
			route.addPast(past, r.history.Supports(d))
		}
	}
	return route
}

// businesses returns the countries of the owners that are not consumers.
func businesses(g *provenance.Graph, span provenance.Span) (countries []string) {
	for _, share := range span.Title {
		if o := ownerOf(g, share.Owner); o.Role != Consumer {
			countries = append(countries, o.Country)
		}
	}
	return countries
}

// addPlaces adds the places of a stage's item, or of a piece around it.
func (r *Route) addPlaces(s stage, item *provenance.Item) {
	d, ever := item.DescribedBefore(s.left)
	stated := []string{d.ProcessedIn, d.CustomsOrigin, d.ExportedFrom}
	if len(d.Corrections) > 0 {
		stated = slices.Concat(ever.ProcessedIn, ever.CustomsOrigin, ever.ExportedFrom)
	}
	for _, a := range (point{item, s.left}).undone() {
		undone := []string{a.After.ProcessedIn, a.After.CustomsOrigin, a.After.ExportedFrom}
		stated = append(stated, without(undone, a.Before.ProcessedIn, a.Before.CustomsOrigin, a.Before.ExportedFrom)...)
	}
	for _, a := range (stage{Item: item, left: s.left}).amendments() {
		if item == s.Item || a.IsRevision() {
			stated = append(stated, a.Before.ProcessedIn, a.Before.CustomsOrigin, a.Before.ExportedFrom)
		}
	}
	if item == s.Item {
		// The places of worked goods do not replace those of what the goods were made of.
		if a := s.restated; a != nil && a.Event.Named[0].ID != item.ID && a.Event.Named[0].Lot != nil {
			d.ProcessedIn = cmp.Or(a.After.ProcessedIn, d.ProcessedIn)
			d.CustomsOrigin = cmp.Or(a.After.CustomsOrigin, d.CustomsOrigin)
			d.ExportedFrom = cmp.Or(a.After.ExportedFrom, d.ExportedFrom)
		}
	}
	r.ProcessedIn = union(r.ProcessedIn, d.ProcessedIn)
	r.CustomsOrigin = union(r.CustomsOrigin, d.CustomsOrigin)
	r.ExportedFrom = union(r.ExportedFrom, d.ExportedFrom)
	r.Replaced = union(r.Replaced, without(stated, d.ProcessedIn, d.CustomsOrigin, d.ExportedFrom)...)
}

func (r *Route) addEvents(item *provenance.Item, events []*provenance.Event) {
	for _, span := range item.Voided {
		if span.Title[0].Owner.Outside != nil && slices.Contains(events, span.From) {
			r.Replaced = union(r.Replaced, businesses(item.Graph(), span)...)
		}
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
