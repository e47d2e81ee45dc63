package declaration

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/play"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	pt "github.com/custodyledger/custodyledger/ledger/provenance/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	v1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	out   = flag.String("out", "", "folder to write to")
	seeds = flag.Uint64("seeds", 0, "number of further random histories of each kind")
)

func save(name string, genesis []byte, own Declarant, batches ...*Batch) {
	p := must(New(own, batches))
	dir := filepath.Join(*out, name)
	must(0, os.MkdirAll(dir, 0o755))
	write := func(file string, content []byte) { must(0, os.WriteFile(filepath.Join(dir, file), content, 0o644)) }
	write("genesis.json", genesis)
	write(ArchiveFile, fileOf(p, ArchiveFile))
	write(WorkbookFile, fileOf(p, WorkbookFile))
}

func live(g *provenance.Graph) (ids []ledger.ItemID) {
	for _, i := range g.Items {
		if i.Status == rules.Live {
			ids = append(ids, i.ID)
		}
	}
	return ids
}

func batches(w *pt.World, advice map[ledger.ItemID][]advisory.Advisory) (all []*Batch) {
	for ids := range slices.Chunk(live(w.Graph()), 100) {
		file, proved := w.Bundle(ids...)
		lists := advisory.Lists{}
		for _, id := range ids {
			if list, ok := advice[id]; ok {
				_, signed := w.Advise(proved, id, list...)
				maps.Copy(lists, signed)
			}
		}
		all = append(all, must(ExtractAdvised(file, proved, lists, ids)))
	}
	return all
}

func ownWord(party ledger.PartyID, all []*Batch) Declarant {
	own := Declarant{
		Heading: Heading{
			Party: party.String(), Name: "Example & <Shop>", Address: "1 Example Street\nAntwerp", Day: "2027-06-01", WholeStock: true,
		},
		Items: map[string]OwnItem{}, Purchases: map[string]Purchase{}, Names: map[string]string{},
	}
	names := []string{"", "=1+1 'é' \"指輪\" 💍\u202e\U0001FAE9", "_x0041_ _x005F_x0041_ _xD800_ _x005F_xD800_ _x005F_", "", ""}
	for _, b := range all {
		items, lots, owners := b.Mentioned()
		for n, id := range items {
			own.Items[id.String()] = OwnItem{Stock: fmt.Sprint("A-", len(own.Items)+1), Name: names[n%len(names)]}
		}
		for n, lot := range lots[1:] {
			own.Purchases[lot] = Purchase{Supplier: fmt.Sprint("Supplier ", n%40), Invoice: "INV-1", Day: "2026-03-02"}
		}
		own.Names[owners[len(owners)-1]] = "Example Gems"
	}
	return own
}

func TestGenerate(t *testing.T) {
	for name, listed := range map[string]bool{"recalled": true, "unadvised": false} {
		w := pt.NewVersion3(t)
		ring, shop := w.MixedRing()
		advice := map[ledger.ItemID][]advisory.Advisory{}
		if listed {
			advice[ring] = []advisory.Advisory{{Kind: advisory.Recalled, Scope: advisory.Own, Finding: advisory.Sanctions}}
		}
		save(name, w.GenesisFile, Declarant{Heading: Heading{Party: shop.ID.String(), Day: "2030-06-01"}}, batches(w, advice)...)
	}
	wording(t)
	for seed := range *seeds + 1 {
		h := pt.NewHistory(t, seed+1)
		h.Steps(60 + int(seed)*3)
		all := batches(h.World, nil)
		save(fmt.Sprint("history", seed), h.GenesisFile, ownWord(h.Dealer.ID, all), all...)
	}
	for seed := range *seeds {
		trade(t, seed)
	}
	if *seeds > 0 {
		s := newShop(t)
		for n := range printedMax + 2 {
			s.buy(fmt.Sprint(n), pt.Emerald(pt.Unknown(uint64(1000+n*n*n))))
		}
		save("many", s.GenesisFile, s.own, batches(s.World, nil)...)
	}
}

