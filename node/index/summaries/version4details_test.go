package summaries

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// outlineOfDetails is like outlineOfVersion4, with the values of shares that version4Details decide.
func outlineOfDetails(s *summary.Summary) string {
	clauses := []string{outlineOfVersion4(s)}
	for _, part := range s.Parts {
		if len(part.Components()) == len(part.Origins) {
			continue
		}
		for _, o := range part.Origins {
			var papers, former []string
			for _, kind := range o.Papers {
				papers = append(papers, vocabulary.Value(kind))
			}
			for _, f := range o.Former {
				former = append(former, f.Origin.Countries)
			}
			words := []string{
				vocabulary.Value(o.Kind) + ":", o.Producer, labeledList("papers", papers), labeledList("former", former),
				fmt.Sprint("word=", len(o.Word.Documents)),
			}
			clauses = append(clauses, strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), " "))
		}
	}
	return strings.Join(clauses, "; ")
}

// stoneWithMaker returns a loose diamond from Russia that was once recorded as a bar, and so hides a maker.
func (w *lateWorld) stoneWithMaker(maker string) ledger.ItemID {
	id := w.goldBar(maker)
	w.revise(w.seller, id, minedStone(pt.Carat, "RU"))
	return id
}

// growStone has the seller weigh and restate a polished stone of 10 points from Canada, until it has 12 points.
func (w *lateWorld) growStone(id ledger.ItemID) ledger.ItemID {
	for _, points := range []uint64{11, 12} {
		goods := minedStone(points*point, "CA")
		w.Do(w.seller, &custodyv1.Reweigh{Item: w.Ref(id), Mass: goods.Mass})
		w.revise(w.seller, id, goods)
	}
	return id
}

func (w *lateWorld) recycledGold() ledger.ItemID {
	id := w.gold()
	w.recycled(id, 0)
	return id
}

// documentedGold returns gold of unknown origin for which a producer's record reports a kind and a country.
func (w *lateWorld) documentedGold(kind custodyv1.OriginKind, country string) ledger.ItemID {
	id := w.gold()
	record := w.ProducerRecord(id, 0, country)
	record.OriginKind = kind
	w.Do(w.seller, record)
	return id
}

func bulkGold(origin *custodyv1.OriginComponent) *custodyv1.ItemRegister {
	return pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, origin))
}

