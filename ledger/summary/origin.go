package summary

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Origin says where one component of a part came from, and on whose word (SPEC.md, section 19.1).
type Origin struct {
	// Source is the origin to show: the reported one if there is one, else the recorded one.
	rules.Source
	Micrograms uint64 `json:"micrograms,omitempty"`
	// Alloying marks a metal other than the main one of an alloy.
	Alloying bool `json:"alloying,omitempty"`
	// Harvested marks pearls. The ledger records their countries under the kind "mined", which no output may say.
	Harvested bool `json:"harvested,omitempty"`
	// ReportedAt is when a later document filled in an origin recorded as unknown, in Unix milliseconds.
	ReportedAt uint64 `json:"reported_at_ms,omitempty"`
	// ReportedMonth takes its place in a signed summary. It is the start of the month in UTC.
	ReportedMonth uint64 `json:"reported_month_ms,omitempty"`
	// Recorded is the origin on the record, if that is not Source.
	Recorded *rules.Source `json:"recorded,omitempty"`
	// Mixed has the countries that a report on an origin recorded as unknown must name, since they are in the same lot.
	Mixed []string `json:"mixed,omitempty"`
	// RefinedBy names the accredited refiners that refined all of it on the ledger.
	RefinedBy []string `json:"refined_by,omitempty"`
	// Makers has the stamps in the serials of all bars that it is or was, even of serials that were removed since.
	Makers []string `json:"makers,omitempty"`

	Level         custodyv1.Evidence `json:"level,omitempty"`
	Word          Word               `json:"word,omitzero"`
	ProducerLevel custodyv1.Evidence `json:"producer_level,omitempty"`
	ProducerWord  Word               `json:"producer_word,omitzero"`
	Disputed      bool               `json:"disputed,omitempty"`
	// Downgraded means that it is laboratory-grown by an owner's correction.
	Downgraded bool `json:"downgraded,omitempty"`

	// Alternatives are other origins that were stated for all of it.
	Alternatives []rules.Source `json:"alternatives,omitempty"`
	// Earlier has every other country and name that was ever stated, even if corrected or withdrawn since.
	Earlier provenance.Mentions `json:"earlier,omitzero"`
	// Slips has those of Earlier that only a slip stated, which was put right before any sale or document.
	Slips  provenance.Mentions `json:"slips,omitzero"`
	Former []Former            `json:"former,omitempty"`

	// Papers are the kinds of all documents that bear it out or report it, in ascending order.
	Papers []custodyv1.DocumentKind `json:"papers,omitempty"`
	// Answered means that a supplier's answer about it stands, and Supplied that such an answer gives the origin.
	Answered bool `json:"answered,omitempty"`
	Supplied bool `json:"supplied,omitempty"`
	// SeveralLots means that each of its several issuers may have confirmed only some of it.
	SeveralLots bool `json:"several_lots,omitempty"`
	// Late means that it rests on a document that its first recorder filed after the goods had moved on.
	Late bool `json:"late,omitempty"`
	// LateCountries are those of Source and Earlier that late news names. Slips are left out.
	LateCountries []string `json:"late_countries,omitempty"`
	// SameCountries is set only within a payload; see package signed.
	SameCountries bool `json:"-"`
}

// AlsoNamed returns what a buyer is told of Earlier. Details, screening and statements on sanctions use all of that.
func (o Origin) AlsoNamed() provenance.Mentions { return mentionsWithout(o.Earlier, o.Slips) }

func mentionsWithout(m, others provenance.Mentions) provenance.Mentions {
	return provenance.Mentions{
		Countries:  without(m.Countries, others.Countries...),
		Producers:  without(m.Producers, others.Producers...),
		Refiners:   without(m.Refiners, others.Refiners...),
		RefinerIDs: without(m.RefinerIDs, others.RefinerIDs...),
	}
}

// Unknown reports whether the origin is a gap. A gap is not a concern.
func (o Origin) Unknown() bool { return o.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN }

// Refiners returns the refiners to show: those that refined it on the ledger, or else the one that was stated.
func (o Origin) Refiners() []string {
	if len(o.RefinedBy) > 0 {
		return o.RefinedBy
	}
	return union(nil, o.Refiner)
}

// OriginOf summarizes one component of a part.
func OriginOf(part rules.Matter, o provenance.Origin) Origin {
	return completeOrigin(new(Cache).wordsOf(o), part, o)
}

// wordsOf returns the fields of an origin that take a pass over its documents.
func (cache *Cache) wordsOf(o provenance.Origin) Origin {
	s := Origin{Word: cache.wordOf(o.Word()), ProducerWord: cache.wordOf(o.ProducerWord())}
	s.SeveralLots = len(s.Word.Issuers) > 1 && o.SeveralLots()
	papers := o.Papers()
	if o.Reported != nil {
		papers = append(papers, o.Reported.Document)
	}
	for _, d := range papers {
		if !slices.Contains(s.Papers, d.Attest.Kind) {
			s.Papers = append(s.Papers, d.Attest.Kind)
		}
		s.Supplied = s.Supplied || d.Attest.Kind == supplierAnswer && provenance.Stated(d.Attest).Kind != 0
	}
	slices.Sort(s.Papers)
	return s
}

const supplierAnswer = custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION

// completeOrigin adds the other fields to the result of wordsOf.
func completeOrigin(s Origin, part rules.Matter, o provenance.Origin) Origin {
	s.Source = o.Said()
	s.Micrograms = o.Micrograms
	s.Alloying = o.Metal != provenance.MainMetal(part)
	s.Harvested = part.Material == custodyv1.Material_MATERIAL_PEARL
	s.RefinedBy = o.RefinedBy()
	s.Level = o.Level
	s.ProducerLevel = o.ProducerLevel
	s.Disputed = o.Disputed
	s.Downgraded = o.GrownBy() != nil
	s.Alternatives = o.Alternatives
	s.Answered = slices.Contains(s.Papers, supplierAnswer) || slices.ContainsFunc(o.Warnings, func(w provenance.Warning) bool {
		d := w.Document
		return w.Code == provenance.WarningContrary && d != nil && d.Stands() && d.Attest.Kind == supplierAnswer
	})
	if o.Reported != nil {
		s.ReportedAt = o.Reported.Document.RecordedAt
		s.Recorded = new(o.Source)
	}
	if provenance.Reportable(o.Kind, custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN) {
		s.Mixed = union(nil, o.Mixed(part)...)
	}
	s.Earlier = provenance.Mentions{
		Countries:  without(o.Ever.Countries, strings.Fields(s.Countries)...),
		Producers:  without(o.Ever.Producers, s.Producer),
		Refiners:   without(o.Ever.Refiners, s.Refiners()...),
		RefinerIDs: without(o.Ever.RefinerIDs, s.RefinerID),
	}
	return s
}

// without returns the values that are not among others. The result may share their memory.
func without(values []string, others ...string) []string {
	if slices.ContainsFunc(others, func(v string) bool { return slices.Contains(values, v) }) {
		values = slices.DeleteFunc(slices.Clone(values), func(v string) bool { return slices.Contains(others, v) })
	}
	if len(values) == 0 {
		return nil
	}
	return slices.Clip(values)
}
