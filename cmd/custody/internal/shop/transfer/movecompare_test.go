package transfer

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestDifference(t *testing.T) {
	mined := func(country string, concerns ...summary.Concern) carriedFacts {
		part := summary.Part{Origins: []summary.Origin{{Source: rules.Source{Countries: country}}}}
		return factsOf(&summary.Summary{Parts: []summary.Part{part}, Concerns: concerns})
	}
	stop := summary.Concern{Code: summary.OtherStop, Rank: summary.Stop}
	for name, after := range map[string]carriedFacts{"same": mined("CA", stop), "origin": mined("BW", stop), "concern": mined("CA"), "unread": {}} {
		if got := difference(mined("CA", stop), after, true); (got == "") != (name == "same") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
