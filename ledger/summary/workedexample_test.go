package summary_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestWorkedExample plays the example of DESIGN.md, and looks for each result in the table there.
func TestWorkedExample(t *testing.T) {
	design, err := os.ReadFile("DESIGN.md")
	if err != nil {
		t.Fatal(err)
	}
	w := pt.NewVersion5(t)
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	rough := func(carats uint64, country string) *custodyv1.ItemRegister {
		return pt.Rough(pt.Mined(carats*pt.Carat, country))
	}
	half := pt.RoughOutput(10 * pt.Carat)
	halves := w.Make(dealer, w.Change(custodyv1.Process_PROCESS_SPLIT, w.Make(dealer, rough(20, "BW")), half, half))
	sold, kept := halves[0], halves[1]
	w.Pass(sold, dealer, shop, custodyv1.Mode_MODE_SALE)

	wantRow := func(step int) {
		t.Helper()
		view, err := w.Graph().AsOf(sold, w.Item(sold).LastIndex, false)
		if err != nil {
			t.Fatal(err)
		}
		s := summary.Disclose(view)
		var warnings []string
		for _, c := range s.Concerns.Adverse() {
			warnings = append(warnings, "`"+string(c.Code)+"`")
		}
		part := s.Parts[0]
		row := fmt.Sprintf("| %d | %s | %s | %s | %t |", step, part.Origins[0].Countries,
			strings.Join(part.Origins[0].Earlier.Countries, " "), strings.Join(warnings, ", "), part.Chains[0].Gap)
		if !strings.Contains(string(design), strings.ReplaceAll(row, "|  |", "| none |")) {
			t.Errorf("DESIGN.md lacks the row %s", row)
		}
	}
	w.Do(dealer, w.Amendment(kept, rough(10, "RU")))
	wantRow(1)
	w.Do(shop, w.Revision(sold, rough(10, "CA")))
	wantRow(2)
	w.Do(shop, w.Revision(sold, rough(12, "RU")))
	wantRow(3)
}
