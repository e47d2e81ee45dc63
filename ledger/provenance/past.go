package provenance

import (
	"slices"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Past returns the history outside the ledger that an owner's document states, or nil. The document need not stand.
func (a *Attestation) Past() *custodyv1.Past {
	if !a.byOwner {
		return nil
	}
	return a.Attest.Past
}

// pastNews is like news for the countries and names of the document's past.
func (a *Attestation) pastNews() Mentions {
	past := a.Past()
	if past == nil {
		return Mentions{}
	}
	m := Mentions{Countries: slices.Clone(past.StatedCountries), Producers: past.StatedProducers, Refiners: past.StatedRefiners}
	for _, c := range past.Concerns {
		m.Countries = append(m.Countries, c.Countries...)
	}
	return m.without(*a.subject.recorded)
}
