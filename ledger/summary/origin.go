package summary

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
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
	s := Origin{
		Source:        o.Said(),
		Micrograms:    o.Micrograms,
		Alloying:      o.Metal != provenance.MainMetal(part),
		Harvested:     part.Material == custodyv1.Material_MATERIAL_PEARL,
		RefinedBy:     o.RefinedBy(),
		Level:         o.Level,
		Word:          WordOf(o.Word()),
		ProducerLevel: o.ProducerLevel,
		ProducerWord:  WordOf(o.ProducerWord()),
		Disputed:      o.Disputed,
		Downgraded:    o.GrownBy() != nil,
		Alternatives:  o.Alternatives,
	}
	s.SeveralLots = len(s.Word.Issuers) > 1 && o.SeveralLots()
	s.addPapers(o)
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

func (o *Origin) addPapers(from provenance.Origin) {
	const answer = custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
	papers := from.Papers()
	if from.Reported != nil {
		papers = append(papers, from.Reported.Document)
	}
	for _, d := range papers {
		if !slices.Contains(o.Papers, d.Attest.Kind) {
			o.Papers = append(o.Papers, d.Attest.Kind)
		}
		o.Supplied = o.Supplied || d.Attest.Kind == answer && provenance.Stated(d.Attest).Kind != 0
	}
	slices.Sort(o.Papers)
	o.Answered = slices.Contains(o.Papers, answer) || slices.ContainsFunc(from.Warnings, func(w provenance.Warning) bool {
		d := w.Document
		return w.Code == provenance.WarningContrary && d != nil && d.Stands() && d.Attest.Kind == answer
	})
}

func without(values []string, others ...string) (rest []string) {
	if len(values) > 0 && !slices.ContainsFunc(others, func(v string) bool { return slices.Contains(values, v) }) {
		return slices.Clip(values)
	}
	for _, v := range values {
		if !slices.Contains(others, v) {
			rest = append(rest, v)
		}
	}
	return rest
}

// Word says whose word a claim rests on.
type Word struct {
	Basis     provenance.Basis `json:"basis"`
	Issuers   []Issuer         `json:"issuers,omitempty"`   // if Basis is provenance.BasisIssuer
	Documents []Document       `json:"documents,omitempty"` // that have this basis
}

// Issuer is an accredited party.
type Issuer struct {
	Name         string   `json:"name"`
	Associations []string `json:"accredited_by"`
}

// Document stands for Count documents of one kind, basis and issuer.
type Document struct {
	Kind  custodyv1.DocumentKind `json:"kind"`
	Basis provenance.Basis       `json:"basis"`
	// Issuer is the name on the document or, of an accredited party's own, that party. It never names a supplier.
	Issuer string `json:"issuer,omitempty"`
	// ConfirmedByOther means that the accredited party that confirmed a copy is not the issuer on it.
	ConfirmedByOther bool `json:"confirmed_by_other,omitempty"`
	Count            int  `json:"count"`
}

// WordOf returns w without ids.
func WordOf(w provenance.Word) Word {
	word := Word{Basis: w.Basis}
	for _, issuer := range w.Issuers {
		word.Issuers = append(word.Issuers, Issuer{issuer.Name, issuer.Associations})
	}
	word.Documents = countDocuments(w.Documents, documentOf)
	return word
}

func documentOf(a *provenance.Attestation) Document {
	d := Document{Kind: a.Attest.Kind, Basis: a.Basis, Count: 1}
	switch {
	case a.Attest.Own && len(a.Issuers()) > 0:
		d.Issuer = a.Issuers()[0].Name
	case !a.Attest.Own && !vocabulary.IsCommercial(d.Kind):
		d.Issuer = a.Attest.Issuer
		d.ConfirmedByOther = a.Basis == provenance.BasisIssuer && a.NamesOther(a.Issuers()...)
	}
	return d
}

// countDocuments adds up equal documents, in the order in which they first appear.
func countDocuments[T any](all []T, describe func(T) Document) (list []Document) {
	positions := map[Document]int{}
	for _, one := range all {
		d := describe(one)
		count := d.Count
		d.Count = 0
		at, known := positions[d]
		if !known {
			at = len(list)
			positions[d] = at
			list = append(list, d)
		}
		list[at].Count += count
	}
	return list
}
