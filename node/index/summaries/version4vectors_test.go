package summaries

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const version4File = "../../../ledger/testdata/vectors/summaryversion4.jsonl"

// TestVersion4Examples checks that each subject has the outline that SPEC.md, section 26, gives it in version 3, which
// has the faults, and in version 4. With -update it writes version4File.
func TestVersion4Examples(t *testing.T) {
	suitetest.NeedLong(t)
	var file []byte
	check := func(e example, outline func(*summary.Summary) string) {
		t.Run(e.name, func(t *testing.T) {
			w := newRevisionWorld(t)
			c := w.inVersions3And4(e.name, e.play(w))
			var got []string
			for pair := range slices.Chunk(c.Payloads, 2) {
				third, fourth := outline(must(signed.Parse(pair[0])).Body), outline(must(signed.Parse(pair[1])).Body)
				if got = append(got, third); fourth != third {
					got = append(got, "version 4: "+fourth)
				}
			}
			if !slices.Equal(got, e.want) {
				t.Errorf("\n got %s\nwant %s", strings.Join(got, "\n     "), strings.Join(e.want, "\n     "))
			}
			file = append(append(file, text(c)...), '\n')
		})
	}
	for _, e := range version4Examples {
		check(e, outlineOfVersion4)
	}
	for seed := range uint64(6) {
		h := newVersion4History(t, seed)
		h.play(60)
		file = append(append(file, text(h.inVersions3And4(fmt.Sprint("seed ", seed), h.liveSubjects()))...), '\n')
	}
	for _, e := range version4Details {
		check(e, outlineOfDetails)
	}
	if *update && !t.Failed() {
		must(0, os.WriteFile(version4File, file, 0o644))
	}
}

// checkVersion4Cases checks that the entries of version4File give its payloads.
func checkVersion4Cases(t *testing.T, seen features) {
	for line := range bytes.Lines(must(os.ReadFile(version4File))) {
		var c ledgerCase
		must(0, json.Unmarshal(line, &c))
		c.check(t, seen)
	}
}

// inVersions3And4 returns the ledger with both summaries of each subject, which must be those of the whole log.
func (w *lateWorld) inVersions3And4(name string, subjects []signed.Subject) ledgerCase {
	_, report := w.Bundle()
	c := ledgerCase{Name: name, Genesis: w.GenesisFile, Entries: w.Entries()}
	w.read(func(s Source, whole *provenance.Graph) {
		s.Head.Root = report.Checkpoint.Root
		for _, subject := range subjects {
			for s.Head.Version = signed.Version3; s.Head.Version <= signed.Version4; s.Head.Version++ {
				got := must(s.Payloads(w.Context(), []signed.Subject{subject}))[0]
				if want := must(signed.Compute(inEdition(w, s, whole), s.Head.Root, subject)); !bytes.Equal(got, want) {
					w.Fatalf("version %d:\n got %s\nwant %s", s.Head.Version, text(must(signed.Parse(got)).Body), text(must(signed.Parse(want)).Body))
				}
				c.Payloads = append(c.Payloads, got)
			}
		}
	})
	return c
}

// outlineOfVersion4 is like outlineOf, with the other values that version 4 changes.
func outlineOfVersion4(s *summary.Summary) string {
	clauses := []string{outlineOf(s)}
	for _, part := range s.Parts {
		for _, o := range part.Origins {
			if len(part.Components()) < len(part.Origins) {
				clauses = append(clauses, fmt.Sprint(vocabulary.Value(o.Kind), " ", o.Micrograms))
			}
			clauses = append(clauses, labeledList("makers of "+strings.ToLower(strings.TrimPrefix(o.Metal.String(), "METAL_")), o.Makers))
		}
		clauses = append(clauses, labeledList("exported", part.Screening.ExportedFrom.Countries), wordIf(part.Kimberley, "kimberley"),
			wordIf(part.NamesOmitted, "names omitted"), wordIf(len(part.Files) >= 16, fmt.Sprint(len(part.Files), " files")))
	}
	return strings.Join(slices.DeleteFunc(clauses, func(clause string) bool { return clause == "" }), "; ")
}

