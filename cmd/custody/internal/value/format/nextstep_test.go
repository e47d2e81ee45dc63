package format

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestEveryStopAndWarningHasANextStep(t *testing.T) {
	for _, code := range append(summary.Codes(), summary.RepairPartUnrecorded, summary.OriginMisread, summary.CorrectedInBook) {
		needsStep := code.Rank() >= summary.Warning && code != summary.NotChecked
		if step := NextStep(summary.Concern{Code: code, Rank: code.Rank()}); (step != "") != needsStep {
			t.Errorf("%s has the step %q", code, step)
		}
	}
}
