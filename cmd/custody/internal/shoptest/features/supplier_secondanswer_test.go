package features

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestSecondAnswerIsRecordedAsAWarning(t *testing.T) {
	t.Parallel()
	_, s := NewBuyer(t)
	rings := s.BuyRings(Castings, "R", 3)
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
		a := s.RecordAnswer(s.Fresh().Supplier.PlanTypedAnswer(t.Context(), origin.TypedAnswer{
			Supplier: Castings, Material: "diamond", Items: step.items, Reply: inquiry.Reply{Countries: step.country}, File: Letter,
		}))
		warned := 0
		for _, found := range Must(s.Fresh().Records.Summaries(rings...)) {
			if found.Concerns.Has(summary.DocumentsDiffer) {
				warned++
			}
		}
		if a.Recorded != step.recorded || warned != step.warned || (len(Must(s.Supplier.Questioned(""))) > 0) != (warned > 0) {
			t.Fatalf("%+v: recorded %d, and %d have the warning", step, a.Recorded, warned)
		}
	}
}
