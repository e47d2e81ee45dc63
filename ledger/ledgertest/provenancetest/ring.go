package provenancetest

import (
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Ring records the way of a made-up ring to a shop in Belgium: a rough diamond from Botswana
// is cut in India to an oval of 0.72 ct, and set in 4.2 g of 18K gold of unknown origin.
func (w *World) Ring() (ring ledger.ItemID, shop *Party) {
	w.Helper()
	miner, cutter := w.Admit(custodyv1.Role_ROLE_MINER, "BW"), w.Admit(custodyv1.Role_ROLE_CUTTER, "IN")
	shop = w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	rough := w.Make(miner, Rough(Mined(322_000, "BW")))
	w.Do(miner, w.Certificate(rough[0], "BW0017", 322_000, "BW"))
	w.Pass(rough[0], miner, cutter, custodyv1.Mode_MODE_SALE)

	w.Now += 20 * Day
	oval := PolishedOutput(144_000)
	oval.Description = &custodyv1.Description{Shape: "oval", Colour: "F", Clarity: "VS2", LengthUm: 6940, WidthUm: 5140, HeightUm: 3100}
	oval.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: "2300000017"}}
	cut := w.Change(custodyv1.Process_PROCESS_CUT, rough, oval)
	cut.Balances = append(cut.Balances, Lost(oval.Material, 178_000))
	cut.Country = "IN"
	stone := w.Make(cutter, cut)
	w.Pass(stone[0], cutter, shop, custodyv1.Mode_MODE_SALE)

	w.Now += 20 * Day
	gold := Metal(custodyv1.Form_FORM_PART, Of(custodyv1.Metal_METAL_GOLD, Unknown(3_150_000)), Of(custodyv1.Metal_METAL_COPPER, Unknown(1_050_000)))
	setting := w.Change(custodyv1.Process_PROCESS_ASSEMBLE, stone, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE, Mass: Weighed(4_344_000)})
	setting.Additions = []*custodyv1.BillLine{{Material: gold.Material, Form: gold.Form, Mass: gold.Mass, Composition: gold.Composition}}
	return w.Make(shop, setting)[0], shop
}
