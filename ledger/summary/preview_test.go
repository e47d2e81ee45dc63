package summary_test

import (
	"fmt"
	"slices"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestPreviewPredictsTheSummary files answers on the goods of random histories.
func TestPreviewPredictsTheSummary(t *testing.T) {
	suitetest.NeedLong(t)
	seen := map[string]bool{}
	for seed := range uint64(40) {
		h := pt.NewHistory(t, seed)
		h.Steps(30)
		for n, id := range slices.Concat(h.Items, h.Items[min(1, len(h.Items)):]) {
			item := h.Graph().Item(id)
			if item.Status != rules.Live || !item.Outermost().Owner().Is(h.Dealer.ID) || item.Matter.Form == custodyv1.Form_FORM_PIECE {
				continue
			}
			before := summary.Of(item)
			answer := h.Declaration(id, 0, [][]string{{"BW"}, {"RU"}, {"BW", "PE"}, {"BW", "PE", "RU"}}[n%4]...)
			effect := summary.Preview(answer, before.Parts...)
			if _, rejection := h.Try(h.Dealer, answer); rejection != nil {
				continue
			}
			after := summary.Of(h.Graph().Item(id))
			for _, code := range []summary.Code{summary.OriginFound, summary.DocumentsDiffer} {
				if want := effect.Concerns.Has(code) || before.Concerns.Has(code); after.Concerns.Has(code) != want {
					t.Fatalf("seed %d: predicted %+v, got %+v", seed, effect, after.Concerns)
				}
				seen[fmt.Sprint(code, effect.Concerns.Has(code))] = true
			}
			if before.Parts[0].HasGap() && after.Parts[0].HasGap() == effect.Reports {
				t.Fatalf("seed %d: predicted %+v, got %+v", seed, effect, after.Parts[0].Origins)
			}
			seen[fmt.Sprint("reports", effect.Reports)] = true
			seen[fmt.Sprint("omits", len(effect.Omits) > 0)] = true
		}
	}
	if len(seen) != 8 {
		t.Errorf("the histories reach only %v", seen)
	}
}