func trade(t *testing.T, seed uint64) {
	l := ledgertest.New(t, 2)
	cast, _ := l.Cast(seed)
	w := play.New(cast, play.Options{Seed: seed, Mix: play.Everything, StepMs: 9 * 3_600_000})
	for range 500 {
		l.Now = max(l.Now, w.Next().At)
	}
	l.Ledger = w.Ledger
	var all []*Batch
	ids := slices.DeleteFunc(slices.Clone(l.Order), func(id ledger.ItemID) bool { return l.Items[id].Status != rules.Live })
	for ids := range slices.Chunk(ids, 100) {
		file := must(l.Bundle(l.Note(), ids...).Encode())
		all = append(all, must(Extract(file, must(bundle.Verify(file, must(bundle.TrustGenesis(l.File)))), ids)))
	}
	save(fmt.Sprint("trade", seed), l.File, ownWord(l.Items[ids[0]].Registrant, all), all...)
}

// wording reaches the sentences that a random history does not.
func wording(t *testing.T) {
	const (
		ct, g                = pt.Carat, pt.Gram
		gold, silver, copper = v1.Metal_METAL_GOLD, v1.Metal_METAL_SILVER, v1.Metal_METAL_COPPER
		sale                 = v1.Mode_MODE_SALE
	)
	w := pt.NewVersion3(t)
	shop, other, lab := w.Admit(v1.Role_ROLE_MINER, "US"), w.Admit(v1.Role_ROLE_DEALER, "NL"), w.Admit(v1.Role_ROLE_LABORATORY, "CH")
	w.Accredit(lab, "Example Laboratory", v1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT)
	do := func(p *pt.Party, body proto.Message, keys ...sign.PrivateKey) ledger.EventID {
		t.Helper()
		id, rejection := w.Try(p, body, keys...)
		if rejection != nil {
			t.Error(rejection)
		}
		return id
	}
	add := func(body proto.Message) ledger.ItemID { t.Helper(); return w.Make(shop, body)[0] }
	stone := func(countries ...string) ledger.ItemID { return add(pt.Diamond(natural, pt.Mined(ct, countries...))) }
	w.EventfulRing()
	w.Disputes(func(string, ledger.ItemID, v1.DisputeGround) {})

	// Goods.
	line := func(material v1.Material, nature v1.Nature, species string, count uint32) *v1.BillLine {
		l := &v1.BillLine{Material: material, Nature: nature, Form: v1.Form_FORM_SINGLE,
			Mass: pt.Weighed(ct), Origin: []*v1.OriginComponent{pt.Unknown(ct)}}
		l.Description = &v1.Description{Species: species}
		if material == v1.Material_MATERIAL_GEM {
			l.Stage = v1.Stage_STAGE_POLISHED
			l.Description.Shape = "other"
		}
		if count > 1 {
			l.Form, l.Count, l.CountBasis = v1.Form_FORM_COUNTED_PARCEL, count, v1.CountBasis_COUNT_BASIS_ESTIMATED
		}
		return l
	}
	metal := func(m v1.Metal, fineness uint32, mass uint64) *v1.BillLine {
		l := pt.GoldLine(mass)
		l.Metal, l.FinenessPermyriad = m, fineness
		return l
	}
	gem, pearl := v1.Material_MATERIAL_GEM, v1.Material_MATERIAL_PEARL
	do(shop, pt.Piece(line(gem, natural, "other", 1), line(gem, natural, "other", 4), line(gem, natural, "ruby", 4)))
	do(shop, pt.Piece(line(pearl, v1.Nature_NATURE_CULTURED, "akoya", 40)))
	do(shop, pt.Piece(&v1.BillLine{Material: v1.Material_MATERIAL_OTHER, Form: v1.Form_FORM_PART, Mass: pt.Weighed(g)}))
	do(shop, pt.Piece(metal(gold, 0, 0), metal(v1.Metal_METAL_OTHER, 0, 1_555_174),
		metal(silver, 9250, 31_103_477), metal(silver, 0, 1_234_567)))
	pair := pt.Piece(pt.GoldLine(4*g), pt.DiamondLine(900, natural))
	pair.Bill[1].Form, pair.Bill[1].Count, pair.Bill[1].CountBasis = v1.Form_FORM_COUNTED_PARCEL, 4, v1.CountBasis_COUNT_BASIS_COUNTED
	pair.Count, pair.CountBasis, pair.Mass = 4, v1.CountBasis_COUNT_BASIS_COUNTED, pt.Weighed(4*g+900)
	pair.Acquisition = v1.Acquisition_ACQUISITION_PRODUCED
	id := add(pair)
	offer := w.Offer(id, shop, other, sale, &v1.Portion{Count: 1, Micrograms: g + 225}, false)
	do(other, &v1.Accept{Item: w.Ref(id), Offer: offer[:], From: shop.ID[:], Received: &v1.Portion{Count: 1, Micrograms: g + 225}})
	refined := pt.Of(gold, pt.Mined(3*g, "BE"))
	refined.Refiner, refined.Mine, refined.Producer = "Example Refinery", "Example Mine", "various mines"
	id = add(pt.Metal(v1.Form_FORM_BULK, refined, pt.Of(copper, pt.Unknown(g))))
	incorrect := v1.CorrectReason_CORRECT_REASON_INCORRECT_DATA
	do(shop, &v1.Correct{
		Item: w.Ref(id), Reason: incorrect, Origin: []*v1.OriginCorrection{{Component: 1, Countries: []string{"BE", "PE"}}},
	})
	var scrap []ledger.ItemID
	for range lotsMax + 1 {
		scrap = append(scrap, add(pt.Metal(v1.Form_FORM_BULK, pt.Of(gold, pt.Recycled(g)))))
	}
	do(shop, w.Change(v1.Process_PROCESS_MELT, scrap, &v1.Output{
		Material: v1.Material_MATERIAL_METAL, Form: v1.Form_FORM_BULK, Mass: pt.Weighed(21 * g),
		Composition: []*v1.Constituent{{Metal: gold, Micrograms: 21 * g}},
	}))

	// Route and corrections.
	rough := pt.Rough(pt.Mined(10*ct, "RU"))
	rough.Acquisition, rough.CustomsOrigin = v1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER, "RU"
	id = add(rough)
	do(shop, w.Certificate(id, "RU0001", 10*ct, "RU"))
	do(shop, &v1.Correct{Item: w.Ref(id), Reason: incorrect, CustomsOrigin: "RU", ExportedFrom: "AE"})
	cut := w.Change(v1.Process_PROCESS_CUT, []ledger.ItemID{id}, pt.PolishedOutput(ct))
	cut.Country, cut.Balances = "RU", []*v1.Balance{pt.Lost(v1.Material_MATERIAL_DIAMOND, 9*ct)}
	do(shop, &v1.BorderCross{Item: w.Ref(add(cut)), From: "RU", To: "US"})
	add(rough)
	numbers := []*v1.OutsideId{{Kind: v1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: "2300000025"}}
	for range 2 {
		do(shop, &v1.Correct{Item: w.Ref(stone("BW", "RU")), Reason: incorrect, OutsideIds: numbers,
			Description: &v1.Description{Shape: "round", Colour: "G", LengthUm: 6400, WidthUm: 6400, HeightUm: 3950, DepthPermyriad: 6170}})
	}

	// Custody.
	id = stone("CA")
	do(shop, &v1.Release{Item: w.Ref(id), Reason: v1.OutsideReason_OUTSIDE_REASON_SOLD, Country: "GB"})
	do(shop, &v1.Reenter{Item: w.Ref(id), Identity: v1.Identity_IDENTITY_STATED, Mass: pt.Weighed(ct)})
	offer = w.Offer(id, shop, other, sale, nil, true)
	do(other, &v1.Decline{Item: w.Ref(id), Offer: offer[:], Reason: v1.DeclineReason_DECLINE_REASON_NEVER_ARRIVED})
	id = add(pt.Rough(pt.Mined(10*ct, "BW")))
	offer = w.Offer(id, shop, other, sale, nil, true)
	do(other, &v1.Accept{Item: w.Ref(id), Offer: offer[:], From: shop.ID[:], Received: &v1.Portion{Micrograms: 9 * ct}})
	for _, kind := range []v1.IncidentKind{
		v1.IncidentKind_INCIDENT_KIND_LOST, v1.IncidentKind_INCIDENT_KIND_STOLEN, v1.IncidentKind_INCIDENT_KIND_DAMAGED,
	} {
		do(shop, &v1.Incident{Item: w.Ref(stone("CA")), Kind: kind})
	}
	id = stone("CA")
	w.Decide(id, w.Associations[0], v1.DisputeGround_DISPUTE_GROUND_ORIGIN, nil, v1.RulingOutcome_RULING_OUTCOME_UPHELD)
	do(w.Associations[0], &v1.Dispute{Item: id[:], Ground: v1.DisputeGround_DISPUTE_GROUND_ORIGIN})
	second := w.Associations[1]
	do(w.Associations[0], &v1.Hold{
		Item: id[:], Authority: v1.HoldAuthority_HOLD_AUTHORITY_SANCTIONS, OrderSha256: bytes.Repeat([]byte{1}, 32), Second: second.ID[:],
	}, second.Key)

	// Documents.
	id = stone("CA")
	w.Pass(id, shop, lab, v1.Mode_MODE_SERVICE)
	do(lab, pt.Screening(id, "S1", 1))
	id = add(pt.Emerald(pt.Mined(ct, "CO")))
	do(shop, &v1.Downgrade{Item: w.Ref(id), Treatments: &v1.Treatments{List: 2020, Codes: []string{"D", "O"}}})
	w.Pass(id, shop, lab, sale)
	do(lab, pt.OriginReport(id, "O1", "ZM"))
	revoked := w.Admit(v1.Role_ROLE_LABORATORY, "TH")
	w.Accredit(revoked, "Example Testing", v1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT)
	id = add(pt.Emerald(pt.Mined(ct, "CO")))
	w.Pass(id, shop, revoked, v1.Mode_MODE_SERVICE)
	do(revoked, pt.OriginReport(id, "O2", "CO"))
	do(w.Associations[0], &v1.AccreditRevoke{Party: revoked.ID[:], ForCause: true})
	id = add(pt.Diamond(natural, pt.Unknown(ct)))
	do(shop, w.Declaration(id, 0, "CA"))
	grading := w.Declaration(id, 0)
	grading.Kind, grading.Issuer = v1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, "GIA"
	grading.Claims[0] = &v1.ClaimMade{Claim: v1.Claim_CLAIM_NATURE, Level: v1.Evidence_EVIDENCE_DOCUMENTED}
	answered := id
	do(shop, grading)
	do(shop, w.Declaration(stone("CA"), 0, "RU"))
	named := pt.Mined(ct, "CA")
	named.Producer = "North Mining"
	id = add(pt.Diamond(natural, named))
	do(shop, w.ProducerRecord(id, 0, "CA"))
	w.Pass(id, shop, other, sale)
	do(other, w.ProducerRecord(id, 0, "CA"))
	issuer := w.Admit(v1.Role_ROLE_MINER, "CA")
	w.Accredit(issuer, "Example Issuer", v1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
	for _, outcome := range []v1.ReviewOutcome{v1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED, v1.ReviewOutcome_REVIEW_OUTCOME_DENIED} {
		id = stone("CA")
		filed := do(shop, w.ProducerRecord(id, 0, "CA"))
		do(issuer, &v1.AttestReview{Item: id[:], Attestation: filed[:], Outcome: outcome})
	}

	id = stone("CA")
	filed := do(shop, w.ProducerRecord(id, 0, "CA"))
	do(shop, &v1.AttestWithdraw{Item: id[:], Attestation: filed[:], Reason: v1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED})
	record := w.ProducerRecord(id, 0, "CA")
	record.Issuer = "Example Issuer"
	filed = do(shop, record)
	do(issuer, &v1.AttestReview{Item: id[:], Attestation: filed[:], Outcome: v1.ReviewOutcome_REVIEW_OUTCOME_DENIED})
	do(w.Associations[0], &v1.Dispute{Item: answered[:], Ground: v1.DisputeGround_DISPUTE_GROUND_NATURE})
	id = add(pt.Piece(pt.GoldLine(0, pt.Mined(0, "PE"))))
	record = w.ProducerRecord(id, 1, "RU")
	record.Producer, record.Refiner = "South Mining", "East Refinery"
	record.Claims = append(record.Claims, &v1.ClaimMade{Claim: v1.Claim_CLAIM_PRODUCER, Level: v1.Evidence_EVIDENCE_DOCUMENTED})
	do(shop, record)
	mixed := []ledger.ItemID{add(pt.Rough(pt.Mined(ct, "BW"))), add(pt.Rough(pt.Unknown(ct)))}
	id = add(w.Change(v1.Process_PROCESS_MERGE, mixed, pt.RoughOutput(2*ct)))
	for _, half := range w.Make(shop,
		w.Change(v1.Process_PROCESS_CUT, []ledger.ItemID{id}, pt.PolishedOutput(ct), pt.PolishedOutput(ct)))[1:] {
		do(shop, &v1.Correct{Item: w.Ref(half), Reason: incorrect, Origin: []*v1.OriginCorrection{{Component: 1}}})
	}
	revoked = w.Admit(v1.Role_ROLE_MINER, "CA")
	w.Accredit(revoked, "Example Mining", v1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
	id = stone("CA")
	filed = do(shop, w.ProducerRecord(id, 0, "CA"))
	do(revoked, &v1.AttestReview{Item: id[:], Attestation: filed[:], Outcome: v1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED})
	do(w.Associations[0], &v1.AccreditRevoke{Party: revoked.ID[:], ForCause: true})
	do(revoked, pt.Piece(metal(v1.Metal_METAL_OTHER, 0, g)))

	// Advisories.
	lifted := stone("CA")
	w.Recall(&v1.Recall{Item: lifted[:]})
	advice := map[ledger.ItemID][]advisory.Advisory{lifted: nil}
	id = stone("CA")
	document := do(shop, w.ProducerRecord(id, 0, "CA"))
	for kind, findings := range map[advisory.Kind]string{
		advisory.Withdrawn: "retracted,mistake,forged,file", advisory.Denied: ",file,number", advisory.IssuerRevoked: "",
		advisory.Contrary: "origin:AO RU,origin:by_product,nature:lab_grown,producer:South_Mining\u202e ", advisory.StolenNumber: ":GIA 1",
		advisory.Recalled: "theft:item,forgery:document,sanctions:South Mining", advisory.Reused: "quantity,file,number:GIA 1",
	} {
		for text := range strings.SplitSeq(findings, ",") {
			finding, detail, _ := strings.Cut(text, ":")
			a := advisory.Advisory{Kind: kind, Finding: advisory.Finding(finding), Detail: detail}
			for _, a.Scope = range []advisory.Scope{advisory.Related, advisory.BehindMelt, advisory.Own} {
				advice[id] = append(advice[id], a)
			}
			a.Document = document
			advice[id] = append(advice[id], a)
		}
	}
	w.Now += 100 * pt.Day
	w.Offer(stone("CA"), shop, other, v1.Mode_MODE_MEMO, nil, false)

	all := batches(w, advice)

	// A second bundle has no statements.
	id = stone("CA")
	file, _ := w.Bundle(id)
	bare := must(bundle.Parse(file))
	bare.Statements = nil
	file = must(bare.Encode())
	all = append(all, must(Extract(file, w.Verify(file), []ledger.ItemID{id})))
	own := ownWord(shop.ID, all)
	own.LeftOut = 2
	own.Purchases[answered.String()] = Purchase{Supplier: "Example Supplies"}
	own.Items[id.String()] = OwnItem{Name: strings.Repeat("💍", 17_000)}
	save("wording", w.GenesisFile, own, all...)
}
