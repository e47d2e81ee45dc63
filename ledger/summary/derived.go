package summary

import (
	"slices"
	"strings"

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

// OnePiece returns the summary of one piece of a lot of equal pieces, with average weights. A count that the pieces do
// not divide becomes an estimate. For all other goods it returns s.
func (s *Summary) OnePiece() *Summary {
	pieces := s.Matter.Count
	if s.Matter.Form != custodyv1.Form_FORM_PIECE || pieces < 2 {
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
