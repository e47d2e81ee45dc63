package shop

import (
	"cmp"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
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

func TestFixFormHasNoEmptySections(t *testing.T) {
	ring := &custodyv1.ItemRegister{Form: custodyv1.Form_FORM_PIECE, Bill: []*custodyv1.BillLine{
		{Material: custodyv1.Material_MATERIAL_DIAMOND}, {Material: custodyv1.Material_MATERIAL_METAL},
	}}
	var got []string
	for _, field := range onlyFields(fixFields(stock.Sketch("", &book.Row{Copy: book.Copy{Goods: ring}})), func(name string) bool { return name == "1.nature" || name == "hs" }) {
		got = append(got, cmp.Or(field.Name, field.Type))
	}
	if want := []string{"heading", "1.nature", "fold", "hs", "end-fold"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
