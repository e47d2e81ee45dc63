package summary

import (
	"reflect"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has readers' views of a summary. No signed byte depends on it.

// WithPlaces returns a copy whose parts also have a declarant's countries of manufacture and export; either may be "".
// They count against the goods as recorded ones do, and close no gap.
func (s *Summary) WithPlaces(madeIn, exportedFrom string) *Summary {
	if madeIn+exportedFrom == "" {
		return s
	}
	with := *s
	with.Parts = slices.Clone(s.Parts)
	add := func(country string, lists ...*[]string) {
		for _, list := range lists {
			*list = joinSets(*list, strings.Fields(country))
		}
	}
	for i := range with.Parts {
		p := &with.Parts[i]
		add(madeIn, &p.Route.CustomsOrigin, &p.Screening.CustomsOrigin.Countries)
		add(exportedFrom, &p.Route.ExportedFrom, &p.Screening.ExportedFrom.Countries)
	}
	return &with
}

// ContradictsTariff reports whether a stone cannot stand under a tariff code of six or more digits. A diamond with grades
// or a laboratory's report is neither industrial nor unsorted.
func (p Part) ContradictsTariff(code string) bool {
	m, d := p.Matter, p.Description
	if len(code) < 6 || !isStone(m.Material) {
		return false
	}
	isReport := func(id rules.OutsideID) bool {
		return id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT
	}
	graded := d.GetColour()+d.GetClarity()+d.GetCut() != "" || slices.ContainsFunc(p.Numbers, isReport) ||
		slices.ContainsFunc(p.Documents, func(d Document) bool { return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT })
	if graded && (strings.HasPrefix(code, "71022") || strings.HasPrefix(code, "710210")) {
		return true
	}
	goods := vocabulary.HSGoods{Material: m.Material, Form: m.Form, Nature: m.Nature, Stage: m.Stage, Species: m.Species}
	return vocabulary.CheckHS(code[:6], goods) != nil
}

// OnePiece returns the summary of one piece of a lot of equal pieces or findings, with average weights. A count that the pieces do
// not divide becomes an estimate. For all other goods it returns s.
func (s *Summary) OnePiece() *Summary {
	pieces := s.Matter.Count
	if s.Matter.Form != custodyv1.Form_FORM_PIECE && s.Matter.Form != custodyv1.Form_FORM_PART || pieces < 2 {
		return s
	}
	one := *s
	one.Matter = share(s.Matter, pieces)
	one.Parts = slices.Clone(s.Parts)
	for i, p := range s.Parts {
		one.Parts[i].Matter = share(p.Matter, pieces)
		one.Parts[i].Origins = slices.Clone(p.Origins)
		for j := range p.Origins {
			one.Parts[i].Origins[j].Micrograms /= uint64(pieces)
		}
	}
	return &one
}

func share(m rules.Matter, pieces uint32) rules.Matter {
	if m.Count%pieces != 0 {
		m.CountBasis = custodyv1.CountBasis_COUNT_BASIS_ESTIMATED
	}
	m.Count = (m.Count + pieces/2) / pieces
	m.Mass /= uint64(pieces)
	m.Composition = slices.Clone(m.Composition)
	for i, c := range m.Composition { // rounded up, so that the fineness does not drop below a stamp
		m.Composition[i].Micrograms = (c.Micrograms + uint64(pieces) - 1) / uint64(pieces)
	}
	return m
}

// TakeLateNews adds to a summary of entries the origins, owners, places and reports of a signed one of version 2 or later.
// If that has other parts, as after a repair, it adds only the countries of late news and of the route.
func (s *Summary) TakeLateNews(signed *Summary) {
	if slices.ContainsFunc(signed.Concerns, Concern.IsRestatement) {
		s.restated = signed
	}
	if s.LateNews = signed.LateNews; !s.LateNews {
		return
	}
	sameParts := slices.EqualFunc(s.Parts, signed.Parts, func(a, b Part) bool {
		return a.Line == b.Line && a.Matter.Material == b.Matter.Material && len(a.Origins) == len(b.Components()) && a.Matter.Mass == b.Matter.Mass
	})
	if sameParts {
		s.ListsReports = signed.ListsReports
	}
	for i := range s.Parts {
		p := &s.Parts[i]
		if sameParts {
			p.takeLateNews(signed.Parts[i])
			continue
		}
		for _, other := range signed.Parts {
			if MaterialOf(other.Matter) == MaterialOf(p.Matter) {
				p.AddLateCountries(other.LateCountries())
				p.joinPlaces(other)
				s.lateOriginOmitted = s.lateOriginOmitted || slices.ContainsFunc(other.Origins, func(o Origin) bool { return o.Late })
			}
		}
	}
}

// AddLateCountries names countries beside each origin of the part's main material. It changes no slice of the part.
func (p *Part) AddLateCountries(countries []string) {
	if len(countries) == 0 {
		return
	}
	p.Origins = slices.Clone(p.Origins)
	for n := range p.Origins {
		if o := &p.Origins[n]; !o.Alloying {
			o.LateCountries = union(o.LateCountries, countries...)
			o.Earlier.Countries = union(o.Earlier.Countries, without(countries, strings.Fields(o.Countries)...)...)
			o.Slips.Countries = without(o.Slips.Countries, countries...)
		}
	}
}

func (p *Part) takeLateNews(signed Part) {
	var all []Origin
	for n, own := range p.Origins {
		start, shares := len(all), signed.OriginsOf(n)
		for _, share := range shares {
			o := share
			if len(shares) == 1 && !o.Late && FindingOf(o.Source).equal(FindingOf(own.Source)) {
				o = own // the entries have its exact day, and all its issuers
				o.Disputed, o.Alternatives, o.Slips, o.LateCountries = share.Disputed, share.Alternatives, share.Slips, share.LateCountries
			}
			o.Former = own.Former
			o.Makers = joinSets(share.Makers, own.Makers)
			o.Earlier = mentionsWithout(share.Earlier.Union(own.Earlier), provenance.MentionsOf(o.Source))
			all = append(all, o)
		}
		dropNamesOfOtherShares(all[start:])
	}
	p.Origins = append(p.Origins[:0], all...)
	p.joinPlaces(signed)
	p.Chains, p.Documents = signed.Chains, signed.Documents
	p.Reports, p.ReportsOmitted = signed.Reports, signed.ReportsOmitted
}

func (p *Part) joinPlaces(signed Part) {
	p.Route.join(signed.Route)
	p.Screening.Hands = joinSets(p.Screening.Hands, signed.Screening.Hands)
	for i, place := range p.Screening.Places() {
		place.Countries = joinSets(place.Countries, signed.Screening.Places()[i].Countries)
	}
}

func (f Finding) equal(other Finding) bool { return reflect.DeepEqual(f, other) }

// HasLateNews reports whether late news gives the origin, or names a country for it.
func (o Origin) HasLateNews() bool { return o.Late || len(o.LateCountries) > 0 }

// LateCountries returns those of all origins of the part, in ascending order.
func (p Part) LateCountries() (countries []string) {
	for _, o := range p.Origins {
		countries = joinSets(countries, o.LateCountries)
	}
	return countries
}
