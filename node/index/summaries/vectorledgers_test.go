package summaries

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// caseLedgers are the sources of casesFile. Each is played only until the file has it.
var caseLedgers = map[string]func(*testing.T) *pt.World{
	"documents": played((*world).documentCases),
	"goods":     played((*world).goodsCases),
	"incidents": played((*world).incidentCases),
	"limits":    played((*world).limitCases),
	"random": func(t *testing.T) *pt.World {
		h := pt.NewHistoryVersion4(t, 3)
		h.Steps(200)
		return h.World
	},
	"version 2": func(t *testing.T) *pt.World {
		w := newLateWorld(t)
		for _, c := range lateCases {
			c.play(w)
		}
		return w.World
	},
	"revisions":            playRevisions,
	"version 2, revisions": playRevisions,
	"version 3, reports":   playReports,
}

func playRevisions(t *testing.T) *pt.World {
	w := newRevisionWorld(t)
	for _, c := range revisionCases {
		c.play(w)
	}
	return w.World
}

func played(play func(*world)) func(*testing.T) *pt.World {
	return func(t *testing.T) *pt.World {
		w := newWorld(t)
		play(w)
		return w.World
	}
}

func (w *world) emerald() ledger.ItemID {
	return w.Make(w.seller, pt.Emerald(pt.Mined(pt.Carat, "CO")))[0]
}

func (w *world) producer(name string) *pt.Party {
	p := w.Admit(custodyv1.Role_ROLE_MINER, "CA")
	w.Accredit(p, name, custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
	return p
}

// reviewed files a copy of a producer's record, and has issuers review it.
func (w *world) reviewed(id ledger.ItemID, country string, outcome custodyv1.ReviewOutcome, issuers ...*pt.Party) {
	filed := w.Do(w.seller, w.ProducerRecord(id, 0, country))
	for _, issuer := range issuers {
		w.Do(issuer, &custodyv1.AttestReview{Item: id[:], Attestation: filed[:], Outcome: outcome})
	}
}

func (w *world) documentCases() {
	const confirmed, denied = custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED, custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED
	named, other, revoked := w.producer("Example Mining"), w.producer("North Resources"), w.producer("South Resources")
	w.reviewed(w.parcel("BW"), "BW", denied, named)
	w.reviewed(w.parcel("BW"), "BW", denied, other)
	w.reviewed(w.parcel("BW"), "RU", confirmed, other, named)
	w.reviewed(w.parcel("BW"), "BW", confirmed, revoked)
	w.Do(w.Associations[0], &custodyv1.AccreditRevoke{Party: revoked.ID[:], ForCause: true})
	lots := []ledger.ItemID{w.parcel("BW"), w.parcel("BW")}
	w.reviewed(lots[0], "BW", confirmed, other)
	w.reviewed(lots[1], "BW", confirmed, named)
	w.locate(w.seller, lots[0], "US")
	w.locate(w.seller, lots[0], "BE")
	w.locate(w.seller, lots[1], "CH")
	w.Pass(lots[0], w.seller, w.rival, sale)
	w.Pass(lots[0], w.rival, w.seller, sale)
	w.Do(w.seller, w.Change(custodyv1.Process_PROCESS_MERGE, lots, pt.RoughOutput(100*pt.Carat)))

	withdrawn := func(by *pt.Party, d *custodyv1.Attest, reason custodyv1.AttestWithdrawReason) {
		filed := w.Do(by, d)
		w.Do(by, &custodyv1.AttestWithdraw{Item: d.Item, Attestation: filed[:], Reason: reason})
	}
	const mistake = custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE
	lab := w.Admit(custodyv1.Role_ROLE_LABORATORY, "US")
	w.Accredit(lab, "Example Laboratory", custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT, custodyv1.DocumentKind_DOCUMENT_KIND_SCREENING)
	withdrawn(lab, pt.OriginReport(w.emerald(), "A1", "ZM"), mistake)
	withdrawn(w.seller, w.Declaration(w.emerald(), 0, "ZM"), mistake)
	withdrawn(w.seller, w.Declaration(w.emerald(), 0, "CO"), mistake)
	withdrawn(w.seller, w.ProducerRecord(w.emerald(), 0, "CO"), mistake)
	withdrawn(w.seller, w.ProducerRecord(w.emerald(), 0, "CO"), custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED)
	w.Do(lab, pt.Screening(w.halve(w.parcel("BW"))[0], "A2", 1))
	treated := pt.OriginReport(w.emerald(), "A3")
	treated.Claims[0].Claim = custodyv1.Claim_CLAIM_TREATMENT
	treated.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"D"}}
	w.Do(lab, treated)

	unknown := w.Make(w.seller, pt.Rough(pt.Unknown(pt.Carat)))[0]
	w.Do(w.seller, w.Declaration(unknown, 0, "BW"))
	w.Do(w.seller, w.Declaration(unknown, 0, "CA"))
	past := w.Declaration(w.emerald(), 0, "CO")
	past.Past = &custodyv1.Past{
		Owners: []*custodyv1.PastOwner{{Country: "IN"}, {Consumer: true}}, OwnersUnordered: true,
		Concerns: []*custodyv1.PastConcern{{Code: "other-stop"}, {Code: "not-checked"}},
	}
	w.Do(w.seller, past)
	w.Do(w.seller, w.Certificate(w.parcel("BW"), "BW1", 50*pt.Carat, "BW"))
	w.Now += 400 * pt.Day
	w.emerald()
}

