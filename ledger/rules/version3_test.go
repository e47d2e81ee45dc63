package rules_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// jewelers is a ledger of three associations under rules version 3.
type jewelers struct {
	*ledgertest.Ledger
	t                *testing.T
	shop, rival, lab *ledgertest.Actor
}

func newJewelers(t *testing.T) *jewelers {
	l := ledgertest.New(t, 3)
	l.ActivateVersion3()
	admit := func(role custodyv1.Role) *ledgertest.Actor { return l.Admit(l.Founders[0], role) }
	return &jewelers{l, t, admit(custodyv1.Role_ROLE_RETAILER), admit(custodyv1.Role_ROLE_DEALER), admit(custodyv1.Role_ROLE_LABORATORY)}
}

func (j *jewelers) refused(reason ledger.Reason, by *ledgertest.Actor, body proto.Message, others ...sign.PrivateKey) {
	j.t.Helper()
	j.Want(reason, j.Try(by, body, others...))
	seen[reason] = true
}

func weighedAt(micrograms uint64) *custodyv1.Mass {
	if micrograms == 0 {
		return nil
	}
	return &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED}
}

// unweighedRing has 18 karat recycled gold and melee, of which nothing else is known.
func unweighedRing(gross uint64) *custodyv1.ItemRegister {
	const gold = custodyv1.Metal_METAL_GOLD
	return &custodyv1.ItemRegister{
		Form: custodyv1.Form_FORM_PIECE, Mass: weighedAt(gross), Acquisition: custodyv1.Acquisition_ACQUISITION_STOCK_BEFORE_JOINING,
		Bill: []*custodyv1.BillLine{
			{Material: custodyv1.Material_MATERIAL_METAL, Form: custodyv1.Form_FORM_BULK, Metal: gold, FinenessPermyriad: 7500,
				Origin: []*custodyv1.OriginComponent{{Kind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED, Metal: gold, Refiner: "refinery.example.org", RefinerId: "CID999001"}}},
			{Material: custodyv1.Material_MATERIAL_DIAMOND, Form: custodyv1.Form_FORM_BULK, Stage: custodyv1.Stage_STAGE_POLISHED, NatureUnknown: true},
		},
	}
}

func (j *jewelers) fillIn(ring ledger.ItemID, lines ...*custodyv1.LineDetails) *custodyv1.Specify {
	return &custodyv1.Specify{Item: j.Ref(ring), Lines: lines}
}

func TestUnknownValuesAreFilledInOnceWithinTheGrossMass(t *testing.T) {
	j := newJewelers(t)
	ring := j.Register(j.shop, unweighedRing(4_100_000))
	j.refused(ledger.Unweighed, j.shop, &custodyv1.Transform{Process: custodyv1.Process_PROCESS_DISASSEMBLE, Inputs: []*custodyv1.ItemRef{j.Ref(ring)}})
	j.refused(ledger.NotOwner, j.rival, j.fillIn(ring, &custodyv1.LineDetails{Line: 1, Mass: weighedAt(4_000_000)}))
	j.refused(ledger.MassMismatch, j.shop, j.fillIn(ring, &custodyv1.LineDetails{Line: 1, Mass: weighedAt(4_100_000)})) // the melee would weigh nothing
	j.Do(j.shop, j.fillIn(ring, &custodyv1.LineDetails{Line: 1, Mass: weighedAt(4_000_000)}))
	j.refused(ledger.AlreadyKnown, j.shop, j.fillIn(ring, &custodyv1.LineDetails{Line: 1, Mass: weighedAt(3_000_000)}))

	gold := j.Matters[ring].Bill[0]
	if want := []rules.Constituent{{Metal: custodyv1.Metal_METAL_GOLD, Micrograms: 3_000_000}, {Metal: custodyv1.Metal_METAL_OTHER, Micrograms: 1_000_000}}; !slices.Equal(gold.Composition, want) {
		t.Errorf("composition %v, want %v", gold.Composition, want)
	}
	if fine, rest := gold.Origin[0], gold.Origin[1]; fine.Micrograms != 3_000_000 || fine.RefinerID != "CID999001" || rest.Kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN {
		t.Errorf("the stated origin must cover the fine gold alone: %+v", gold.Origin)
	}

	j.refused(ledger.MassMismatch, j.shop, j.fillIn(ring, &custodyv1.LineDetails{Line: 2, Mass: weighedAt(100_001)}))
	j.Do(j.shop, j.fillIn(ring, &custodyv1.LineDetails{Line: 2, Mass: weighedAt(50_000), Count: 12, Nature: custodyv1.Nature_NATURE_NATURAL}))
	if m := j.Matters[ring]; !m.Incomplete || m.Mass != 4_100_000 || m.Bill[1].Count != 12 {
		t.Errorf("0.05 g are in no line, so the bill must be incomplete: %+v", m)
	}
	j.refused(ledger.MassMismatch, j.shop, &custodyv1.Specify{Item: j.Ref(ring), BillComplete: true})
	rest := &custodyv1.BillLine{Material: custodyv1.Material_MATERIAL_OTHER, Form: custodyv1.Form_FORM_BULK, Mass: weighedAt(50_000)}
	j.Do(j.shop, &custodyv1.Specify{Item: j.Ref(ring), Added: []*custodyv1.BillLine{rest}, BillComplete: true})
}

