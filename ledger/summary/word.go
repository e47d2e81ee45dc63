package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Word says whose word a claim rests on.
type Word struct {
	Basis     provenance.Basis `json:"basis"`
	Issuers   []Issuer         `json:"issuers,omitempty"`   // if Basis is provenance.BasisIssuer
	Documents []Document       `json:"documents,omitempty"` // that have this basis
	// MoreIssuers counts those that a signed summary leaves out.
	MoreIssuers int `json:"more_issuers,omitempty"`
}

// Issuer is an accredited party.
type Issuer struct {
	Name         string   `json:"name"`
	Associations []string `json:"accredited_by"`
}

// Document stands for Count documents of one kind, basis and issuer.
type Document struct {
	Kind  custodyv1.DocumentKind `json:"kind"`
	Basis provenance.Basis       `json:"basis"`
	// Issuer is the name on the document or, of an accredited party's own, that party. It never names a supplier.
	Issuer string `json:"issuer,omitempty"`
	// ConfirmedByOther means that the accredited party that confirmed a copy is not the issuer on it.
	ConfirmedByOther bool `json:"confirmed_by_other,omitempty"`
	Count            int  `json:"count"`
}

// WordOf returns w without ids.
func WordOf(w provenance.Word) Word { return new(Cache).wordOf(w) }

func (cache *Cache) wordOf(w provenance.Word) Word {
	word := Word{Basis: w.Basis}
	for _, issuer := range w.Issuers {
		word.Issuers = append(word.Issuers, Issuer{issuer.Name, issuer.Associations})
	}
	word.Documents = cache.count(w.Documents)
	return word
}

func documentOf(a *provenance.Attestation) Document {
	d := Document{Kind: a.Attest.Kind, Basis: a.Basis, Count: 1}
	switch {
	case a.Attest.Own && len(a.Issuers()) > 0:
		d.Issuer = a.Issuers()[0].Name
	case !a.Attest.Own && !vocabulary.IsCommercial(d.Kind):
		d.Issuer = a.Attest.Issuer
		d.ConfirmedByOther = a.Basis == provenance.BasisIssuer && a.NamesOther(a.Issuers()...)
	}
	return d
}

func (cache *Cache) count(documents []*provenance.Attestation) []Document {
	if len(documents) == 0 {
		return nil
	}
	if cache.limited {
		return countDocuments(documents, documentOf, issuersMax)
	}
	return countDocuments(documents, documentOf, len(documents))
}

// countDocuments adds up equal documents, in the order in which they first appear. A kind that would have more than
// limit entries loses its issuers.
func countDocuments[T any](all []T, describe func(T) Document, limit int) (list []Document) {
	var crowded []custodyv1.DocumentKind
	var last Document // at list[at]
	var at int
	positions := map[Document]int{}
	entries := map[custodyv1.DocumentKind]int{}
	for i := 0; i < len(all); i++ {
		d := describe(all[i])
		count := d.Count
		d.Count = 0
		named := !slices.Contains(crowded, d.Kind)
		if !named {
			d.Issuer = ""
		}
		if len(list) > 0 && d == last {
			list[at].Count += count
			continue
		}
		last = d
		var known bool
		at, known = positions[d]
		if !known {
			at = len(list)
			positions[d] = at
			list = append(list, d)
			entries[d.Kind]++
		}
		list[at].Count += count
		if named && entries[d.Kind] > limit { // start again
			crowded = append(crowded, d.Kind)
			clear(positions)
			clear(entries)
			list = nil
			i = -1
		}
	}
	return list
}