func (w *world) goodsCases() {
	w.Ring()
	slip := w.parcel("BW")
	w.Do(w.seller, w.Amendment(slip, polishedLot()))
	w.cross(w.seller, slip)
	halves := w.halve(w.parcel("RU"))
	w.Pass(halves[0], w.seller, w.buyer, sale)
	w.Do(w.seller, w.Amendment(halves[1], polishedLot()))

	cut := w.Change(custodyv1.Process_PROCESS_CUT, []ledger.ItemID{w.parcel("BE")}, pt.PolishedOutput(6*pt.Carat))
	cut.Balances = []*custodyv1.Balance{pt.Lost(custodyv1.Material_MATERIAL_DIAMOND, 44*pt.Carat)}
	w.Do(w.seller, cut)
	stone := pt.Diamond(natural, pt.Mined(pt.Carat, "BW"))
	stone.Acquisition = custodyv1.Acquisition_ACQUISITION_TRADE_IN
	stone.CustomsOrigin = "BW"
	stone.Description = &custodyv1.Description{Colour: "K"}
	stone.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"F"}}
	w.correct(w.seller, w.Make(w.seller, stone)[0], &custodyv1.Correct{Description: &custodyv1.Description{Colour: "G"}, HsCode: "710239"})
	stone.HsCode = "710239"
	stone.Model = custodyv1.Model_MODEL_MASS_BALANCE
	w.Do(w.seller, w.Amendment(w.Make(w.seller, stone)[0], polishedLot()))
	lot := w.parcel("BW")
	w.correct(w.seller, lot, &custodyv1.Correct{ExportedFrom: "AE"})
	w.halve(lot)
	pearl := pt.Diamond(natural, pt.Mined(pt.Carat, "BH"))
	pearl.Material = custodyv1.Material_MATERIAL_PEARL
	pearl.Stage = 0
	w.Do(w.seller, pearl)
	piece := pt.Piece(pt.GoldLine(0))
	piece.BillIncomplete = true
	piece.Description = &custodyv1.Description{LengthUm: 450_000}
	w.Do(w.seller, w.Amendment(w.Make(w.seller, piece)[0], pt.Piece(pt.GoldLine(pt.Gram))))
	w.Do(w.seller, piece)

	gold := pt.Of(custodyv1.Metal_METAL_GOLD, pt.Mined(2*pt.Gram, "PE"))
	gold.Mine = "mine.example.org"
	gold.Producer = "Example Mining"
	gold.Refiner = "Example Refinery"
	gold.RefinerId = "CID000001"
	gold.StateOwnership = 1
	gold.OwnershipAsOfMs = w.Now
	bars := pt.Metal(custodyv1.Form_FORM_COUNTED_PARCEL, gold)
	bars.Count = 2
	bars.EqualPieces = true
	contrary := w.Declaration(w.Make(w.seller, bars)[0], 0, "GH")
	contrary.Producer = "North Mining"
	contrary.Claims = append(contrary.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: contrary.Claims[0].Level})
	contrary.Refiner = "North Refinery"
	w.Do(w.seller, contrary)
	plain := pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(pt.Gram)))
	inputs := append(w.Make(w.seller, bars), w.Make(w.seller, plain)...)
	w.Do(w.seller, w.Amendment(inputs[0], proto.CloneOf(plain)))
	w.Pass(inputs[1], w.seller, w.rival, sale)
	w.Pass(inputs[1], w.rival, w.seller, sale)
	w.Accredit(w.seller, "South Refinery", custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
	w.Do(w.seller, w.Change(custodyv1.Process_PROCESS_REFINE, inputs, pt.GoldOutput(custodyv1.Form_FORM_BULK, 2*pt.Gram)))
	w.Recall(&custodyv1.Recall{Item: inputs[1][:]})
}

