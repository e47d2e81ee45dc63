package summaries

import (
	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// examples are the sources of examplesFile. ledger/spec/summaries.md explains each one.
var examples = []example{
	{
		name: "documented-then-merged",
		play: func(w *lateWorld) []signed.Subject {
			documented := w.parcel("BW")
			w.Do(w.seller, w.ProducerRecord(documented, 0, "BW"))
			before := w.now(documented)
			merged := w.mergeRough(documented, w.parcel("BW"))
			return []signed.Subject{before, w.now(merged)}
		},
		want: []string{
			"diamond BW documented copy businesses=BE",
			"diamond BW stated seller businesses=BE",
		},
	},
	{
		name: "same-country-other-producer",
		play: func(w *lateWorld) []signed.Subject {
			origin := pt.Mined(pt.Carat, "BW")
			origin.Producer = "Example Mining"
			stone := w.Make(w.seller, pt.Diamond(natural, origin))[0]
			d := w.Declaration(stone, 0, "BW")
			d.Producer = "North Mining"
			d.Claims = append(d.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: d.Claims[0].Level})
			w.Do(w.seller, d)
			return w.subjects(stone)
		},
		want: []string{
			"diamond BW stated seller businesses=BE disputed; warning origin-found",
		},
	},
	{
		name: "confirmed-then-denied",
		play: func(w *lateWorld) []signed.Subject {
			issuer, parcel := w.producer("Example Mining"), w.parcel("BW")
			filed := w.Do(w.rival, w.ProducerRecord(parcel, 0, "CA"))
			review := &custodyv1.AttestReview{Item: parcel[:], Attestation: filed[:]}
			review.Outcome = custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED
			w.Do(issuer, review)
			review.Outcome = custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED
			w.Do(issuer, review)
			return w.subjects(parcel)
		},
		want: []string{
			"diamond BW stated seller earlier=CA businesses=BE; stop document-denied",
		},
	},
	{
		name: "document-on-a-piece",
		play: func(w *lateWorld) []signed.Subject {
			withItem := w.set(w.seller, w.Make(w.seller, pt.Diamond(natural, pt.Unknown(pt.Carat)))[0])
			withLine := w.Make(w.seller, pt.Piece(pt.DiamondLine(pt.Carat, natural)))[0]
			w.answer(w.seller, withItem, "BW")
			w.answer(w.seller, withLine, "BW")
			return w.subjects(withItem, withLine)
		},
		want: []string{
			"diamond unspecified earlier=BW businesses=BE",
			"diamond BW stated copy businesses=BE",
		},
	},
	{
		name: "outermost-piece-today",
		play: func(w *lateWorld) []signed.Subject {
			// The first bar is loose at its cut-off and set today. The second is set at its cut-off and loose today.
			setLater := w.melt(w.seller, w.withRetractedRecord(w.gold()))
			whileLoose := w.now(setLater)
			w.rework([]ledger.ItemID{w.set(w.seller, w.withRetractedRecord(w.emerald())), setLater})

			takenOut := w.melt(w.seller, w.withRetractedRecord(w.gold()))
			piece := w.set(w.seller, w.withRetractedRecord(w.emerald()))
			w.rework([]ledger.ItemID{piece, takenOut})
			whileSet := w.now(takenOut)
			w.takeOut(piece, takenOut)
			return []signed.Subject{whileLoose, whileSet}
		},
		want: []string{
			"gold unspecified earlier=CO businesses=BE; warning document-withdrawn retracted; " +
				"note document-withdrawn behind-melt retracted",
			"gold unspecified earlier=CO businesses=BE; note document-withdrawn behind-melt retracted",
		},
	},
	{
		name: "timely-correction",
		play: func(w *lateWorld) []signed.Subject {
			inTime, tooLate := w.parcel("RU"), w.parcel("RU")
			w.Do(w.seller, w.Amendment(inTime, pt.Rough(pt.Mined(50*pt.Carat, "BW"))))
			_, sold := w.sellPart(tooLate, w.buyer, 10*pt.Carat)
			w.Do(w.seller, w.Amendment(tooLate, pt.Rough(pt.Mined(40*pt.Carat, "BW"))))
			return w.subjects(inTime, tooLate, sold)
		},
		want: []string{
			"diamond BW stated seller earlier=RU slips=RU businesses=BE; note amended countries:RU>BW",
			"diamond BW stated seller earlier=RU businesses=BE; warning origin-corrected; " +
				"note amended countries:RU>BW",
			"diamond RU stated seller businesses=BE,US; warning lot-amended countries:RU>BW",
			"version 2: diamond RU stated seller earlier=BW businesses=BE,US; warning lot-amended countries:RU>BW",
		},
	},
	{
		name: "restated-weight",
		play: func(w *lateWorld) []signed.Subject {
			lighter, heavier := w.bought(minedStone(pt.Carat, "BW")), w.bought(minedStone(pt.Carat, "BW"))
			w.Do(w.buyer, w.ProducerRecord(lighter, 0, "BW"))
			w.Do(w.buyer, w.ProducerRecord(heavier, 0, "BW"))
			w.revise(w.buyer, lighter, minedStone(90*point, "BW"))
			w.revise(w.buyer, heavier, minedStone(110*point, "BW"))
			return w.subjects(lighter, heavier)
		},
		want: []string{
			"diamond BW documented copy businesses=BE,US; note amended owner weight:200000>180000",
			"diamond BW stated seller businesses=BE,US; warning upgraded sale weight:200000>220000; " +
				"note amended owner weight:200000>220000",
		},
	},
	{
		name: "recall-after-sale",
		play: func(w *lateWorld) []signed.Subject {
			parcel, sold := w.sold("BW")
			w.Pass(parcel, w.seller, w.rival, sale)
			w.Recall(&custodyv1.Recall{Item: parcel[:]})
			return w.subjects(sold)
		},
		want: []string{
			"diamond BW stated seller businesses=BE,US; stop recalled origin",
		},
	},
	{
		name: "assembly-has-no-ancestors",
		play: func(w *lateWorld) []signed.Subject {
			stone := w.emerald()
			ring := w.set(w.seller, stone, pt.GoldLine(pt.Gram))
			w.takeOut(ring, stone)
			w.Recall(&custodyv1.Recall{Item: stone[:]})
			return w.subjects(ring)
		},
		want: []string{
			"gold unspecified businesses=BE",
		},
	},
	{
		name: "finding-on-a-piece",
		play: func(w *lateWorld) []signed.Subject {
			first, second := w.halve(w.parcel("BW")), w.halve(w.parcel("BW"))
			w.finds(w.set(w.seller, first[0]))
			w.finds(second[0])
			return w.subjects(first[1], second[1])
		},
		want: []string{
			"diamond BW stated seller businesses=BE",
			"diamond BW stated seller businesses=BE; note nature-found related",
			"version 2: diamond BW stated seller businesses=BE; warning nature-found lot",
		},
	},
	{
		name: "reset-keeps-mixed",
		play: func(w *lateWorld) []signed.Subject {
			reported := w.lot("")
			w.answer(w.seller, reported, "CA")
			merged := w.mergeRough(reported, w.lot(""))
			w.Do(w.seller, &custodyv1.Downgrade{Item: w.Ref(merged), Nature: grown})
			return w.subjects(merged)
		},
		want: []string{
			"diamond stated seller mixed=CA earlier=CA businesses=BE; warning downgraded",
		},
	},
	{
		name: "regraded-parcel",
		play: func(w *lateWorld) []signed.Subject {
			goods := pt.Rough(pt.Mined(50*pt.Carat, "BW"))
			goods.Description = &custodyv1.Description{Colour: "K"}
			parcel := w.Make(w.seller, goods)[0]
			w.correct(w.seller, parcel, &custodyv1.Correct{Description: &custodyv1.Description{Colour: "G"}})
			_, sold := w.sellPart(parcel, w.buyer, 10*pt.Carat)
			return w.subjects(parcel, sold)
		},
		want: []string{
			"diamond BW stated seller businesses=BE regraded",
			"diamond BW stated seller businesses=BE,US",
		},
	},
	{
		name: "dropped-line-is-no-upgrade",
		play: func(w *lateWorld) []signed.Subject {
			ring := w.Make(w.seller, pt.Piece(pt.MinedLine(pt.Carat, "BW"), pt.MinedLine(2*pt.Carat, "BW")))[0]
			w.Do(w.seller, w.ProducerRecord(ring, 1, "BW"))
			w.Do(w.seller, w.Amendment(ring, pt.Piece(pt.MinedLine(pt.Carat, "BW"))))
			return w.subjects(ring)
		},
		want: []string{
			"diamond BW documented copy businesses=BE; note amended material:diamond>",
		},
	},
	{
		name: "order-of-changes",
		play: func(w *lateWorld) []signed.Subject {
			gold := goldLine(pt.Gram, 7500)
			ring := w.Make(w.seller, pt.Piece(gold, pt.MinedLine(2*pt.Carat, "BW")))[0]
			silver := goldLine(pt.Gram, 9250)
			silver.Metal = custodyv1.Metal_METAL_SILVER
			w.Do(w.seller, w.Amendment(ring, pt.Piece(silver, pt.MinedLine(pt.Carat, "BW"))))
			return w.subjects(ring)
		},
		want: []string{
			"silver unspecified earlier=BW slips=BW businesses=BE; diamond BW stated seller businesses=BE; " +
				"note amended weight:400000>200000 material:gold>silver fineness:7500>9250",
		},
	},
	{
		name: "answer-after-sale",
		play: func(w *lateWorld) []signed.Subject {
			parcel, sold := w.sold("")
			w.answer(w.seller, parcel, "CA")
			return w.subjects(sold)
		},
		want: []string{
			"diamond unspecified businesses=BE,US",
			"version 2: diamond CA stated copy businesses=BE,US late",
		},
	},
	{
		name: "sorted-parcel",
		play: func(w *lateWorld) []signed.Subject {
			return w.subjects(w.sorted(w.parcel("BW"), w.parcel("RU")))
		},
		want: []string{
			"diamond BW stated seller businesses=BE",
			"version 2: diamond BW stated seller earlier=RU businesses=BE; note sorted",
		},
	},
	{
		name: "trade-in-of-recalled-stone",
		play: func(w *lateWorld) []signed.Subject {
			earlier := w.stone(w.seller, "RU", "")
			w.Do(w.seller, w.Sale(earlier, "US"))
			tradeIn := w.stone(w.buyer, "BW", "", earlier)
			w.Recall(&custodyv1.Recall{Item: earlier[:]})
			return w.subjects(tradeIn)
		},
		want: []string{
			"diamond BW stated seller businesses=US",
			"version 2: diamond BW stated seller earlier=RU businesses=US; stop recalled origin earlier-record",
		},
	},
}

// subjects returns the items as they are today.
func (w *lateWorld) subjects(items ...ledger.ItemID) (list []signed.Subject) {
	for _, id := range items {
		list = append(list, w.now(id))
	}
	return list
}

func (w *lateWorld) mergeRough(a, b ledger.ItemID) ledger.ItemID {
	output := pt.RoughOutput(w.Matter(a).Mass + w.Matter(b).Mass)
	return w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MERGE, []ledger.ItemID{a, b}, output))[0]
}

// withRetractedRecord files a producer's record on an item, retracts the record, and returns the item.
func (w *lateWorld) withRetractedRecord(id ledger.ItemID) ledger.ItemID {
	filed := w.Do(w.seller, w.ProducerRecord(id, 0, "CO"))
	const reason = custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_RETRACTED
	w.Do(w.seller, &custodyv1.AttestWithdraw{Item: id[:], Attestation: filed[:], Reason: reason})
	return id
}

func (w *lateWorld) takeOut(piece, item ledger.ItemID) {
	body := w.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{piece})
	body.Removed = []*custodyv1.ItemRef{w.Ref(item)}
	w.Do(w.seller, body)
}
