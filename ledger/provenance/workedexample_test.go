package provenance_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestWorkedExample plays the example of DESIGN.md, and looks for each result in the table there.
func TestWorkedExample(t *testing.T) {
	design := readDesign(t)
	w := pt.NewVersion5(t)
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	ring := w.Make(dealer, pt.Piece(pt.MinedLine(pt.Carat, "BW"), pt.MinedLine(pt.Carat, "CA")))[0]
	w.Do(dealer, w.ProducerRecord(ring, 1, "BW"))
	w.Do(dealer, w.ProducerRecord(ring, 2, "CA"))
	w.Pass(ring, dealer, shop, custodyv1.Mode_MODE_SALE)

	wantRows := func(step string) {
		t.Helper()
		for _, part := range provenance.Origins(w.Graph().Item(ring)) {
			origin, history := part.Origins[0], part.History()
			row := fmt.Sprintf("| %s | %d | %s | %s | %s | %d | %d |", step, part.Line, origin.Countries,
				strings.ToLower(strings.TrimPrefix(origin.Level.String(), "EVIDENCE_")),
				strings.Join(origin.Ever.Countries, " "), len(history.Superseded), len(origin.Former()))
			if !strings.Contains(design, row) {
				t.Errorf("DESIGN.md lacks the row %s", row)
			}
		}
	}
	wantRows("The sale")
	w.Do(shop, w.Revision(ring, pt.Piece(pt.MinedLine(pt.Carat*9/10, "BW"), pt.MinedLine(pt.Carat, "AU"))))
	wantRows("The restatement")
	w.Do(shop, w.Undo(ring))
	wantRows("The undo")
}

func readDesign(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("DESIGN.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