func TestReworkKeepsTheGrossMassAsABound(t *testing.T) {
	j := newJewelers(t)
	ring, stone := j.Register(j.shop, unweighedRing(4_000_000)), j.Register(j.shop, ledgertest.Stone())
	rework := func(in ledger.ItemID) *custodyv1.Transform {
		return &custodyv1.Transform{Process: custodyv1.Process_PROCESS_REWORK, Inputs: []*custodyv1.ItemRef{j.Ref(ring), j.Ref(in)}}
	}
	j.refused(ledger.Unweighed, j.shop, rework(j.Register(j.shop, unweighedRing(0))))
	j.Do(j.shop, rework(stone))
	if got := j.Matters[ring].Mass; got != 4_200_000 {
		t.Errorf("the ring weighs %d micrograms with a stone of one carat, want 4,200,000", got)
	}
	j.refused(ledger.MassMismatch, j.shop, j.fillIn(ring, &custodyv1.LineDetails{Line: 1, Mass: weighedAt(4_100_000)}))
}

func TestUnweighedPiecesAreSoldByCount(t *testing.T) {
	j := newJewelers(t)
	goods := unweighedRing(0)
	goods.Count = 10
	rings := j.Register(j.shop, goods)
	offer := func(part *custodyv1.Portion) *custodyv1.Offer {
		return &custodyv1.Offer{Item: j.Ref(rings), To: j.rival.ID[:], Mode: custodyv1.Mode_MODE_SALE, ExpiresAtMs: j.Now + 1000, Part: part}
	}
	j.refused(ledger.PortionInvalid, j.shop, offer(&custodyv1.Portion{Micrograms: 3, Count: 3}))
	id := j.Do(j.shop, offer(&custodyv1.Portion{Count: 3}))
	bought := ledger.NewItemID(j.Do(j.rival, &custodyv1.Accept{Item: j.Ref(rings), Offer: id[:], From: j.shop.ID[:], Received: &custodyv1.Portion{Count: 3}}), 0)
	if part, rest := j.Matters[bought], j.Matters[rings]; part.Count != 3 || rest.Count != 7 || !part.Bill[0].Unweighed() || part.Bill[0].Origin[0].Refiner == "" {
		t.Errorf("part %+v, rest %+v", part, rest)
	}
}

func originReport(item ledger.ItemID, country string) *custodyv1.Attest {
	return &custodyv1.Attest{
		Item: item[:], Kind: custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD, Issuer: "mine.example.org", Number: "1", DocumentSha256: make([]byte, 32),
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_DOCUMENTED}}, Countries: []string{country},
	}
}

func minedStone(country string) *custodyv1.ItemRegister {
	stone := ledgertest.Stone()
	stone.Origin[0].Kind, stone.Origin[0].Countries = custodyv1.OriginKind_ORIGIN_KIND_MINED, []string{country}
	return stone
}

