package records

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestStaleSummaryHidesOnlyAFindingThatTheViewAgreesWith(t *testing.T) {
	row := &book.Row{}
	row.Cached = book.Cached{At: 1, Stale: 1, Concerns: summary.Concerns{{
		Code: summary.Amended, Ground: summary.ByOwner,
		Changes: summary.Changes{{Field: summary.FieldNature, Was: "natural", Now: "lab-grown"}},
	}}}
	finding := summary.Concern{Code: summary.NatureFound, Found: summary.Finding{Nature: "lab-grown"}}
	for nature, want := range map[custodyv1.Nature]bool{custodyv1.Nature_NATURE_LAB_GROWN: true, custodyv1.Nature_NATURE_NATURAL: false} {
		row.View = &custodyv1.ItemView{Matter: &custodyv1.MatterView{Nature: nature}}
		if got := isAdopted(row, finding); got != want {
			t.Errorf("recorded as %v: adopted is %t", nature, got)
		}
	}
}
