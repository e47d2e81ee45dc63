package advisories

import (
	"fmt"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The index and the graph work out a document's standing in their own ways, and must agree on what a dismissal ends.
func TestTheIndexEndsTheDocumentsThatTheGraphEnds(t *testing.T) {
	var ended, kept int
	for seed := range suitetest.Size[uint64](6, 40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := provenancetest.NewHistoryVersion4(t, seed)
			h.Steps(80)
			for n, id := range h.Items {
				if item := h.Item(id); item.Status == rules.Consumed {
					countries := [][]string{{"BW"}, {"CA"}, {"RU"}}[n%3]
					h.Try(h.Dealer, h.Declaration(id, 0, countries...))
				}
			}
			h.Steps(40)
			revocation := &custodyv1.AccreditRevoke{Party: h.Issuer.ID[:], ForCause: true}
			if seed%3 == 0 {
				h.Do(h.Associations[0], revocation)
			}
			before := h.Graph()
			var documents []*provenance.Attestation
			for _, item := range before.Items {
				for _, d := range item.Attestations {
					if !d.Unconfirmed && d.Dismissed == nil {
						documents = append(documents, d)
						h.Dismiss(d.Item.ID, d.ID)
					}
				}
			}
			if seed%3 == 1 {
				h.Do(h.Associations[0], revocation)
			}
			h.Steps(40)
			after, log := h.Graph(), history{h.Genesis, h.ID, h.Entries()}
			log.read(t, log.open(t, ""), log.log.Size(), func(v *View) {
				for _, d := range documents {
					want := after.Attestation(d.ID).Unconfirmed
					if got := v.For(provenance.Edition4).isDismissedHearsay(d.Index); got != want || v.isDismissedHearsay(d.Index) {
						t.Errorf("the document of entry %d has ended: %t, want %t, and only in edition 4", d.Index, got, want)
					}
					if want {
						ended++
					} else if v.document(d.Index).Footing != provenance.FootingFirm {
						kept++
					}
				}
			})
		})
	}
	if t.Logf("%d documents ended, and %d stayed by their standing", ended, kept); ended == 0 || kept == 0 {
		t.Error("the histories must have both cases")
	}
}
