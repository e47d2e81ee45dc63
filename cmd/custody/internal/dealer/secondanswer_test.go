package dealer

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/inquiry"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestSecondAnswerIsRecordedAsAWarning(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	rings := s.buyRings(castings, "R", 3)
	for _, step := range []struct {
		country          string
		items            []ledger.ItemID
		recorded, warned int
	}{
		{"CA", rings[:1], 1, 0}, // an exception, typed first
		{"BW", nil, 2, 0},
		{"BW", nil, 0, 0},
		{"ZA", rings[1:2], 1, 1},
		{"BW", rings[1:2], 0, 1}, // the first letter again
		{"RU", nil, 3, 3},
		{"RU", nil, 0, 3},
	} {
		a := s.record(s.fresh().PlanTypedAnswer(TypedAnswer{
			Supplier: castings, Material: "diamond", Items: step.items, Reply: inquiry.Reply{Countries: step.country}, File: letter,
		}))
		warned := 0
		for _, found := range must(s.fresh().summaries(rings...)) {
			if found.Concerns.Has(summary.DocumentsDiffer) {
				warned++
			}
		}
		if a.Recorded != step.recorded || warned != step.warned || (len(must(s.Questioned(""))) > 0) != (warned > 0) {
			t.Fatalf("%+v: recorded %d, and %d have the warning", step, a.Recorded, warned)
		}
	}
}

func TestDocumentThatDiffersFromAnAnswerWarnsButStopsNoScript(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	ring := s.buyRings(castings, "R", 1)[0]
	s.record(s.fresh().PlanTypedAnswer(TypedAnswer{Supplier: castings, Material: "diamond", Reply: inquiry.Reply{Countries: "BW"}, File: letter}))
	for country, want := range map[string]int{"BW": 0, "RU": 1} {
		p := must(s.newPlanAbout(t.Context(), Target{Item: ring}))
		must(0, s.checkFinding(t.Context(), p, &custodyv1.Attest{Item: ring[:], BillLine: 2, Countries: []string{country}}))
		if len(p.Warnings) != want || want > 0 && (p.Warnings[0].Code != ContraryFinding || !p.Warnings[0].Routine) {
			t.Errorf("%s: %+v", country, p.Warnings)
		}
	}
}
