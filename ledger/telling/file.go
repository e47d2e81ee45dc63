package telling

import (
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// DocumentTitle names a document by kind and, unless that would name a supplier, its number.
func DocumentTitle(a *provenance.Attestation) string {
	if vocabulary.IsCommercial(a.Attest.Kind) {
		return vocabulary.Word(a.Attest.Kind)
	}
	return joinWords(vocabulary.Word(a.Attest.Kind), a.Attest.Number)
}

// Standing says whether a document counts, and whose word it is.
func (n Names) Standing(a *provenance.Attestation) string {
	w := provenance.Warning{Document: a}
	switch {
	case a.Unconfirmed:
		return "It does not count: it was filed by somebody who neither owned nor held the goods."
	case a.Withdrawn != nil:
		w.Code = provenance.WarningWithdrawn
	case a.Denied != nil:
		w.Code = provenance.WarningDenied
	case a.IssuerRevoked != nil:
		w.Code = provenance.WarningIssuerRevoked
	case a.Advised != nil:
		w.Advisory = a.Advised
	case a.Basis == provenance.BasisIssuer:
		return Capital(WhoSays(a.Word())) + "."
	case a.Basis == provenance.BasisCopy:
		return "A copy of " + DocumentName(a) + " that the seller filed; not checked with its issuer."
	default:
		return "The seller's own paper."
	}
	return "It does not count. " + n.Warning(w)
}
