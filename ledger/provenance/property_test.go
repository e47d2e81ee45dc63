package provenance_test

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// documentedMass sums all live goods that are better than stated.
func documentedMass(g *provenance.Graph) (micrograms uint64) {
	for _, item := range g.Items {
		if item.EndedBy != nil || item.Set() {
			continue
		}
		for _, c := range provenance.Cover(item.Parts()) {
			for _, mass := range c.ByLevel[documented:] {
				micrograms += mass
			}
		}
	}
	return micrograms
}

// Only a document or its review adds documented mass, and never for a part that was unweighed when it was filed.
func TestUnknownMassNeverBecomesDocumented(t *testing.T) {
	suitetest.NeedLong(t)
	type line struct {
		item   ledger.ItemID
		number int
	}
	weighings, raised := 0, 0
	for seed := range suitetest.Size[uint64](4, 30) {
		h := pt.NewHistory(t, seed)
		unweighedUntil := map[line]uint64{}
		before := uint64(0)
		for range 150 {
			h.Steps(1)
			g := h.Graph()
			last, after := g.Events[len(g.Events)-1], documentedMass(g)
			switch last.Body.(type) {
			case *custodyv1.Attest, *custodyv1.AttestReview:
				if after > before {
					raised++
				}
			default:
				if after > before {
					t.Fatalf("seed %d: entry %d, %T, takes the documented mass from %d to %d", seed, last.Index, last.Body, before, after)
				}
			}
			before = after
			for _, item := range g.Items {
				for _, part := range item.Lines {
					key := line{item.ID, part.Line}
					if part.Matter.Unweighed() {
						unweighedUntil[key] = last.Index
					} else if until := unweighedUntil[key]; until == last.Index-1 {
						weighings++
					}
					for _, c := range part.Components {
						later := func(a *provenance.Attestation) bool { return a.Index > unweighedUntil[key] }
						if c.Level > stated && !slices.ContainsFunc(c.Papers(), later) {
							t.Fatalf("seed %d, entry %d: line %d of %s is %v without a document since its weighing", seed, last.Index, part.Line, item.ID, c.Level)
						}
					}
				}
			}
		}
	}
	if least := suitetest.Size(1, 30); weighings < least || raised < least {
		t.Errorf("the histories have only %d weighings and %d documents that raise a level", weighings, raised)
	}
}

// Whatever was stated about goods stays with them, and passes to what is made of them. Only a dismissal can
// remove a name; TestVersion4DiffersOnlyByItsRules checks which names it removes.
func TestNothingStatedIsForgotten(t *testing.T) {
	suitetest.NeedLong(t)
	for seed := range suitetest.Size[uint64](4, 30) {
		h := pt.NewHistory(t, seed)
		seen := map[ledger.ItemID][]string{}
		for range 150 {
			h.Steps(1)
			g := h.Graph()
			if _, dismisses := g.Events[len(g.Events)-1].Body.(*custodyv1.Dismiss); dismisses {
				clear(seen)
			}
			for _, item := range g.Items {
				var now []string
				for _, part := range provenance.Origins(item) {
					for _, o := range part.Origins {
						now = slices.Concat(now, o.Ever.Countries, o.Ever.Producers, o.Ever.Refiners)
					}
				}
				want := seen[item.ID]
				for _, in := range item.Inputs {
					want = slices.Concat(want, seen[in.Item.ID])
				}
				for _, name := range want {
					if !slices.Contains(now, name) {
						t.Fatalf("seed %d: after entry %d, item %s has lost %s", seed, g.Size-1, item.ID, name)
					}
				}
				seen[item.ID] = now
			}
		}
	}
}
