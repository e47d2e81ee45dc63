package telling

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Seller is what WhoSays calls a party in the chain, for a reader who is buying.
const Seller = "the seller"

// Recorder takes the place of Seller for a late origin. That business registered, added or restated the material.
const Recorder = "a business that recorded it"

// SellerLegend explains Seller to a customer, who would take it for the shop.
const SellerLegend = "“The seller” is the business that made the statement or filed the document. It may be an earlier supplier."

// SellerNoteFor returns SellerLegend if one of the texts mentions Seller, and otherwise "".
func SellerNoteFor(texts ...string) string {
	if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, Seller) }) {
		return SellerLegend
	}
	return ""
}

// documentsMax bounds the copies that one clause names.
const documentsMax = 3

// WhoSays is WhoSaysOf for a reader with the entries.
func WhoSays(w provenance.Word) string { return WhoSaysOf(summary.WordOf(w)) }

// WhoSaysOf returns the clause that follows a claim in every output (SPEC.md section 19.8); "" if nothing is claimed.
func WhoSaysOf(w summary.Word) string {
	switch w.Basis {
	case provenance.BasisNone:
		return ""
	case provenance.BasisIssuer:
		return "confirmed by " + SayerOf(w, Seller)
	}
	return "according to " + SayerOf(w, Seller)
}

// WhoSaysOfOrigin is WhoSaysOf for an origin, which may be late.
func WhoSaysOfOrigin(o summary.Origin) string {
	if o.Late && o.Word.Basis != provenance.BasisNone {
		return "according to " + SayerOf(o.Word, Recorder)
	}
	return whoSaysOrigin(o.Word)
}

// SayerOf is WhoSaysOf without its first words, and with another name for the seller. For a copy, that may be "".
func SayerOf(w summary.Word, seller string) string {
	var copies, named []string
	for _, d := range w.Documents {
		switch {
		case w.Basis == provenance.BasisCopy && len(copies) < documentsMax:
			copies = addOnce(copies, DocumentNameOf(d))
			named = addOnce(named, cmp.Or(d.Issuer, "its issuer"))
		case w.Basis == provenance.BasisIssuer && d.ConfirmedByOther:
			named = addOnce(named, cmp.Or(d.Issuer, "the party"))
		}
	}
	issuers := accreditedIssuersText(w.Issuers)
	if w.MoreIssuers > 0 {
		issuers += ", and other accredited issuers"
	}
	switch {
	case w.Basis == provenance.BasisIssuer && len(named) > 0:
		return issuers + ", not by " + List(named, "or") + ", which the filed copy names as its issuer"
	case w.Basis == provenance.BasisIssuer:
		return issuers
	case w.Basis == provenance.BasisCopy && len(copies) == 0:
		return "a document" + filedBy(seller) + "; not checked with its issuer"
	case w.Basis == provenance.BasisCopy:
		return List(copies, "and") + filedBy(seller) + "; not checked with " + List(named, "or")
	}
	return seller
}

func filedBy(who string) string {
	switch who {
	case "":
		return ""
	case Recorder:
		return " filed by " + who
	}
	return " that " + who + " filed"
}

// PublicIssuer returns the issuer that a copy names, or "" if that would name a supplier.
func PublicIssuer(a *provenance.Attestation) string {
	if vocabulary.IsCommercial(a.Attest.Kind) {
		return ""
	}
	return a.Attest.Issuer
}

// DocumentName is DocumentNameOf for a reader with the entries.
func DocumentName(a *provenance.Attestation) string {
	return DocumentNameOf(summary.Document{Kind: a.Attest.Kind, Issuer: PublicIssuer(a)})
}

// DocumentNameOf names a document within a sentence: a grading report of GIA.
func DocumentNameOf(d summary.Document) string {
	name := vocabulary.WithArticle(vocabulary.Word(d.Kind))
	if d.Issuer != "" {
		return name + " of " + d.Issuer
	}
	return name
}

// IsFiledAnswer reports whether a claim rests on a supplier declaration that nobody has confirmed.
func IsFiledAnswer(w summary.Word) bool {
	return w.Basis == provenance.BasisCopy && slices.ContainsFunc(w.Documents, func(d summary.Document) bool {
		return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
	})
}

// RestsOnAnswer reports whether IsFiledAnswer holds for an origin of goods.
func RestsOnAnswer(s *summary.Summary) bool {
	return slices.ContainsFunc(s.Parts, func(p summary.Part) bool {
		return slices.ContainsFunc(p.Origins, func(o summary.Origin) bool { return IsFiledAnswer(o.Word) })
	})
}
