package screen

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// unconfirmed says why a component's origin lacks the accredited issuer that a rule demands; "" if it does not.
func (r *Rule) unconfirmed(f *Facts) string {
	if !r.NeedsIssuer {
		return ""
	}
	if f.Word.Basis != provenance.BasisIssuer || f.Level == 0 {
		return "no accredited issuer vouches for the origin"
	}
	named := 0
	for _, issuer := range f.Word.Issuers {
		if slices.ContainsFunc(r.Issuers, func(name string) bool { return name == issuer.Party.String() || plain(name) == plain(issuer.Name) }) {
			named++
		}
	}
	// Of mixed goods, each issuer may have confirmed only a part.
	if len(r.Issuers) == 0 || named > 0 && (!f.Mixed || named == len(f.Word.Issuers) && !f.issuersOmitted) {
		return ""
	}
	return "not all of the origin is confirmed by " + telling.List(r.Issuers, "or")
}

// needsIssuerID reports whether an issuer or a party id that a summary lacks may meet the rule's demand.
func (r *Rule) needsIssuerID(f *Facts) bool {
	return f.anonymous && len(f.Word.Issuers) > 0 && slices.ContainsFunc(r.Issuers, func(name string) bool {
		_, err := ledger.ParsePartyID(name)
		return err == nil || f.issuersOmitted
	})
}

// issuerDemand reads the keys basis and issuers.
func (p *problems) issuerDemand(prefix, basis string, issuers []string) (needed bool, names []string) {
	if basis != "" && basis != provenance.BasisIssuer.String() {
		p.add(prefix+"basis", "%.40q, expected issuer", basis)
	}
	if issuers != nil && len(issuers) == 0 {
		p.add(prefix+"issuers", "names nobody; leave it out to accept every accredited issuer")
	}
	return basis != "" || len(issuers) > 0, p.names(prefix+"issuers", issuers)
}