func TestAContradictionIsRecordedFromVersion3On(t *testing.T) {
	l := ledgertest.New(t, 2)
	l.Activate()
	shop := l.Admit(l.Founders[0], custodyv1.Role_ROLE_RETAILER)
	stone := l.Register(shop, minedStone("BW"))
	l.Want(ledger.PaperMismatch, l.Try(shop, originReport(stone, "RU")))
	l.ActivateVersion3()
	l.Do(shop, originReport(stone, "RU"))
}

func TestOnlyAnOwnerOrHolderDraws(t *testing.T) {
	j := newJewelers(t)
	stone := j.Register(j.shop, minedStone("BW"))
	draw := originReport(stone, "BW")
	draw.Quantity, draw.Drawn = &custodyv1.Portion{Micrograms: 200_000}, &custodyv1.Portion{Micrograms: 200_000}
	j.refused(ledger.NotHolder, j.rival, draw)
	j.Want("", j.Move(stone, j.shop, j.rival, custodyv1.Mode_MODE_MEMO))
	j.Do(j.rival, draw)
}

func TestAPrivateDocumentOnlyStates(t *testing.T) {
	j := newJewelers(t)
	ring := j.Register(j.shop, unweighedRing(0))
	opening := ledger.Opening{Field: custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, Value: "supplier.example.org"}
	file := func(level custodyv1.Evidence) ledger.SignedEvent {
		body := originReport(ring, "PE")
		body.Issuer, body.BillLine, body.Claims[0].Level = "", 1, level
		event, hash := j.Event(j.shop.ID, body), opening.Commit(j.shop.ID).Hash
		event.Commitments = []*custodyv1.Commitment{{Field: opening.Field, Hash: hash[:]}}
		signed, err := ledger.Sign(event, j.shop.Key)
		if err != nil {
			t.Fatal(err)
		}
		return signed
	}
	j.Want(ledger.ClaimTooStrong, j.Append(file(custodyv1.Evidence_EVIDENCE_DOCUMENTED)))
	signed := file(custodyv1.Evidence_EVIDENCE_STATED)
	j.Want("", j.Append(signed))

	event, _ := ledger.DecodeEvent(ledger.RulesVersion3, signed)
	sent := &custodyv1.Opening{Field: opening.Field, Salt: opening.Salt[:], Value: opening.Value}
	_, rejection := ledger.DecodeOpenings(event, []*custodyv1.Opening{sent})
	j.Want(ledger.InvalidField, rejection)
	_, rejection = ledger.DecodeOpening(event, sent)
	j.Want("", rejection)
}

