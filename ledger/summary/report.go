package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has all that version 3 adds (SPEC.md, section 25). It is a pass over a finished summary.

// Limits of the lists of reports.
const (
	reportsOfStoneMax = 4
	reportsMax        = 256
)

// Report is a laboratory's opinion of one stone.
type Report struct {
	Document Document `json:"document"`
	// Own means that the issuer filed the report. The findings of a copy are as its filer entered them.
	Own bool `json:"own,omitempty"`
	// Number is empty if it was filed as a commitment, or after the cut-off.
	Number     string   `json:"number,omitempty"`
	Countries  []string `json:"countries,omitempty"`
	Treatments []string `json:"treatments,omitempty"`
	Hash       []byte   `json:"hash"` // see FileHash
}

// addReports lists the reports on the single stones in the summary of an item.
func (s *Summary) addReports(item *provenance.Item) {
	s.ListsReports = true
	if !s.mayHaveReports() {
		return
	}
	type filed struct {
		*provenance.Attestation
		part int
	}
	var all []filed
	for i, part := range item.Parts() {
		isInLot := part.Line > 0 && part.Item.Matter.Count > 1 // a line of equal pieces
		if !s.Parts[i].mayHaveReports() || isInLot {
			continue
		}
		for _, a := range part.OnExactly() {
			hasFindings := len(a.Attest.Countries) > 0 || len(a.Attest.Treatments.GetCodes()) > 0
			if isReport(a.Attest.Kind) && hasFindings && isSingleStone(a.Goods()) {
				all = append(all, filed{a, i})
			}
		}
	}
	slices.SortFunc(all, func(a, b filed) int {
		return cmp.Or(cmp.Compare(precedence(a.Attestation), precedence(b.Attestation)), cmp.Compare(a.Index, b.Index))
	})
	listed := 0
	for _, a := range all {
		p := &s.Parts[a.part]
		if len(p.Reports) == reportsOfStoneMax || listed == reportsMax {
			p.ReportsOmitted++
			continue
		}
		listed++
		p.Reports = append(p.Reports, reportOf(a.Attestation, item))
	}
}

// precedence keeps a seller's copies from crowding out what an accredited issuer has signed.
func precedence(a *provenance.Attestation) int {
	switch {
	case a.Basis != provenance.BasisIssuer:
		return 2
	case !a.Attest.Own:
		return 1
	}
	return 0
}

func reportOf(a *provenance.Attestation, item *provenance.Item) Report {
	r := Report{
		Document: documentOf(a), Own: a.Attest.Own, Countries: a.Attest.Countries, Treatments: a.Attest.Treatments.GetCodes(),
		Hash: FileHash(item.ID, a.Attest.DocumentSha256),
	}
	if a.Index < item.End() { // a later owner's number would let a former owner recognize the stone elsewhere
		r.Number = a.Attest.Number
	}
	return r
}

func isReport(kind custodyv1.DocumentKind) bool {
	return kind == custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT || kind == custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT ||
		kind == custodyv1.DocumentKind_DOCUMENT_KIND_SOURCE_MATCH
}

func isSingleStone(m rules.Matter) bool {
	return isStone(m.Material) && m.Form == custodyv1.Form_FORM_SINGLE
}

// mayHaveReports reports whether a single stone has a document of a kind that version 3 lists. If not, version 3 has no
// reports.
func (s *Summary) mayHaveReports() bool { return slices.ContainsFunc(s.Parts, Part.mayHaveReports) }

func (p Part) mayHaveReports() bool {
	return isSingleStone(p.Matter) && slices.ContainsFunc(p.Documents, func(d Document) bool { return isReport(d.Kind) })
}

// HasReports reports whether a part lists or counts a report.
func (s *Summary) HasReports() bool {
	return slices.ContainsFunc(s.Parts, func(p Part) bool { return len(p.Reports) > 0 || p.ReportsOmitted != 0 })
}
