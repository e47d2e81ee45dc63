package provenance

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Contradicted returns what a document states against the record, for a caller that has no graph: a kind of origin
// with its countries, or else the producer and refiner. It is zero if the document does not contradict the record.
// The goods are its subject and everything set in that.
func Contradicted(body *custodyv1.Attest, goods ...rules.Matter) rules.Source {
	var parts []rules.Matter
	var recorded Mentions
	for _, m := range goods {
		parts = append(parts, partsOf(m)...)
	}
	for _, part := range parts {
		for _, c := range part.Origin {
			recorded.add(c.Source)
		}
	}
	recorded.sort()
	said := (&Attestation{Attest: body}).source()
	place := rules.Source{Kind: said.Kind, Countries: said.Countries}
	said.Kind, said.Countries = 0, ""
	if body.OriginKind == 0 && slices.Equal(body.Countries, recorded.Countries) {
		place = rules.Source{}
	}
	if slices.ContainsFunc(parts, func(part rules.Matter) bool { return !contradicts(place, part) && !contradicts(said, part) }) {
		return rules.Source{}
	}
	if slices.ContainsFunc(parts, func(part rules.Matter) bool { return contradicts(place, part) }) {
		return place
	}
	return said
}