func (w *world) incidentCases() {
	report := func(id ledger.ItemID, kinds ...custodyv1.IncidentKind) {
		for _, kind := range kinds {
			w.Do(w.seller, &custodyv1.Incident{Item: w.Ref(id), Kind: kind})
		}
	}
	numbered := func(by *pt.Party, prefix string) ledger.ItemID {
		stone := pt.Diamond(natural, pt.Mined(pt.Carat, "BW"))
		for _, number := range []string{prefix + "1", prefix + "2"} {
			const kind = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT
			stone.OutsideIds = append(stone.OutsideIds, &custodyv1.OutsideId{Kind: kind, Issuer: "LAB", Number: number})
		}
		return w.Make(by, stone)[0]
	}
	report(numbered(w.seller, "1"), custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
	numbered(w.rival, "1")
	w.Offer(numbered(w.seller, "2"), w.seller, w.buyer, sale, nil, true)
	numbered(w.rival, "2")
	report(w.emerald(), custodyv1.IncidentKind_INCIDENT_KIND_LOST)
	report(w.emerald(), custodyv1.IncidentKind_INCIDENT_KIND_LOST, custodyv1.IncidentKind_INCIDENT_KIND_RECOVERED)
	report(w.emerald(), custodyv1.IncidentKind_INCIDENT_KIND_DAMAGED)
	report(w.emerald(), custodyv1.IncidentKind_INCIDENT_KIND_DESTROYED)
	w.Do(w.seller, &custodyv1.ItemVoid{Item: w.Ref(w.emerald()), Reason: 1})
	held, disputed, back, second := w.emerald(), w.emerald(), w.emerald(), w.Associations[1]
	w.Do(w.Associations[0], &custodyv1.Hold{Item: held[:], Authority: 1, OrderSha256: w.ID[:], Second: second.ID[:]}, second.Key)
	w.Do(w.seller, &custodyv1.Dispute{Item: disputed[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE})
	w.Do(w.seller, w.Sale(back, "US"))
	w.Do(w.seller, &custodyv1.Reenter{Item: w.Ref(back), Identity: custodyv1.Identity_IDENTITY_STATED})
	w.Disputes(func(string, ledger.ItemID, custodyv1.DisputeGround) {})
}

func (w *world) limitCases() {
	corrected, amended, located := w.parcel("BW"), w.parcel("BW"), w.parcel("BW")
	var issuers []*pt.Party
	for i := range 17 {
		w.Now += 31 * pt.Day
		w.correct(w.seller, corrected, &custodyv1.Correct{ExportedFrom: []string{"AE", "BE"}[i%2]})
		origin := pt.Mined(50*pt.Carat, "BW")
		origin.Producer = fmt.Sprint("Mine ", i)
		w.Do(w.seller, w.Amendment(amended, pt.Rough(origin)))
		w.locate(w.seller, located, "BE")
		issuers = append(issuers, w.producer(origin.Producer))
	}
	w.reviewed(located, "BW", custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED, issuers...)
}
