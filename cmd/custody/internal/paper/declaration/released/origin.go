package released

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const seller = "the seller"

func sourceText(s rules.Source) string {
	var words []string
	switch {
	case s.Countries != "":
		kind := cmp.Or(s.Kind, custodyv1.OriginKind_ORIGIN_KIND_MINED)
		words = append(words, enumWord(kind)+" in "+countryList(s.Countries, "or"))
	case s.Kind != 0:
		words = append(words, enumWord(s.Kind))
	}
	if realName(s.Producer) != "" {
		words = append(words, "produced by "+s.Producer)
	}
	if s.Refiner != "" {
		words = append(words, "refined by "+refinerName(s))
	}
	return joinCommas(words)
}

func refinerName(s rules.Source) string {
	if s.RefinerID == "" {
		return s.Refiner
	}
	return s.Refiner + " (" + s.RefinerID + ")"
}

func earlierText(o provenance.Origin) string {
	earlier := o.Earlier()
	names := slices.Concat(earlier.Producers, earlier.Refiners)
	for i, code := range earlier.Countries {
		names = slices.Insert(names, i, countryList(code, ""))
	}
	return listOf(names, "and")
}

func issuerNames(issuers []provenance.Issuer) string {
	var names []string
	for _, issuer := range issuers {
		names = append(names, issuer.Name+", accredited by "+listOf(issuer.Associations, "and"))
	}
	return listOf(names, "and")
}

func level(e custodyv1.Evidence) string { return cmp.Or(optionalWord(e), "unknown") }

const documentsMax = 3

func whoSays(w provenance.Word) string {
	switch w.Basis {
	case provenance.BasisNone:
		return ""
	case provenance.BasisIssuer:
		return "confirmed by " + sayer(w)
	}
	return "according to " + sayer(w)
}

func sayer(w provenance.Word) string {
	var copies, named []string
	for _, a := range w.Documents {
		issuer := publicIssuer(a)
		switch {
		case w.Basis == provenance.BasisCopy && len(copies) < documentsMax:
			copies = addOnce(copies, documentName(a))
			if issuer == "" {
				issuer = "its issuer"
			}
			named = addOnce(named, issuer)
		case w.Basis == provenance.BasisIssuer && issuer != "" && a.NamesOther(a.Issuers()...):
			named = addOnce(named, issuer)
		}
	}
	switch {
	case w.Basis == provenance.BasisIssuer && len(named) > 0:
		return issuerNames(w.Issuers) + ", not by " + listOf(named, "or") + ", which the filed copy names as its issuer"
	case w.Basis == provenance.BasisIssuer:
		return issuerNames(w.Issuers)
	case w.Basis == provenance.BasisCopy && len(copies) == 0:
		return "a document that " + seller + " filed; not checked with its issuer"
	case w.Basis == provenance.BasisCopy:
		return listOf(copies, "and") + " that " + seller + " filed; not checked with " + listOf(named, "or")
	}
	return seller
}

func confirmedBy(a *provenance.Attestation) string {
	if len(a.Issuers()) == 0 {
		return ""
	}
	return "; " + whoSays(a.Word())
}

func documentName(a *provenance.Attestation) string {
	name := withArticle(enumWord(a.Attest.Kind))
	if issuer := publicIssuer(a); issuer != "" {
		return name + " of " + issuer
	}
	return name
}

var placeholders = strings.Fields(`unknown unk unkn notknown dontknow donotknow wedonotknow na nk notapplicable notavailable none no nil
	null nobody noname various varios varied several multiple many mixed misc miscellaneous diverse divers other others tbd tba tbc
	pending unspecified notspecified notstated notgiven undisclosed notdisclosed confidential unnamed anonymous xx xxx 0
	unbekannt inconnu onbekend desconocido sconosciuto`)

var roleWords = strings.Fields("producer producers mine mines miner miners refiner refiners supplier suppliers source sources origin")

func isPlaceholder(name string) bool {
	words := strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) })
	key := strings.Join(slices.DeleteFunc(words, func(word string) bool { return slices.Contains(roleWords, word) }), "")
	return name != "" && (key == "" || slices.Contains(placeholders, key))
}

func realName(name string) string {
	if isPlaceholder(name) {
		return ""
	}
	return name
}

func producerSaysSo(o provenance.Origin) string {
	if text := whoSays(o.ProducerWord()); realName(o.Said().Producer) != "" && text != whoSays(o.Word()) {
		return text
	}
	return ""
}

func publicIssuer(a *provenance.Attestation) string {
	switch enumWord(a.Attest.Kind) {
	case "warranty", "transfer document", "due diligence statement", "self-certification", "location at a date",
		"invoice", "supplier declaration":
		return ""
	}
	return a.Attest.Issuer
}