// version4Details follow the random ledgers in version4File. Each decides a sentence of the specification that cites it.
var version4Details = []example{
	{
		name: "piece-that-was-loose",
		play: func(w *lateWorld) []signed.Subject {
			bar := func(recorded, answered string) ledger.ItemID {
				id := w.Make(w.seller, bulkGold(pt.Mined(10*pt.Gram, recorded)))[0]
				w.answer(w.seller, id, answered)
				return id
			}
			gold := pt.GoldLine(20 * pt.Gram)
			ring := w.melt(w.seller, bar("PE", "GH"), bar("CA", "ML"))
			w.answer(w.seller, ring, "ZA")
			w.revise(w.seller, ring, pt.Piece(gold))
			w.revise(w.seller, ring, pt.Piece(gold, pt.DiamondLine(pt.Carat, natural)))
			return w.subjects(ring)
		},
		want: []string{
			"gold unspecified earlier=CA,GH,ML,PE,ZA businesses=BE disputed; diamond unspecified earlier=GH,ZA businesses=BE; warning origin-found; warning origin-found; warning origin-found; warning upgraded material:>diamond; note origin-found behind-melt; note amended owner material:>diamond; note amended owner fineness:10000>7500 weight:>20000000 origin:mined> countries:CA PE>",
		},
	},
	{
		name: "makers-and-set-items",
		play: func(w *lateWorld) []signed.Subject {
			stone, gold := pt.DiamondLine(pt.Carat, natural), pt.GoldLine(pt.Gram)
			withSetBar := w.goldBar("OFTHELINE")
			w.revise(w.seller, withSetBar, pt.Piece(stone))
			w.Do(w.seller, w.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{withSetBar, w.goldBar()}))
			w.revise(w.seller, withSetBar, pt.Piece(stone, gold))

			withSetStone := w.set(w.seller, w.stoneWithMaker("OFTHESTONE"), stone)
			w.revise(w.seller, withSetStone, pt.Piece(stone, gold))
			return w.subjects(withSetBar, withSetStone)
		},
		want: []string{
			"diamond unspecified businesses=BE; gold unspecified businesses=BE; gold stated seller businesses=BE; warning upgraded material:>gold; note amended owner material:>gold; note amended owner material:gold>diamond nature:>natural stage:>polished fineness:10000> weight:10000000>200000 stones:>1 origin:recycled>",
			"version 4: diamond unspecified businesses=BE; gold unspecified businesses=BE; gold stated seller businesses=BE; warning upgraded material:>gold; note amended owner material:>gold; note amended owner material:gold>diamond nature:>natural stage:>polished fineness:10000> weight:10000000>200000 stones:>1 origin:recycled>; makers of gold=OFTHELINE; makers of other=OFTHELINE",
			"diamond unspecified businesses=BE; gold unspecified businesses=BE; diamond RU stated seller businesses=BE; warning upgraded material:>gold; note amended owner material:>gold; note amended owner material:gold>diamond nature:>natural stage:>polished fineness:10000> weight:10000000>200000 origin:recycled>mined countries:>RU",
		},
	},
	{
		name: "makers-of-a-traded-in-stone",
		play: func(w *lateWorld) []signed.Subject {
			stone := w.stoneWithMaker("OFTHESTONE")
			w.Do(w.seller, w.Sale(stone, "US"))
			tradeIn := pt.Piece(pt.GoldLine(pt.Gram))
			tradeIn.BillIncomplete = true
			tradeIn.Acquisition, tradeIn.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, stone[:]
			return w.subjects(w.Make(w.shop, tradeIn)...)
		},
		want: []string{
			"gold unspecified businesses=CA; unspecified earlier=RU businesses=CA",
		},
	},
	{
		name: "dropped-number-of-a-voided-stone",
		play: func(w *lateWorld) []signed.Subject {
			w.registerStone(w.rival, 100)
			voided := w.registerStone(w.seller, 70)
			early := w.now(voided)
			w.void(w.seller, voided)
			return []signed.Subject{early}
		},
		want: []string{
			"diamond CA stated seller businesses=BE; warning document-reused number",
			"version 4: diamond CA stated seller businesses=BE; note document-reused dropped",
		},
	},
	{
		name: "dropped-number-of-a-document",
		play: func(w *lateWorld) []signed.Subject {
			w.registerStone(w.rival, 100)
			sell := func(id ledger.ItemID) { w.Pass(id, w.seller, w.buyer, sale) }
			reported := func(points uint64) (ledger.ItemID, ledger.EventID) {
				id := w.registerStone(w.seller, points)
				report := w.report(w.seller, id, trueNumber)
				w.correctNumber(w.seller, id)
				return id, report
			}
			withdrawnEarly, report := reported(50)
			w.withdraw(withdrawnEarly, report)
			sell(withdrawnEarly)

			withdrawnLate, report := reported(60)
			sell(withdrawnLate)
			w.withdraw(withdrawnLate, report)

			grader := w.Admit(custodyv1.Role_ROLE_LABORATORY, "US")
			w.Accredit(grader, "GIA", custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT)
			deniedLate, report := reported(70)
			sell(deniedLate)
			w.Do(grader, &custodyv1.AttestReview{Item: deniedLate[:], Attestation: report[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED})

			dismissedLate := w.mistyped(80)
			w.Pass(dismissedLate, w.seller, w.rival, custodyv1.Mode_MODE_MEMO)
			report = w.report(w.rival, dismissedLate, trueNumber)
			w.Pass(dismissedLate, w.rival, w.seller, custodyv1.Mode_MODE_RETURN)
			sell(dismissedLate)
			w.Dismiss(dismissedLate, report)
			return w.subjects(withdrawnEarly, withdrawnLate, deniedLate, dismissedLate)
		},
		want: []string{
			"diamond CA stated seller businesses=BE,US; warning document-withdrawn mistake; warning document-reused number",
			"version 4: diamond CA stated seller businesses=BE,US; warning document-withdrawn mistake; note document-reused dropped",
			"diamond CA stated seller businesses=BE,US; warning document-withdrawn mistake; warning document-reused number",
			"diamond CA stated seller businesses=BE,US; stop document-denied; warning document-reused number",
			"diamond CA stated seller businesses=BE,US; warning document-reused number",
			"version 4: diamond CA stated seller businesses=BE,US; note document-reused dropped",
		},
	},
	{
		name: "loss-and-a-document-on-the-piece",
		play: func(w *lateWorld) []signed.Subject {
			fromLine := func(hasDocumentOnPiece bool) ledger.ItemID {
				gold := pt.GoldLine(pt.Gram)
				ring := w.Make(w.seller, pt.Piece(pt.MinedLine(50*point, "CA"), gold))[0]
				w.Do(w.seller, w.ProducerRecord(ring, 1, "CA"))
				w.revise(w.seller, ring, pt.Piece(pt.MinedLine(10*point, "CA"), gold))
				if hasDocumentOnPiece {
					w.answer(w.seller, ring, "CA")
				}
				return w.Make(w.seller, w.Removal(ring, 1, true))[0]
			}
			unset := w.Make(w.seller, minedStone(50*point, "CA"))[0]
			w.Do(w.seller, w.ProducerRecord(unset, 0, "CA"))
			w.revise(w.seller, unset, minedStone(10*point, "CA"))
			ring := w.set(w.seller, unset)
			w.answer(w.seller, ring, "CA")
			w.Do(w.seller, w.Change(custodyv1.Process_PROCESS_DISASSEMBLE, []ledger.ItemID{ring, unset}))
			return w.subjects(w.growStone(fromLine(false)), w.growStone(fromLine(true)), w.growStone(unset))
		},
		want: []string{
			"diamond CA documented copy businesses=BE; note amended owner weight:100000>20000; note amended owner",
			"diamond CA documented copy businesses=BE; note amended owner weight:100000>20000; note amended owner",
			"version 4: diamond CA stated seller businesses=BE; note amended owner weight:100000>20000; note amended owner",
			"diamond CA documented copy businesses=BE; note amended owner weight:100000>20000; note amended owner",
		},
	},
	{
		name: "grown-within-the-horizon",
		play: func(w *lateWorld) []signed.Subject {
			stone := w.certified(10 * point)
			w.weighAndRestate(stone, pt.Mined(11*point, "CA"))
			heavier := pt.Rough(pt.Mined(12*point, "CA"))
			w.Do(w.seller, &custodyv1.Reweigh{Item: w.Ref(stone), Mass: heavier.Mass})
			beforeSale := w.now(stone)
			w.Do(w.seller, w.Sale(stone, "BE"))
			atSale := w.now(stone)
			w.revise(w.seller, stone, heavier)
			return []signed.Subject{beforeSale, atSale}
		},
		want: []string{
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
			"version 4: diamond CA stated seller businesses=BE; note amended owner",
		},
	},
	{
		name: "confirmed-finding-beside-a-closer-one",
		play: func(w *lateWorld) []signed.Subject {
			contradicted, rivals := w.twoBuyers()
			w.answer(w.buyer, contradicted, "RU")
			w.finds(rivals)

			halves := w.halve(w.lot("BW"))
			w.finds(halves[0])
			return w.subjects(contradicted, halves[1])
		},
		want: []string{
			"diamond BW stated seller earlier=RU businesses=BE,US disputed; warning origin-found",
			"diamond BW stated seller businesses=BE; warning nature-found lot",
		},
	},
	{
		name: "shares-that-have-grown",
		play: func(w *lateWorld) []signed.Subject {
			bar := w.melt(w.seller, w.recycledGold(), w.documentedGold(custodyv1.OriginKind_ORIGIN_KIND_MINED, "PE"))
			before := w.now(bar)
			for _, mass := range []uint64{20_100_000, 20_200_000, 20_300_000, 20_400_000, 20_500_000} {
				heavier := bulkGold(pt.Unknown(mass))
				w.Do(w.seller, &custodyv1.Reweigh{Item: w.Ref(bar), Mass: heavier.Mass})
				w.revise(w.seller, bar, heavier)
			}
			return []signed.Subject{before, w.now(bar)}
		},
		want: []string{
			"gold unspecified mixed=PE earlier=PE businesses=BE",
			"version 4: gold PE stated copy mixed=PE businesses=BE; gold stated copy mixed=PE businesses=BE; mined 10000000; recycled 10000000; mined: papers=producer record word=1; recycled: papers=supplier declaration word=1",
			"gold unspecified mixed=PE earlier=PE businesses=BE; note amended owner",
			"version 4: gold PE stated seller mixed=PE businesses=BE; gold stated seller mixed=PE businesses=BE; note amended owner; mined 10250000; recycled 10250000; mined: papers=producer record word=0; recycled: papers=supplier declaration word=0",
		},
	},
	{
		name: "papers-of-shares",
		play: func(w *lateWorld) []signed.Subject {
			byProduct, mined := w.documentedGold(custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT, "PE"), w.gold()
			w.answer(w.seller, mined, "GH")
			return w.subjects(w.melt(w.seller, byProduct, mined, w.recycledGold(), w.gold()))
		},
		want: []string{
			"gold unspecified mixed=GH,PE earlier=GH,PE businesses=BE",
			"version 4: gold GH PE stated copy mixed=GH,PE businesses=BE; gold stated copy mixed=GH,PE businesses=BE; gold unspecified mixed=GH,PE businesses=BE; mined 20000000; recycled 10000000; unknown 10000000; mined: papers=producer record,supplier declaration word=1; recycled: papers=supplier declaration word=1; unknown: word=0",
		},
	},
	{
		name: "shares-and-the-whole",
		play: func(w *lateWorld) []signed.Subject {
			amended := w.Make(w.seller, bulkGold(pt.Mined(10*pt.Gram, "RU")))[0]
			w.Do(w.seller, w.Amendment(amended, bulkGold(pt.Unknown(10*pt.Gram))))
			w.recycled(amended, 0)
			bar := w.melt(w.seller, amended, w.documentedGold(custodyv1.OriginKind_ORIGIN_KIND_MINED, "PE"))
			ownWord := w.namingProducer(bar)
			ownWord.Own, ownWord.Issuer = true, ""
			w.Do(w.seller, ownWord)
			return w.subjects(bar)
		},
		want: []string{
			"gold unspecified seller mixed=PE earlier=PE,RU slips=RU businesses=BE; note amended origin:mined> countries:RU>",
			"version 4: gold PE stated seller mixed=PE earlier=RU slips=RU businesses=BE; gold stated seller mixed=PE earlier=RU slips=RU businesses=BE; note amended origin:mined> countries:RU>; mined 10000000; recycled 10000000; mined: Example Mining papers=producer record,supplier declaration former=RU word=1; recycled: Example Mining papers=supplier declaration former=RU word=1",
		},
	},
	{
		name: "shares-and-the-limit-on-word",
		play: func(w *lateWorld) []signed.Subject {
			withRecords := func(count int) ledger.ItemID {
				known := w.Make(w.seller, bulkGold(pt.Mined(10*pt.Gram, "CA")))[0]
				for n := range count {
					record := w.ProducerRecord(known, 0, "CA")
					record.Issuer = fmt.Sprint("Example Mining ", n)
					w.Do(w.seller, record)
				}
				return w.melt(w.seller, known, w.recycledGold(), w.gold())
			}
			return w.subjects(withRecords(5), withRecords(6))
		},
		want: []string{
			"gold CA documented copy businesses=BE; gold unspecified mixed=CA businesses=BE",
			"version 4: gold CA documented copy businesses=BE; gold stated copy mixed=CA businesses=BE; gold unspecified mixed=CA businesses=BE; mined 10000000; recycled 10000000; unknown 10000000; mined: papers=producer record word=5; recycled: papers=supplier declaration word=1; unknown: word=0",
			"gold CA documented copy businesses=BE; gold unspecified mixed=CA businesses=BE",
			"version 4: gold CA documented copy businesses=BE; gold stated copy mixed=CA businesses=BE; gold unspecified mixed=CA businesses=BE; mined 10000000; recycled 10000000; unknown 10000000; mined: papers=producer record word=1; recycled: papers=supplier declaration word=1; unknown: word=0",
		},
	},
}
