package agreement

import (
	"html"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// twoOfALot registers two made-up sapphires from Sri Lanka as one lot, and parts them.
func (b *company) twoOfALot() (first, second ledger.ItemID) {
	lot := pt.Gem("sapphire", "oval", pt.Mined(4*pt.Carat, "LK"))
	lot.Form, lot.Count, lot.CountBasis = custodyv1.Form_FORM_COUNTED_PARCEL, 2, custodyv1.CountBasis_COUNT_BASIS_COUNTED
	stone := pt.Gem("sapphire", "oval", pt.Mined(2*pt.Carat, "LK"))
	half := &custodyv1.Output{
		Form: stone.Form, Material: stone.Material, Nature: stone.Nature, Stage: stone.Stage, Mass: stone.Mass, Count: stone.Count,
		CountBasis: stone.CountBasis, Description: stone.Description,
	}
	event := ledger.EventID(b.do(&custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{b.ref(b.make(lot))}, Outputs: []*custodyv1.Output{half, half},
	}))
	first, second = ledger.NewItemID(event, 0), ledger.NewItemID(event, 1)
	b.heads[first], b.heads[second] = event, event
	return first, second
}

// othersFindings checks that no output passes off another business's filing, or news of other goods, as more than it is.
func othersFindings(t *testing.T, w *world) {
	t.Run("others' findings", func(t *testing.T) {
		seller, buyer, rival := w.newShop("Example Gem Seller"), w.newShop("Example Gem Buyer"), w.newShop("Example Gem Rival")
		files := func(filer *company, stone ledger.ItemID, country, treatment string) {
			report := w.originReport(stone, country)
			report.Issuer, report.Treatments.Codes = "Lab Two", []string{treatment}
			filer.do(report)
		}
		ofParcel, rivals := seller.twoOfALot()
		seller.pass(rivals, rival, sale)
		files(rival, rivals, "MM", "N")
		ofLot, heated := seller.twoOfALot()
		files(seller, heated, "LK", "H")
		ofStranger, _ := seller.twoOfALot()
		files(rival, ofStranger, "MM", "N")
		disputed, _ := seller.twoOfALot()
		files(seller, disputed, "MG", "N")
		stones := []*goods{{item: ofParcel}, {item: ofLot}, {item: ofStranger}, {item: disputed}}
		t.Parallel()
		seller.label(stones)
		want := func(output, text, words string) {
			t.Helper()
			if text = strings.Join(strings.Fields(html.UnescapeString(text)), " "); !strings.Contains(text, words) {
				t.Errorf("%s: does not say %q: %.2500s", output, words, text)
			}
		}
		certificate := func(g *goods) string {
			path := seller.path(".html")
			seller.types("paper", "certificate", g.label, "--html", path, seller.siteFlag())
			return textOfPaper(read(path))
		}

		const unchecked, inItsLot = "another owner's copy", "treatment found in its lot"
		if text := html.UnescapeString(certificate(stones[0])); strings.Contains(text, unchecked) || strings.Contains(text, "Myanmar") {
			t.Errorf("a consumer's certificate has a rival's unchecked copy: %.2500s", text)
		}
		want("certificate", certificate(stones[1]), inItsLot)
		folder := seller.path("")
		seller.types("declare", stones[1].label, "--out", folder)
		want("declaration", textOfPaper(read(folder, "declaration.html")), inItsLot)
		seller.openPage(t)
		want("item page", textOfPaper(seller.page("item/"+ofStranger.String())), "Unconfirmed: origin report")

		seller.types("shipment", "send", stones[0].label, stones[3].label, "--price=100EUR", "--to", buyer.dealer.Party().String(), "--number=GEMS", "--yes")
		want("invoice", textOfPaper(seller.printShipment("GEMS")), unchecked)
		incoming := decode[struct{ Shipments []struct{ ID string } }](buyer.json("shipment", "list")).Shipments
		offer := buyer.types("shipment", "show", incoming[0].ID)
		want("shipment show", offer, unchecked)
		want("shipment show", offer, "but disputed")
	})
}
