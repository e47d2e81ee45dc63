package provenance

import (
	"slices"
	"strings"
	"unicode"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Word says whose word a claim rests on.
type Word struct {
	Basis     Basis
	Issuers   []Issuer       // if Basis is BasisIssuer
	Documents []*Attestation // that have this basis, by entry
}

// Word returns whose word the origin is. Of an unknown origin with a reported producer or refiner, it is the report's.
func (o Origin) Word() Word {
	w := Word{Basis: o.Basis, Issuers: o.Issuers, Documents: o.Papers()}
	w.Documents = slices.DeleteFunc(w.Documents, func(a *Attestation) bool { return !a.confirmsPlace() }) // only its producer
	if r := o.Reported; r != nil {
		if w.Basis == BasisNone {
			w.Basis, w.Issuers = r.Basis, r.Issuers
		}
		isReport := func(a *Attestation) bool { return a.Event == r.Document.Event } // perhaps in its late form
		w.Documents = ordered(append(slices.DeleteFunc(w.Documents, isReport), r.Document))
	}
	w.Documents = slices.DeleteFunc(w.Documents, func(a *Attestation) bool { return a.Basis != w.Basis })
	return w
}

// ProducerWord returns whose word the producer is. Only documents that name the producer count; without one it is the seller's.
func (o Origin) ProducerWord() Word {
	producer := o.Said().Producer
	if producer == "" {
		return Word{}
	}
	w := Word{Basis: max(o.ProducerBasis, BasisSeller), Documents: o.Papers()}
	if o.Producer == "" {
		w.Documents, w.Issuers = []*Attestation{o.Reported.Document}, o.Reported.Issuers
	}
	w.Documents = slices.DeleteFunc(w.Documents, func(a *Attestation) bool { return a.Basis != w.Basis || !sameName(a.Attest.Producer, producer) })
	for _, a := range w.Documents {
		w.Issuers = joinIssuers(w.Issuers, a.Issuers())
	}
	return w
}

// Word returns whose word the document is.
func (a *Attestation) Word() Word { return Word{a.Basis, a.Issuers(), []*Attestation{a}} }

// Grading says whose word the grades and the report number of a stone are.
type Grading struct {
	Report *Attestation // the grading report with the strongest basis that stands; nil if none does
	Number Word
	Grades Word
	// Regraded: a correction changed the grades, and no report was filed on the present ones.
	Regraded bool
}

// Grading returns who says so of the part's grades and report number.
func (p Part) Grading() Grading {
	g := Grading{Number: Word{Basis: BasisSeller}, Grades: Word{Basis: BasisSeller}}
	if p.Unlisted {
		return g
	}
	for _, a := range p.reports() {
		if (p.Line != 0 || p.Item.mayHaveReport(a.Attest.Number)) && (g.Report == nil || a.Basis >= g.Report.Basis) {
			g.Report = a
		}
	}
	since := uint64(0)
	if g.Report != nil {
		g.Number, since = g.Report.Word(), g.Report.Index
	}
	g.Regraded = p.Line == 0 && p.Item.regradedSince(since)
	// An issuer that confirms a copy has seen neither the stone nor the grades that the seller typed.
	unseen := g.Number.Basis == BasisIssuer && (!g.Report.Attest.Own || g.Report.Level(custodyv1.Claim_CLAIM_IDENTITY) == unspecified)
	if !g.Regraded && !unseen {
		g.Grades = g.Number
	}
	return g
}

// mayHaveReport is false if the item is registered with other report numbers: a report says nothing about those.
func (i *Item) mayHaveReport(number string) bool {
	isReport := func(id OutsideID) bool { return id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT }
	return !slices.ContainsFunc(i.OutsideIDs, isReport) || slices.ContainsFunc(i.OutsideIDs, func(id OutsideID) bool { return id.Number == number })
}

// Denier returns the accredited party that denied the copy; ok is false if none did in these entries.
func (a *Attestation) Denier() (issuer Issuer, ok bool) {
	for _, s := range a.signatures.all() {
		if s.event == a.Denied {
			return a.Item.graph.issuer(s), true
		}
	}
	return Issuer{}, false
}

// NamesOther reports whether the document is a copy that names an issuer, and none of these.
func (a *Attestation) NamesOther(issuers ...Issuer) bool {
	named := a.Attest.Issuer
	return !a.Attest.Own && named != "" && !slices.ContainsFunc(issuers, func(i Issuer) bool { return NamesIssuer(named, i.Name) })
}

// minorWords are left out when the names of issuers are compared.
var minorWords = strings.Fields("ag and bv co for gmbh inc limited llc ltd nv of pvt sa the")

// NamesIssuer reports whether the name on a copy is an accredited name or its initials, apart from case,
// punctuation and legal form (SPEC.md section 19.8).
func NamesIssuer(named, accredited string) bool {
	wordsOf := func(name string) []string {
		name = strings.ReplaceAll(strings.ToLower(name), ".", "")
		words := strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) })
		return slices.DeleteFunc(words, func(word string) bool { return slices.Contains(minorWords, word) })
	}
	key, words := strings.Join(wordsOf(named), ""), wordsOf(accredited)
	var initials []rune
	for _, word := range words {
		initials = append(initials, []rune(word)[0])
	}
	return key != "" && (key == strings.Join(words, "") || len(words) > 1 && key == string(initials))
}
