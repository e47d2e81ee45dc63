package shop

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestLineInDoubtIsNotPreselected(t *testing.T) {
	for code, want := range map[summary.Code]bool{summary.Recalled: false, summary.Damaged: false, summary.NotChecked: true} {
		line := &shipping.ShipmentLine{}
		line.State = shipping.LineOpen
		line.Shown = summary.List(summary.Concern{Code: code})
		page := shipmentPage{Shipment: &shipping.Shipment{Lines: []*shipping.ShipmentLine{line}}}
		page.Incoming = true
		if row := page.Rows()[0]; !row.Box || row.Checked != want {
			t.Errorf("%s: has a box: %t, preselected: %t", code, row.Box, row.Checked)
		}
	}
}
