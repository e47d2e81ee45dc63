package declaration

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
)

func TestBundleThatEndsBeforeItsSummary(t *testing.T) {
	t.Parallel()
	w := newIssuer(pt.NewVersion4(t))
	ring := w.ring("CA")
	file, proved := w.Bundle(ring)
	summaries, report := w.summaries(ring)
	later := report.Summaries[0].Body
	later.Parts[1].Origins[0].Disputed = true
	later.Matter.Mass++
	b := must(Source{File: file, Proved: proved, Summaries: report.Summaries, SummaryFile: summaries}.Extract([]ledger.ItemID{ring}))
	p := must(New(Declarant{Heading: Heading{Party: w.shop.ID.String()}}, []*Batch{b}))
	if p.Counts.Disputed != 1 {
		t.Errorf("%d disputed origins, want 1", p.Counts.Disputed)
	}
	if _, err := p.Sign(w.shop.Key, w.endorse); !errors.As(err, new(*RelationError)) {
		t.Errorf("signing an outdated quantity: %v", err)
	}
}
