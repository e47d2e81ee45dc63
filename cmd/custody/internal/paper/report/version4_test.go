package report_test

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
)

func TestReportOfMistakesPutRight(t *testing.T) {
	w := pt.NewVersion4(t)
	ring, _ := w.PutRight()
	r := report.New(w.Graph(ring), report.Options{})
	if i := r.Items[0]; len(i.Papers) != 1 || i.Papers[0].Line != 1 || len(i.Gaps) > 0 || len(i.Holders) != 1 {
		t.Errorf("documents %+v, gaps %+v, holders %+v", i.Papers, i.Gaps, i.Holders)
	}
	var text strings.Builder
	r.Text(&text)
	if !strings.Contains(text.String(), "Russia") {
		t.Errorf("the old country is missing:\n%s", &text)
	}
}
