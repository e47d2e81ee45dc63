package telling

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Warning says in one sentence what speaks against goods. It names no business but an accredited issuer.
func (n Names) Warning(w provenance.Warning) string {
	if w.Advisory != nil {
		return n.Advisory(*w.Advisory, w.Document)
	}
	document := ""
	if w.Document != nil {
		document = vocabulary.WithArticle(vocabulary.Word(w.Document.Attest.Kind))
	}
	switch w.Code {
	case provenance.WarningContrary:
		return Capital(document) + " " + n.finding(w.Document) + ConfirmedBy(w.Document) + "."
	case provenance.WarningWithdrawn:
		return fmt.Sprintf("%s was withdrawn: %s.", Capital(document), vocabulary.Word(w.Document.Reason))
	case provenance.WarningDenied:
		if denier, ok := w.Document.Denier(); ok && w.Document.NamesOther(denier) {
			return fmt.Sprintf("%s denied the filed copy of %s. It is accredited, but is not the issuer that the copy names.", denier.Name, document)
		}
		return fmt.Sprintf("An accredited issuer denied the filed copy of %s.", document)
	case provenance.WarningIssuerRevoked:
		return fmt.Sprintf("The issuer of %s has lost its accreditation for cause.", document)
	case provenance.WarningCorrected:
		text := "The recorded origin was corrected on " + n.Date(w.Event.RecordedAt)
		if c, ok := w.Event.Correction(); ok {
			c.Before = c.After
			text = strings.TrimSuffix(text+": "+strings.Replace(n.Changes(c), "origin was", "it was", 1), ": ")
		}
		return text + "."
	}
	return Capital(Event(w.Event)) + "."
}

// ConfirmedBy returns a clause that names the accredited issuers who signed or confirmed a document; "" if none did.
func ConfirmedBy(a *provenance.Attestation) string {
	if len(a.Issuers()) == 0 {
		return ""
	}
	return "; " + WhoSays(a.Word())
}

func (n Names) finding(a *provenance.Attestation) string {
	b := a.Attest
	if a.FindsOtherNature() {
		return fmt.Sprintf("found %d of another nature than declared: %s", b.FoundCount, vocabulary.Word(b.FoundNature))
	}
	said := rules.Source{Kind: b.OriginKind, Countries: phrase(b.Countries...), Producer: b.Producer, Refiner: b.Refiner}
	return "names another origin: " + n.Source(said)
}

// Source writes all of an origin: mined in Peru, refined by Example Refinery.
func (n Names) Source(s rules.Source) string {
	var words []string
	switch {
	case s.Countries != "":
		kind := cmp.Or(s.Kind, custodyv1.OriginKind_ORIGIN_KIND_MINED)
		words = append(words, vocabulary.Word(kind)+" in "+n.Countries(s.Countries, "or"))
	case s.Kind != 0:
		words = append(words, vocabulary.Word(s.Kind))
	}
	if Named(s.Producer) != "" {
		words = append(words, "produced by "+s.Producer)
	}
	if s.Refiner != "" {
		words = append(words, "refined by "+Refiner(s))
	}
	return joinCommas(words)
}

// Refiner writes the name of a refiner with its RMI id, if it has one.
func Refiner(s rules.Source) string {
	if s.RefinerID == "" {
		return s.Refiner
	}
	return s.Refiner + " (" + s.RefinerID + ")"
}

// Earlier lists what was once stated about a component and is not part of its origin now; "" if nothing.
func (n Names) Earlier(o provenance.Origin) string {
	earlier := o.Earlier()
	names := slices.Concat(earlier.Producers, earlier.Refiners)
	for i, code := range earlier.Countries {
		names = slices.Insert(names, i, n.Countries(code, ""))
	}
	return List(names, "and")
}

// Issuers names accredited issuers: Example Laboratory, accredited by A and B.
func Issuers(issuers []provenance.Issuer) string {
	var names []string
	for _, issuer := range issuers {
		names = append(names, issuer.Name+", accredited by "+List(issuer.Associations, "and"))
	}
	return List(names, "and")
}