func serialsOf(makers ...string) (ids []*custodyv1.OutsideId) {
	for _, maker := range makers {
		ids = append(ids, &custodyv1.OutsideId{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: maker, Number: "A1001"})
	}
	return ids
}

// barOf returns a recycled bar of 10 g with the serials of some makers.
func barOf(metal custodyv1.Metal, makers ...string) *custodyv1.ItemRegister {
	bar := pt.Metal(custodyv1.Form_FORM_SINGLE, pt.Of(metal, pt.Recycled(10*pt.Gram)))
	bar.OutsideIds = serialsOf(makers...)
	return bar
}

func (w *lateWorld) goldBar(makers ...string) ledger.ItemID {
	return w.Make(w.seller, barOf(custodyv1.Metal_METAL_GOLD, makers...))[0]
}

func (w *lateWorld) newSerial(id ledger.ItemID, maker string) *custodyv1.Correct {
	return &custodyv1.Correct{Item: w.Ref(id), Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA, OutsideIds: serialsOf(maker)}
}

func exportedFrom(country string, mass uint64) *custodyv1.ItemRegister {
	goods := pt.Rough(pt.Mined(mass, "CA"))
	goods.ExportedFrom = country
	return goods
}

// partTo has any owner sell a part of some goods.
func (w *lateWorld) partTo(to, owner *pt.Party, id ledger.ItemID, mass uint64) ledger.ItemID {
	portion := &custodyv1.Portion{Micrograms: mass}
	offer := w.Offer(id, owner, to, sale, portion, false)
	return w.Make(to, &custodyv1.Accept{Item: w.Ref(id), Offer: offer[:], From: owner.ID[:], Received: portion})[0]
}

// certified registers goods from Canada, with a Kimberley certificate.
func (w *lateWorld) certified(mass uint64) ledger.ItemID {
	id := w.Make(w.seller, pt.Rough(pt.Mined(mass, "CA")))[0]
	w.Do(w.seller, w.Certificate(id, fmt.Sprint("CA", w.Now), mass, "CA"))
	return id
}

// weighAndRestate has the seller weigh rough diamonds, and restate them with the same sources.
func (w *lateWorld) weighAndRestate(id ledger.ItemID, origin ...*custodyv1.OriginComponent) {
	goods := pt.Rough(origin...)
	w.Do(w.seller, &custodyv1.Reweigh{Item: w.Ref(id), Mass: goods.Mass})
	w.revise(w.seller, id, goods)
}

