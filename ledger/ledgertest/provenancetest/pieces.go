package provenancetest

import (
	"crypto/sha256"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func massOrUnknown(micrograms uint64) *custodyv1.Mass {
	if micrograms == 0 {
		return nil
	}
	return Weighed(micrograms)
}

// Piece is a bought piece of unknown gross mass. It needs rules version 3.
func Piece(bill ...*custodyv1.BillLine) *custodyv1.ItemRegister {
	return &custodyv1.ItemRegister{
		Form: custodyv1.Form_FORM_PIECE, Acquisition: custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER, Bill: bill,
	}
}

// GoldLine is a line of 18K gold. A mass of 0 is unknown.
func GoldLine(micrograms uint64, origin ...*custodyv1.OriginComponent) *custodyv1.BillLine {
	for _, c := range origin {
		c.Metal = custodyv1.Metal_METAL_GOLD
	}
	return &custodyv1.BillLine{
		Material: custodyv1.Material_MATERIAL_METAL, Form: custodyv1.Form_FORM_PART, Mass: massOrUnknown(micrograms),
		Metal: custodyv1.Metal_METAL_GOLD, FinenessPermyriad: 7500, Origin: origin,
	}
}

// DiamondLine is a line of one polished diamond. A mass or nature of 0 is unknown.
func DiamondLine(micrograms uint64, nature custodyv1.Nature, origin ...*custodyv1.OriginComponent) *custodyv1.BillLine {
	return &custodyv1.BillLine{
		Material: custodyv1.Material_MATERIAL_DIAMOND, Form: custodyv1.Form_FORM_SINGLE, Stage: custodyv1.Stage_STAGE_POLISHED,
		Mass: massOrUnknown(micrograms), Nature: nature, NatureUnknown: nature == 0, Origin: origin,
	}
}

// Diamond is a loose polished diamond that was bought from a non-member.
func Diamond(nature custodyv1.Nature, origin *custodyv1.OriginComponent) *custodyv1.ItemRegister {
	return &custodyv1.ItemRegister{
		Material: custodyv1.Material_MATERIAL_DIAMOND, Form: custodyv1.Form_FORM_SINGLE, Stage: custodyv1.Stage_STAGE_POLISHED,
		Acquisition: custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER, Nature: nature,
		Mass: Weighed(origin.Micrograms), Origin: []*custodyv1.OriginComponent{origin},
	}
}

// Declaration is a copy of a supplier's answer about the origin of an item or, from 1, a line of its bill.
func (w *World) Declaration(id ledger.ItemID, line uint32, countries ...string) *custodyv1.Attest {
	number := fmt.Sprint("D", w.Now)
	sum := sha256.Sum256([]byte(number))
	return &custodyv1.Attest{
		Item: id[:], BillLine: line, Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION,
		Issuer: "Example Supplies", Number: number, DocumentSha256: sum[:], Countries: countries,
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}
}

// ProducerRecord is like Declaration, for a document that claims to document the origin.
func (w *World) ProducerRecord(id ledger.ItemID, line uint32, countries ...string) *custodyv1.Attest {
	a := w.Declaration(id, line, countries...)
	a.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD
	a.Issuer = "Example Mining"
	a.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	return a
}

// Recall has both associations record a recall.
func (w *World) Recall(body *custodyv1.Recall) ledger.EventID {
	w.Helper()
	second := w.Associations[1]
	body.Second = second.ID[:]
	body.Ground = custodyv1.RecallGround_RECALL_GROUND_ORIGIN
	return w.Do(w.Associations[0], body, second.Key)
}

// Dismiss has both associations dismiss the warning that an event raised on an item.
func (w *World) Dismiss(item ledger.ItemID, event ledger.EventID) {
	w.Helper()
	second := w.Associations[1]
	w.Do(w.Associations[0], &custodyv1.Dismiss{Event: event[:], Item: item[:], Second: second.ID[:]}, second.Key)
}

// MixedRing records a ring under rules version 3. A dealer sells a shop a natural diamond of 1.02 ct from
// Botswana with a GIA number. The shop sets it with a laboratory-grown one of 1.20 ct in gold that nobody weighed.
func (w *World) MixedRing() (ring ledger.ItemID, shop *Party) {
	w.Helper()
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "IN")
	shop = w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	mined := Diamond(custodyv1.Nature_NATURE_NATURAL, Mined(204_000, "BW"))
	mined.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: "2300000017"}}
	natural := w.Make(dealer, mined)[0]
	w.Pass(natural, dealer, shop, custodyv1.Mode_MODE_SALE)

	w.Now += 20 * Day
	grown := &custodyv1.OriginComponent{Micrograms: 240_000, Kind: custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN}
	stones := []ledger.ItemID{natural, w.Make(shop, Diamond(custodyv1.Nature_NATURE_LAB_GROWN, grown))[0]}
	setting := w.Change(custodyv1.Process_PROCESS_ASSEMBLE, stones, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE})
	setting.Additions = []*custodyv1.BillLine{GoldLine(0)}
	return w.Make(shop, setting)[0], shop
}

// EventfulRing records a trade-in with every kind of event that rules version 3 adds. It has gold of
// unknown weight with a private supplier's answer, a diamond from Botswana that is downgraded, one of
// unknown nature, and an incomplete bill. One recall stands. It is sold to a consumer and repaired.
func (w *World) EventfulRing() (ring ledger.ItemID, shop *Party) {
	w.Helper()
	shop = w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	refiner := w.Admit(custodyv1.Role_ROLE_REFINER, "CH")
	w.Accredit(refiner, "Example Refinery", custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION)
	piece := Piece(GoldLine(0), DiamondLine(0, custodyv1.Nature_NATURE_NATURAL, Mined(0, "BW")), DiamondLine(0, 0))
	piece.Acquisition = custodyv1.Acquisition_ACQUISITION_TRADE_IN
	piece.EarlierItem = w.ledger.Unique(20)
	piece.BillIncomplete = true
	ring = w.Make(shop, piece)[0]
	w.Do(shop, &custodyv1.Specify{Item: w.Ref(ring), Lines: []*custodyv1.LineDetails{{Line: 2, Mass: Weighed(Carat)}}})

	review := func(document ledger.EventID, outcome custodyv1.ReviewOutcome) {
		w.Do(refiner, &custodyv1.AttestReview{Item: ring[:], Attestation: document[:], Outcome: outcome})
	}
	review(w.Do(shop, w.Declaration(ring, 3, "CA")), custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED)
	answer := w.Declaration(ring, 1, "PE")
	answer.Refiner, answer.RefinerId = "Example Refinery", "CID000001"
	review(w.FilePrivately(shop, answer), custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED)
	w.Do(shop, &custodyv1.Downgrade{Item: w.Ref(ring), BillLine: 2, Nature: custodyv1.Nature_NATURE_LAB_GROWN})
	w.Dismiss(ring, w.Recall(&custodyv1.Recall{Item: ring[:]}))
	w.Recall(&custodyv1.Recall{Item: ring[:]})

	w.Do(shop, &custodyv1.Release{Item: w.Ref(ring), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "BE"})
	w.Now += 100 * Day
	w.Do(shop, &custodyv1.Repair{Item: w.Ref(ring)})
	w.Do(shop, &custodyv1.Repair{Item: w.Ref(ring), HandBack: true})
	return ring, shop
}
