package check

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// slips returns stones that were downgraded after a sale, a voided sale, a split, or an invoice filed by mistake.
func slips(w *pt.World) (items []ledger.ItemID) {
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	for _, before := range []string{"sale", "voided sale", "split", "invoice"} {
		id := w.Make(shop, pt.Rough(pt.Mined(2*pt.Carat, "BW")))[0]
		switch before {
		case "sale":
			w.Do(shop, w.Sale(id, "US"))
		case "voided sale":
			w.Do(shop, &custodyv1.Release{Item: w.Ref(id), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_SOLD, Country: "RU"})
			w.Do(shop, w.NeverLeft(id))
		case "split":
			half := pt.RoughOutput(pt.Carat)
			id = w.Make(shop, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, half, half))[0]
		case "invoice":
			invoice := w.Declaration(id, 0, "BW")
			invoice.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE
			filed := w.Do(shop, invoice)
			w.Do(shop, &custodyv1.AttestWithdraw{
				Item: id[:], Attestation: filed[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE,
			})
		}
		w.Do(shop, &custodyv1.Downgrade{Item: w.Ref(id), Nature: custodyv1.Nature_NATURE_LAB_GROWN})
		items = append(items, id)
	}
	return items
}

func testVersion4(t *testing.T, b *browsertest.Browser) {
	w := pt.NewVersion4(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	show := func(id ledger.ItemID) {
		file, _ := w.Bundle(id)
		b.Show(Offline(w.ID))
		b.Choose("Proof file", "ring.custody", file)
	}
	goods := pt.Piece(pt.GoldLine(0), pt.DiamondLine(pt.Carat, 0))
	ring := func() ledger.ItemID { return w.Make(shop, goods)[0] }
	voided, amended, reworked, imported, grown := ring(), ring(), ring(), ring(), ring()
	w.Do(shop, w.Sale(voided, "US"))
	w.Do(shop, w.NeverLeft(voided))
	show(voided)
	b.Shows("Verified")
	b.Hides("private customer", "Back with")

	w.Do(shop, w.Amendment(amended, pt.Piece(pt.GoldLine(0))))
	w.Do(shop, w.Removal(reworked, 2, false))
	answer := w.Declaration(imported, 1, "PE")
	answer.Past = &custodyv1.Past{ExportedFrom: []string{"AE"}}
	w.Do(shop, answer)
	answer = w.Declaration(grown, 2, "IN")
	answer.OriginKind = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
	w.Do(shop, answer)
	for _, id := range []ledger.ItemID{amended, reworked, imported, grown} {
		show(id)
		b.Shows("Not checked", "associations' summary")
		b.Hides("Verified", "damaged", "diamond")
	}
	w.Do(shop, &custodyv1.Incident{Item: w.Ref(amended), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
	show(amended)
	b.Shows("Reported stolen", "associations' summary")
}
