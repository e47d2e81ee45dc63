package telling

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The check page has the same words in js/opinions.js.

const (
	codeUntreated = "N"
	noneReported  = "no treatment reported"
)

// Opinions returns sentences on what laboratories say of the stones of an item, and on who states "not treated".
// Conflicting opinions stand side by side. Every output that describes goods prints all of them.
func Opinions(s *summary.Summary) (sentences []string) {
	for i, part := range s.Parts {
		for _, text := range opinionsOf(s, part) {
			if s.Matter.Form == custodyv1.Form_FORM_PIECE {
				text = Capital(stoneLabel(s, i)) + ": " + text
			}
			sentences = addOnce(sentences, text)
		}
	}
	return sentences
}

// stoneLabel names a part, with its position if another part has the same name.
func stoneLabel(s *summary.Summary, at int) string {
	label := PartNameOf(s.Parts[at])
	for i, other := range s.Parts {
		if i != at && len(s.Parts[at].Reports) > 0 && PartNameOf(other) == label {
			return fmt.Sprintf("%s (part %d)", label, at+1)
		}
	}
	return label
}

func opinionsOf(s *summary.Summary, part summary.Part) (sentences []string) {
	if slices.Contains(part.Treatments(), codeUntreated) {
		sentences = append(sentences, "“Not treated” is a seller's statement.")
	}
	for _, r := range part.Reports {
		sentences = append(sentences, opinionSentence(r, part))
	}
	if part.ReportsOmitted > 0 {
		sentences = append(sentences, fmt.Sprintf("Further reports that are not listed here, and may disagree: %d.", part.ReportsOmitted))
	}
	if issuers := unlistedIssuers(s, part); len(issuers) > 0 {
		text := "Reports on file: " + List(issuers, "and") + ". Their findings are not available here."
		if others := otherStatedOrigins(part); len(others) > 0 { // they may also come from invoices and corrections, so no laboratory is named
			text += " Also stated as its origin: " + strings.Join(others, "; ") + "."
		}
		sentences = append(sentences, text)
	}
	return sentences
}

func issuerName(d summary.Document) string { return cmp.Or(d.Issuer, "an unnamed laboratory") }

func opinionSentence(r summary.Report, part summary.Part) string {
	var findings []string
	if len(r.Countries) > 0 {
		findings = append(findings, "from "+Names{InWords: true}.Countries(joinWords(r.Countries...), "or"))
	}
	if len(r.Treatments) > 0 {
		findings = append(findings, reportedTreatments(r, part))
	}
	d := r.Document
	title := joinWords(DocumentNameOf(summary.Document{Kind: d.Kind}), numberClause(r.Number))
	text := fmt.Sprintf("Opinion of %s, in %s: %s.", issuerName(d), title, strings.Join(findings, "; "))
	isSigned := d.Basis == provenance.BasisIssuer
	switch {
	case r.Own && isSigned:
		return text
	case r.Own:
		return text + " No accreditation stands behind the report."
	case isSigned && d.ConfirmedByOther:
		return text + " As entered by a seller; another accredited issuer confirmed the copy."
	case isSigned:
		return text + " As entered by a seller; an accredited issuer confirmed the copy."
	}
	return text + " As entered by a seller; check the report with the laboratory."
}

func numberClause(number string) string {
	if number == "" {
		return ""
	}
	return "with number " + number
}

// reportedTreatments never lets "no treatment reported" stand alone beside a recorded or found treatment.
func reportedTreatments(r summary.Report, part summary.Part) string {
	if !slices.Contains(r.Treatments, codeUntreated) {
		return TreatmentWords(r.Treatments)
	}
	recorded := slices.DeleteFunc(slices.Clone(part.Matter.Treatments), func(code string) bool { return code == codeUntreated })
	var contrary []string
	if len(recorded) > 0 {
		contrary = append(contrary, "the record says "+TreatmentWords(recorded))
	}
	if len(part.FoundTreatments) > 0 {
		contrary = append(contrary, "another document says "+TreatmentWords(part.FoundTreatments))
	}
	if len(contrary) > 0 {
		return noneReported + ", but " + List(contrary, "and") + " (the stone may have been treated before or after this report)"
	}
	return noneReported + " (see the report for its scope)"
}

// unlistedIssuers names the issuers of a stone's reports if the summary has none of their findings: in version 2, for a
// parcel, or after a recut. A diamond's grading report is left to GradingOf.
func unlistedIssuers(s *summary.Summary, part summary.Part) (issuers []string) {
	if len(part.Reports) > 0 || part.ReportsOmitted > 0 || !IsStone(part.Matter.Material) {
		return nil
	}
	mayGradeTreatment := !s.ListsReports && part.Matter.Material == custodyv1.Material_MATERIAL_GEM
	for _, d := range part.Documents {
		if isOriginReport(d) || mayGradeTreatment && d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT {
			issuers = addOnce(issuers, issuerName(d))
		}
	}
	return issuers
}

func isOriginReport(d summary.Document) bool {
	return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
}

// otherStatedOrigins returns the other origins of a part in words, without those that only a slip stated.
func otherStatedOrigins(part summary.Part) (places []string) {
	for _, o := range part.Origins {
		for _, other := range o.Alternatives {
			isSlip := slices.ContainsFunc(strings.Fields(other.Countries), func(c string) bool { return slices.Contains(o.Slips.Countries, c) })
			if other.Countries != "" && !isSlip {
				places = addOnce(places, Names{InWords: true}.Countries(other.Countries, "or"))
			}
		}
	}
	return places
}

// TreatmentByReports says what stands for the treatment of a stone that has none on record, if reports bear on it.
// Otherwise it returns "".
func TreatmentByReports(s *summary.Summary, part summary.Part) string {
	switch {
	case len(part.Treatments()) > 0:
		return ""
	case slices.ContainsFunc(part.Reports, func(r summary.Report) bool { return slices.Contains(r.Treatments, codeUntreated) }):
		return noneReported
	case !s.ListsReports && len(unlistedIssuers(s, part)) > 0:
		return "not recorded (see the report)"
	}
	return ""
}

// isOpinion reports whether an origin rests on nothing but laboratories' opinions from the stone alone.
func isOpinion(w summary.Word) bool {
	return len(w.Documents) > 0 && !slices.ContainsFunc(w.Documents, func(d summary.Document) bool { return !isOriginReport(d) })
}

// whoSaysOrigin is WhoSaysOf for the word of an origin.
func whoSaysOrigin(w summary.Word) string {
	switch {
	case !isOpinion(w):
		return WhoSaysOf(w)
	case w.Basis == provenance.BasisIssuer:
		return "in the opinion of " + SayerOf(w, Seller)
	}
	return "in a laboratory's opinion, " + WhoSaysOf(w)
}