var version4Examples = []example{
	{
		name: "makers",
		play: func(w *lateWorld) []signed.Subject {
			bars := []ledger.ItemID{w.goldBar("EXAMPLEREFINERY"), w.Make(w.seller, barOf(custodyv1.Metal_METAL_PALLADIUM, "NORTHREFINERY"))[0]}
			alloy := pt.GoldOutput(custodyv1.Form_FORM_BULK, 20*pt.Gram)
			alloy.Composition[0].Micrograms = 10 * pt.Gram
			alloy.Composition = append(alloy.Composition, &custodyv1.Constituent{Metal: custodyv1.Metal_METAL_PALLADIUM, Micrograms: 10 * pt.Gram})
			return w.subjects(w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MELT, bars, alloy))...)
		},
		want: []string{
			"gold stated seller businesses=BE",
			"version 4: gold stated seller businesses=BE; makers of gold=EXAMPLEREFINERY; makers of palladium=NORTHREFINERY",
		},
	},
	{
		name: "makers-of-removed-serials",
		play: func(w *lateWorld) []signed.Subject {
			corrected, amended, undone := w.goldBar("CORRECTED"), w.goldBar("AMENDED"), w.goldBar()
			w.Do(w.seller, w.newSerial(corrected, "NORTHREFINERY"))
			w.Do(w.seller, w.Amendment(amended, barOf(custodyv1.Metal_METAL_GOLD)))
			w.revise(w.seller, undone, barOf(custodyv1.Metal_METAL_GOLD, "UNDONE"))
			w.Do(w.seller, w.Undo(undone))
			melted := w.melt(w.seller, corrected, amended, undone)
			w.Pass(melted, w.seller, w.buyer, sale)
			w.revise(w.buyer, melted, pt.Piece(pt.GoldLine(30*pt.Gram)))
			return w.subjects(melted)
		},
		want: []string{
			"gold unspecified businesses=BE,US; note amended; note amended owner fineness:10000>7500 weight:>30000000 origin:recycled>",
			"version 4: gold unspecified businesses=BE,US; note amended; note amended owner fineness:10000>7500 weight:>30000000 origin:recycled>; makers of gold=AMENDED,CORRECTED,NORTHREFINERY,UNDONE; makers of other=AMENDED,CORRECTED,NORTHREFINERY,UNDONE",
		},
	},
	{
		name: "makers-left-with-a-stone",
		play: func(w *lateWorld) []signed.Subject {
			gold, stone := pt.GoldLine(10*pt.Gram), pt.DiamondLine(pt.Carat, custodyv1.Nature_NATURE_NATURAL)
			ring := w.melt(w.seller, w.goldBar("EXAMPLEREFINERY"))
			w.revise(w.seller, ring, pt.Piece(gold))
			w.revise(w.seller, ring, pt.Piece(gold, stone))
			w.revise(w.seller, ring, pt.Piece(stone), 1)
			w.revise(w.seller, ring, pt.Piece(stone, gold))
			return w.subjects(ring)
		},
		want: []string{
			"diamond unspecified businesses=BE; gold unspecified businesses=BE; warning upgraded material:>diamond; warning upgraded material:>gold; note amended owner material:>diamond; note amended owner material:>gold; note amended owner fineness:10000>7500 weight:>10000000 origin:recycled>; note amended owner material:gold>",
			"version 4: diamond unspecified businesses=BE; gold unspecified businesses=BE; warning upgraded material:>diamond; warning upgraded material:>gold; note amended owner material:>diamond; note amended owner material:>gold; note amended owner fineness:10000>7500 weight:>10000000 origin:recycled>; note amended owner material:gold>; makers of gold=EXAMPLEREFINERY; makers of other=EXAMPLEREFINERY",
		},
	},
	{
		name: "makers-of-a-sawn-bar",
		play: func(w *lateWorld) []signed.Subject {
			half := pt.GoldOutput(custodyv1.Form_FORM_BULK, 5*pt.Gram)
			halves := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{w.goldBar("EXAMPLEREFINERY")}, half, half))
			offered, sold := w.sellPart(halves[0], w.buyer, pt.Gram)
			w.Pass(halves[0], w.seller, w.rival, sale)
			rest := barOf(custodyv1.Metal_METAL_GOLD, "LATERSERIAL") // which must not reach the part that was sold before
			w.revise(w.rival, halves[0], rest)
			return []signed.Subject{offered, w.now(sold)}
		},
		want: []string{
			"gold stated seller businesses=BE",
			"version 4: gold stated seller businesses=BE; makers of gold=EXAMPLEREFINERY",
			"gold stated seller businesses=BE,US",
			"version 4: gold stated seller businesses=BE,US; makers of gold=EXAMPLEREFINERY",
		},
	},
	{
		name: "makers-of-a-trade-in",
		play: func(w *lateWorld) []signed.Subject {
			melted := w.melt(w.seller, w.goldBar("EXAMPLEREFINERY"))
			w.Do(w.seller, w.Sale(melted, "US"))
			tradeIn := barOf(custodyv1.Metal_METAL_GOLD)
			tradeIn.Acquisition, tradeIn.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, melted[:]
			return w.subjects(w.Make(w.shop, tradeIn)...)
		},
		want: []string{
			"gold stated seller businesses=CA",
			"version 4: gold stated seller businesses=CA; makers of gold=EXAMPLEREFINERY",
		},
	},
	{
		name: "makers-beyond-the-limit",
		play: func(w *lateWorld) []signed.Subject {
			var bars []ledger.ItemID
			for n := range provenance.MakersMax / 2 {
				bars = append(bars, w.goldBar(fmt.Sprint("A", n), fmt.Sprint("B", n)))
			}
			return w.subjects(w.melt(w.seller, w.melt(w.seller, bars...), w.goldBar("C")))
		},
		want: []string{
			"gold stated seller businesses=BE",
			"version 4: gold stated seller businesses=BE; names omitted",
		},
	},
	{
		name: "dropped-number",
		play: func(w *lateWorld) []signed.Subject {
			first, second := w.mistyped(70), w.registerStone(w.rival, 100)
			w.reportStolen(w.seller, first)
			return w.subjects(second)
		},
		want: []string{
			"diamond CA stated seller businesses=AE; stop stolen-number; warning document-reused number",
			"version 4: diamond CA stated seller businesses=AE",
		},
	},
	{
		name: "dropped-number-of-a-later-stone",
		play: func(w *lateWorld) []signed.Subject {
			first, corrected := w.registerStone(w.rival, 100), w.registerStone(w.seller, 70)
			early := w.now(corrected)
			w.revise(w.seller, corrected, numbered(70, otherNumber))
			w.reportStolen(w.rival, first)
			return append(w.subjects(corrected, w.mistyped(120)), early)
		},
		want: []string{
			"diamond CA stated seller businesses=BE; stop stolen-number; warning document-reused number; note amended owner",
			"version 4: diamond CA stated seller businesses=BE; note document-reused dropped; note amended owner",
			"diamond CA stated seller businesses=BE; stop stolen-number; warning document-reused number",
			"version 4: diamond CA stated seller businesses=BE; stop stolen-number; note document-reused dropped",
			"diamond CA stated seller businesses=BE; stop stolen-number; warning document-reused number",
			"version 4: diamond CA stated seller businesses=BE; warning document-reused number",
		},
	},
	{
		name: "dropped-number-that-counts",
		play: func(w *lateWorld) []signed.Subject {
			w.registerStone(w.rival, 100)
			alike, reported, sold := w.mistyped(98), w.mistyped(120), w.bought(numbered(130, trueNumber))
			w.report(w.seller, reported, trueNumber)
			w.revise(w.buyer, sold, numbered(130))
			return w.subjects(alike, reported, sold)
		},
		want: []string{
			"diamond CA stated seller businesses=BE; warning document-reused number",
			"diamond CA stated seller businesses=BE; warning document-reused number",
			"diamond CA stated seller businesses=BE,US; warning document-reused number; note amended owner",
		},
	},
	{
		name: "dismissed-lie-in-lists",
		play: func(w *lateWorld) []signed.Subject {
			w.Recall(&custodyv1.Recall{Producer: "Example Mining"})
			held := w.memoLie(func(id ledger.ItemID) {
				w.Dismiss(id, w.report(w.rival, id, trueNumber))
				w.Dismiss(id, w.Do(w.rival, w.namingProducer(id)))
			})
			return w.subjects(held, w.registerStone(w.shop, 100))
		},
		want: []string{
			"diamond BW stated seller businesses=BE; stop recalled origin",
			"version 4: diamond BW stated seller businesses=BE",
			"diamond CA stated seller businesses=CA; warning document-reused number",
			"version 4: diamond CA stated seller businesses=CA",
		},
	},
	{
		name: "confirmed-finding-in-a-parcel",
		play: func(w *lateWorld) []signed.Subject {
			unchecked, rivals := w.twoBuyers()
			w.copyFinding(rivals)
			confirmed, rivals := w.twoBuyers()
			w.answer(w.rival, rivals, "RU")
			w.confirm(rivals, w.copyFinding(rivals))
			return w.subjects(unchecked, confirmed)
		},
		want: []string{
			"diamond BW stated seller businesses=BE,US; note nature-found related",
			"diamond BW stated seller businesses=BE,US; note origin-found related",
			"version 4: diamond BW stated seller businesses=BE,US; note nature-found related confirmed; note origin-found related",
		},
	},
	{
		name: "dismissed-lie",
		play: func(w *lateWorld) []signed.Subject {
			onMemo, admitted := w.stone(w.seller, "BW", ""), w.stone(w.seller, "BW", "")
			w.Pass(onMemo, w.seller, w.rival, custodyv1.Mode_MODE_MEMO)
			w.Dismiss(onMemo, w.answer(w.rival, onMemo, "RU"))
			w.Dismiss(admitted, w.answer(w.seller, admitted, "RU"))

			ring := w.set(w.seller, w.stone(w.seller, "BW", ""))
			unset := w.Matter(ring).Children[0]
			w.Do(w.seller, w.Change(custodyv1.Process_PROCESS_DISASSEMBLE, []ledger.ItemID{ring, unset}))
			w.Pass(unset, w.seller, w.buyer, sale)
			w.Dismiss(ring, w.answer(w.seller, ring, "RU"))

			lot := w.parcel("BW")
			half := w.halve(lot)[0]
			w.Pass(half, w.seller, w.buyer, sale)
			w.Dismiss(lot, w.answer(w.seller, lot, "RU"))
			return w.subjects(onMemo, admitted, unset, half)
		},
		want: []string{
			"diamond BW stated seller earlier=RU businesses=BE",
			"version 4: diamond BW stated seller businesses=BE",
			"diamond BW stated seller earlier=RU businesses=BE",
			"diamond BW stated seller earlier=RU businesses=BE,US",
			"version 4: diamond BW stated seller businesses=BE,US",
			"diamond BW stated seller earlier=RU businesses=BE,US",
			"version 4: diamond BW stated seller businesses=BE,US",
		},
	},
	{
		name: "dismissed-certificate",
		play: func(w *lateWorld) []signed.Subject {
			rough := w.parcel("BW")
			w.Pass(rough, w.seller, w.rival, custodyv1.Mode_MODE_MEMO)
			w.Dismiss(rough, w.Do(w.rival, w.Certificate(rough, "BW000001", 50*pt.Carat, "BW")))
			return w.subjects(rough)
		},
		want: []string{
			"diamond BW documented copy businesses=BE; kimberley",
		},
	},
	{
		name: "forged-after-a-dismissal",
		play: func(w *lateWorld) []signed.Subject {
			forged := func(before, after bool) ledger.ItemID {
				return w.memoLie(func(id ledger.ItemID) {
					document := w.Do(w.rival, w.ProducerRecord(id, 0, "BW"))
					if before {
						w.Dismiss(id, document)
					}
					reason := custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED
					w.Do(w.rival, &custodyv1.AttestWithdraw{Item: id[:], Attestation: document[:], Reason: reason})
					if after {
						w.Dismiss(id, document)
					}
				})
			}
			return w.subjects(forged(true, false), forged(false, true), forged(true, true))
		},
		want: []string{
			"diamond BW stated seller businesses=BE; stop document-forged",
			"diamond BW stated seller businesses=BE; stop document-forged",
			"version 4: diamond BW stated seller businesses=BE",
			"diamond BW stated seller businesses=BE; stop document-forged",
			"version 4: diamond BW stated seller businesses=BE",
		},
	},
	{
		name: "grown-origin",
		play: func(w *lateWorld) []signed.Subject {
			parcel := w.mergeRough(w.certified(5*pt.Carat), w.Make(w.seller, pt.Rough(pt.Unknown(995*pt.Carat)))[0])
			before := w.now(parcel)
			w.weighAndRestate(parcel, pt.Mined(10*pt.Carat, "CA"), pt.Unknown(995*pt.Carat))
			return []signed.Subject{before, w.now(parcel)}
		},
		want: []string{
			"diamond CA documented copy businesses=BE; diamond unspecified mixed=CA businesses=BE",
			"diamond CA documented copy businesses=BE; diamond unspecified mixed=CA businesses=BE; note amended owner",
			"version 4: diamond CA stated seller businesses=BE; diamond unspecified mixed=CA businesses=BE; note amended owner",
		},
	},
	{
		name: "grown-stone",
		play: func(w *lateWorld) (subjects []signed.Subject) {
			stone := w.certified(10 * point)
			w.weighAndRestate(stone, pt.Mined(11*point, "CA"))
			subjects = append(subjects, w.now(stone))

			stone = w.certified(10 * point)
			w.weighAndRestate(stone, pt.Mined(11*point, "CA"))
			w.weighAndRestate(stone, pt.Mined(12*point, "CA"))
			subjects = append(subjects, w.now(w.halve(stone)[0]))

			repaired := w.certified(10 * point)
			w.weighAndRestate(repaired, pt.Mined(11*point, "CA"))
			w.weighAndRestate(repaired, pt.Mined(12*point, "CA"))
			w.Do(w.seller, w.Certificate(repaired, "CA000002", 12*point, "CA"))

			undone := w.certified(10 * point)
			w.weighAndRestate(undone, pt.Mined(11*point, "CA"))
			w.weighAndRestate(undone, pt.Mined(12*point, "CA"))
			w.Do(w.seller, w.Undo(undone))
			return append(subjects, w.subjects(repaired, undone)...)
		},
		want: []string{
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
			"version 4: diamond CA stated seller businesses=BE; note amended owner",
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
		},
	},
	{
		name: "grown-lesser-metal",
		play: func(w *lateWorld) []signed.Subject {
			const bulk = custodyv1.Form_FORM_BULK
			gold := pt.Of(custodyv1.Metal_METAL_GOLD, pt.Unknown(995*pt.Gram))
			palladium := func(grams uint64) *custodyv1.OriginComponent {
				return pt.Of(custodyv1.Metal_METAL_PALLADIUM, pt.Mined(grams*pt.Gram, "CA"))
			}
			output := func(origin ...*custodyv1.OriginComponent) *custodyv1.Output {
				metal := pt.Metal(bulk, origin...)
				return &custodyv1.Output{Material: metal.Material, Form: bulk, Mass: metal.Mass, Composition: metal.Composition}
			}
			inputs := append(w.Make(w.seller, pt.Metal(bulk, palladium(5))), w.Make(w.seller, pt.Metal(bulk, gold))...)
			w.Do(w.seller, w.ProducerRecord(inputs[0], 0, "CA"))
			alloy := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MELT, inputs, output(gold, palladium(5))))

			heavier := pt.Metal(bulk, gold, palladium(10))
			w.Do(w.seller, &custodyv1.Reweigh{Item: w.Ref(alloy[0]), Mass: heavier.Mass})
			w.revise(w.seller, alloy[0], heavier)
			return w.subjects(w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_REFINE, alloy, output(palladium(10)), output(gold)))[0])
		},
		want: []string{
			"palladium CA documented copy businesses=BE; note amended owner fineness:9950>9900",
			"version 4: palladium CA stated seller businesses=BE; note amended owner fineness:9950>9900",
		},
	},
	{
		name: "gains-and-losses",
		play: func(w *lateWorld) []signed.Subject {
			weighed := func(mass uint64) ledger.ItemID {
				id := w.certified(10 * point)
				w.weighAndRestate(id, pt.Mined(mass, "CA"))
				return id
			}
			balanced := w.mergeRough(w.mergeRough(weighed(11*point), weighed(9*point)), weighed(11*point))
			grown := w.mergeRough(weighed(11*point), weighed(11*point))

			// A loss from before the certificate gives no room to grow under it.
			shrunk := w.Make(w.seller, pt.Rough(pt.Mined(50*point, "CA")))[0]
			w.revise(w.seller, shrunk, pt.Rough(pt.Mined(10*point, "CA")))
			w.Do(w.seller, w.Certificate(shrunk, "CA000003", 10*point, "CA"))
			w.weighAndRestate(shrunk, pt.Mined(11*point, "CA"))
			w.weighAndRestate(shrunk, pt.Mined(12*point, "CA"))
			return w.subjects(balanced, grown, shrunk)
		},
		want: []string{
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
			"version 4: diamond CA stated seller businesses=BE; note amended owner",
			"diamond CA documented copy businesses=BE; note amended owner; kimberley",
			"version 4: diamond CA stated seller businesses=BE; note amended owner",
		},
	},
	{
		name: "grown-report",
		play: func(w *lateWorld) []signed.Subject {
			stone := w.Make(w.seller, pt.Rough(pt.Unknown(10*point)))[0]
			w.answer(w.seller, stone, "RU")
			w.weighAndRestate(stone, pt.Unknown(11*point))
			w.weighAndRestate(stone, pt.Unknown(12*point))
			return w.subjects(stone)
		},
		want: []string{
			"diamond RU stated copy businesses=BE; note amended owner",
			"version 4: diamond RU stated seller businesses=BE; note amended owner",
		},
	},
	{
		name: "place-of-the-rest",
		play: func(w *lateWorld) []signed.Subject {
			lot := w.parcel("CA")
			parcel := w.partTo(w.shop, w.seller, lot, 20*pt.Carat)
			sold := w.partTo(w.buyer, w.shop, parcel, 10*pt.Carat)
			w.Pass(lot, w.seller, w.rival, sale)
			w.revise(w.rival, lot, exportedFrom("RU", 30*pt.Carat))
			w.revise(w.shop, parcel, exportedFrom("HK", 10*pt.Carat))
			return w.subjects(parcel, sold)
		},
		want: []string{
			"diamond CA stated seller businesses=BE,CA; note amended owner exported-from:RU>HK; exported=HK,RU",
			"version 4: diamond CA stated seller businesses=BE,CA; note amended owner exported-from:>HK; exported=HK",
			"diamond CA stated seller businesses=BE,CA,US; exported=RU",
			"version 4: diamond CA stated seller businesses=BE,CA,US",
		},
	},
	{
		name: "place-that-the-seller-admits",
		play: func(w *lateWorld) []signed.Subject {
			lot := w.parcel("CA")
			parcel := w.partTo(w.shop, w.seller, lot, 20*pt.Carat)
			w.revise(w.seller, lot, exportedFrom("RU", 30*pt.Carat))
			w.Pass(lot, w.seller, w.rival, sale)
			w.revise(w.rival, lot, exportedFrom("AE", 30*pt.Carat))
			w.revise(w.shop, parcel, exportedFrom("HK", 20*pt.Carat))
			return w.subjects(parcel)
		},
		want: []string{
			"diamond CA stated seller businesses=BE,CA; note amended owner exported-from:AE>HK; exported=AE,HK",
			"version 4: diamond CA stated seller businesses=BE,CA; note amended owner exported-from:RU>HK; exported=HK,RU",
		},
	},
	{
		name: "mix-of-known-origins",
		play: func(w *lateWorld) []signed.Subject {
			answered := func() ledger.ItemID {
				lot := w.lot("")
				w.answer(w.seller, lot, "NG")
				return lot
			}
			_, known := w.sellPart(w.mergeRough(w.lot("BR"), answered()), w.buyer, 10*pt.Carat)
			_, unanswered := w.sellPart(w.mergeRough(w.mergeRough(w.lot("BR"), answered()), w.lot("")), w.buyer, 10*pt.Carat)
			open := w.lot("")
			_, answeredLate := w.sellPart(w.mergeRough(w.lot("BR"), open), w.buyer, 10*pt.Carat)
			w.answer(w.seller, open, "NG")
			return w.subjects(known, unanswered, answeredLate)
		},
		want: []string{
			"diamond BR unspecified mixed=BR,NG earlier=NG businesses=BE,US",
			"version 4: diamond BR NG stated seller mixed=BR,NG businesses=BE,US",
			"diamond BR unspecified mixed=BR,NG earlier=NG businesses=BE,US",
			"diamond BR unspecified mixed=BR,NG earlier=NG businesses=BE,US",
			"version 4: diamond BR NG stated seller mixed=BR,NG businesses=BE,US late",
		},
	},
	{
		name: "more-files",
		play: func(w *lateWorld) []signed.Subject {
			stone := w.stone(w.seller, "BW", "")
			for range 17 {
				w.answer(w.seller, stone, "BW")
			}
			return w.subjects(stone)
		},
		want: []string{
			"diamond BW stated copy businesses=BE; 16 files",
			"version 4: diamond BW stated copy businesses=BE; 17 files",
		},
	},
	{
		name: "shares-of-a-melt",
		play: func(w *lateWorld) []signed.Subject {
			recycled := func() ledger.ItemID {
				id := w.gold()
				w.recycled(id, 0)
				return id
			}
			mined := func(country string) ledger.ItemID {
				id := w.gold()
				w.answer(w.seller, id, country)
				return id
			}
			known := w.melt(w.seller, recycled(), mined("PE"))
			again := w.melt(w.seller, w.melt(w.seller, recycled(), w.gold()), mined("PE"), mined("RU"))
			_, sold := w.sellPart(again, w.buyer, 7*pt.Gram+1)
			open := w.gold()
			answeredLate := w.melt(w.seller, recycled(), open)
			w.answer(w.seller, open, "PE")
			withdrawn := w.gold()
			w.withdraw(withdrawn, w.answer(w.seller, withdrawn, "RU"))
			w.recycled(withdrawn, 0)
			return w.subjects(known, sold, answeredLate, w.melt(w.seller, withdrawn, mined("PE")))
		},
		want: []string{
			"gold unspecified mixed=PE earlier=PE businesses=BE",
			"version 4: gold PE stated copy mixed=PE businesses=BE; gold stated copy mixed=PE businesses=BE; mined 10000000; recycled 10000000",
			"gold unspecified mixed=PE,RU earlier=PE,RU businesses=BE,US",
			"version 4: gold PE RU stated copy mixed=PE,RU businesses=BE,US; gold stated copy mixed=PE,RU businesses=BE,US; gold unspecified mixed=PE,RU businesses=BE,US; mined 3500000; recycled 1750000; unknown 1750001",
			"gold unspecified mixed=PE earlier=PE businesses=BE",
			"version 4: gold PE stated copy mixed=PE businesses=BE late; gold stated copy mixed=PE businesses=BE; mined 10000000; recycled 10000000",
			"gold unspecified mixed=PE earlier=PE,RU slips=RU businesses=BE; note document-withdrawn behind-melt mistake",
			"version 4: gold PE stated copy mixed=PE earlier=RU slips=RU businesses=BE; gold stated copy mixed=PE earlier=RU slips=RU businesses=BE; note document-withdrawn behind-melt mistake; mined 10000000; recycled 10000000",
		},
	},
	{
		name: "shares-of-a-parcel",
		play: func(w *lateWorld) []signed.Subject {
			merged := func() ledger.ItemID {
				lot := w.lot("")
				w.answer(w.seller, lot, "NG")
				return w.mergeRough(lot, w.lot(""))
			}
			whole, answered := merged(), merged()
			w.answer(w.seller, answered, "BR", "NG")
			_, sold := w.sellPart(merged(), w.buyer, 10*pt.Carat)
			return w.subjects(whole, sold, answered)
		},
		want: []string{
			"diamond unspecified mixed=NG earlier=NG businesses=BE",
			"version 4: diamond NG stated copy mixed=NG businesses=BE; diamond unspecified mixed=NG earlier=NG businesses=BE; mined 10000000; unknown 10000000",
			"diamond unspecified mixed=NG earlier=NG businesses=BE,US",
			"diamond BR NG stated copy mixed=NG businesses=BE",
		},
	},
}
