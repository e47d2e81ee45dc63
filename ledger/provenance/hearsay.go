package provenance

import (
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Footing says what keeps a document in force after its dismissal (SPEC.md, section 26.3). It is fixed at the
// document's entry.
type Footing uint8

const (
	// FootingNone means that only the signature of an accredited issuer keeps the document in force.
	FootingNone Footing = iota
	// FootingRecord means that the document only agrees with the recorded origin, and is in force while it stands.
	// Associations also dismiss such a document to lift a warning about its number.
	FootingRecord
	// FootingFirm means that the document is an owner's word on its own goods, or a Kimberley certificate that only
	// agrees with the record.
	FootingFirm
)

// FootingOf returns the footing of a document. The goods are its subject, followed by the items that are set in the
// subject. isLive is about the outermost piece.
func FootingOf(body *custodyv1.Attest, byOwner, isLive bool, goods ...rules.Matter) Footing {
	var parts []rules.Matter
	for _, m := range goods {
		parts = append(parts, partsOf(m)...)
	}
	a := &Attestation{Attest: body, byOwner: byOwner, onLiveGoods: isLive}
	a.subject = a.subjectOf(nil, goods[0], parts)
	return a.footing()
}

func (a *Attestation) footing() Footing {
	switch {
	case a.byOwner && a.onLiveGoods:
		return FootingFirm
	case !a.news().empty() || a.Contradicts() || a.Past() != nil:
		return FootingNone
	case a.Attest.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE:
		return FootingFirm
	case a.namesRecordedPlace() && a.Level(claimOrigin) != unspecified:
		return FootingRecord
	}
	return FootingNone
}

func (a *Attestation) isHearsay() bool {
	return a.footing().IsHearsay(a.Basis == BasisIssuer, a.Stands())
}

// IsHearsay reports whether a dismissal takes away all effect of a document with this footing. The arguments are as
// section 19.2 decides them, without advisory lists.
func (f Footing) IsHearsay(hasBasisIssuer, stands bool) bool {
	return !hasBasisIssuer && (f == FootingNone || f == FootingRecord && !stands)
}