func TestAccreditation(t *testing.T) {
	j := newJewelers(t)
	first, second, third := j.Founders[0], j.Founders[1], j.Founders[2]
	stone := j.Register(j.shop, minedStone("BW"))
	filed := j.Do(j.shop, originReport(stone, "BW"))
	deny := &custodyv1.AttestReview{Item: stone[:], Attestation: filed[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED}
	j.refused(ledger.NotAccredited, j.lab, deny)

	accredit := &custodyv1.Accredit{Party: j.lab.ID[:], Name: "lab.example.org", Kinds: []*custodyv1.AccreditedKind{{Kind: custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD}}}
	j.refused(ledger.TwoBodiesRequired, first, accredit, j.lab.Key)
	accredit.Second = second.ID[:]
	j.refused(ledger.WrongSigners, first, accredit, second.Key)
	j.Do(first, accredit, second.Key, j.lab.Key)
	j.Do(j.lab, deny)

	resign, expel := &custodyv1.AccreditRevoke{Party: j.lab.ID[:]}, &custodyv1.AccreditRevoke{Party: j.lab.ID[:], ForCause: true}
	j.refused(ledger.NotConcerned, j.rival, resign)
	j.refused(ledger.NotConcerned, third, expel)
	j.Do(j.lab, resign)
	j.refused(ledger.NotAccredited, j.lab, deny)
	j.Do(second, expel) // resigning first does not escape it
	if a := j.Parties[j.lab.ID].Accreditation; !a.ForCause {
		t.Errorf("%+v is not revoked for cause", a)
	}
}

func TestARecallOnlyWarns(t *testing.T) {
	j := newJewelers(t)
	first, second := j.Founders[0], j.Founders[1]
	stone := j.Register(j.shop, minedStone("BW"))
	recall := &custodyv1.Recall{Item: stone[:], Ground: custodyv1.RecallGround_RECALL_GROUND_ORIGIN}
	j.refused(ledger.TwoBodiesRequired, first, recall)
	recall.Second = second.ID[:]
	j.Do(first, recall, second.Key)
	j.Want("", j.Move(stone, j.shop, j.rival, custodyv1.Mode_MODE_SALE))

	recall.Item, recall.Producer = nil, "mine.example.org"
	id := j.Do(first, recall, second.Key)
	j.refused(ledger.NotRecorded, first, &custodyv1.Dismiss{Event: j.Unique(32), Second: second.ID[:]}, second.Key)
	j.Do(first, &custodyv1.Dismiss{Event: id[:], Second: second.ID[:]}, second.Key)
}

func TestADowngradeGoesOneWay(t *testing.T) {
	j := newJewelers(t)
	stone := j.Register(j.shop, minedStone("BW"))
	j.Want("", j.Move(stone, j.shop, j.rival, custodyv1.Mode_MODE_SALE))
	to := func(nature custodyv1.Nature) *custodyv1.Downgrade {
		return &custodyv1.Downgrade{Item: j.Ref(stone), Nature: nature}
	}
	j.refused(ledger.NotOwner, j.shop, to(custodyv1.Nature_NATURE_LAB_GROWN))
	j.Do(j.rival, to(custodyv1.Nature_NATURE_LAB_GROWN))
	j.refused(ledger.CorrectionInvalid, j.rival, to(custodyv1.Nature_NATURE_NATURAL))
	if m := j.Matters[stone]; m.Origin[0].Kind != custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN || m.Book() != m.Mass {
		t.Errorf("origin %+v", m.Origin)
	}
}

func TestARepairLeavesTheTitleWithTheCustomer(t *testing.T) {
	j := newJewelers(t)
	ring := j.Register(j.shop, unweighedRing(0))
	j.refused(ledger.NotInRepair, j.shop, &custodyv1.Repair{Item: j.Ref(ring)})
	j.Do(j.shop, &custodyv1.Release{Item: j.Ref(ring), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "US"})
	sold := j.Items[ring]
	j.Wait(time.Hour)
	j.refused(ledger.NotInRepair, j.rival, &custodyv1.Repair{Item: j.Ref(ring)})
	j.Do(j.shop, &custodyv1.Repair{Item: j.Ref(ring)})
	j.Want(ledger.ItemOutside, j.Move(ring, j.shop, j.rival, custodyv1.Mode_MODE_SALE))
	j.Do(j.shop, &custodyv1.Repair{Item: j.Ref(ring), HandBack: true})
	if now := j.Items[ring]; !now.Custody.Equal(sold.Custody) || !now.Owner().Equal(sold.Owner()) || len(now.Terms) > 0 {
		t.Errorf("after the repair %+v, after the sale %+v", now, sold)
	}
}

// A trade-in neither touches the earlier item nor tells whether it exists.
func TestATradeInOnlyRefers(t *testing.T) {
	j := newJewelers(t)
	earlier := j.Register(j.shop, unweighedRing(0))
	before := j.Items[earlier].LastIndex
	for _, id := range [][]byte{earlier[:], j.Unique(20)} {
		goods := unweighedRing(0)
		goods.Acquisition, goods.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, id
		j.Register(j.rival, goods)
	}
	if j.Items[earlier].LastIndex != before {
		t.Error("the trade-in is in the earlier item's history")
	}
}

func TestASharedItemIsNotVoided(t *testing.T) {
	j := newJewelers(t)
	stone := j.Register(j.shop, minedStone("BW"))
	j.Do(j.shop, &custodyv1.Share{Item: j.Ref(stone), Owners: []*custodyv1.TitlePart{{Party: j.shop.ID[:], Parts: 1}, {Party: j.rival.ID[:], Parts: 1}}}, j.rival.Key)
	j.refused(ledger.AlreadyOffered, j.shop, &custodyv1.ItemVoid{Item: j.Ref(stone), Reason: custodyv1.VoidReason_VOID_REASON_MISTAKE})
}
