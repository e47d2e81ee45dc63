package summaries

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"unicode"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestTheRestOfAParcelLeavesNoTrace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	parcel := w.parcel("BW")
	_, bought := w.sellPart(parcel, w.buyer, 2*pt.Carat)
	before := text(w.of(bought))
	w.sellPart(parcel, w.rival, 5*pt.Carat)
	w.Pass(parcel, w.seller, w.rival, sale)
	w.locate(w.rival, parcel, "AE")
	w.Do(w.rival, w.ProducerRecord(parcel, 0, "BW"))
	w.Do(w.rival, w.Sale(parcel, "AE"))
	w.Do(w.rival, &custodyv1.Reenter{Item: w.Ref(parcel), Identity: custodyv1.Identity_IDENTITY_STATED})
	if after := text(w.of(bought)); after != before {
		t.Errorf("before: %s\n after: %s", before, after)
	}
	s, g := screenerOf(screen.Rule{PartyCountries: []string{"AE"}}), w.Graph()
	moves := s.Moves(g, g.Item(bought))
	if s.Item(g, g.Item(bought), 0).Verdict != screen.Clear || len(moves) != 1 || moves[0].Result.Verdict != screen.Clear {
		t.Errorf("the entries count the rest: %+v", moves)
	}
}

func TestALaterOwnerLeavesNoTrace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	stone := w.Make(w.seller, pt.Diamond(natural, pt.Mined(pt.Carat, "BW")))[0]
	link := w.now(stone)
	before := text(w.summarize(link).Body)
	w.Pass(stone, w.seller, w.rival, sale)
	w.locate(w.rival, stone, "AE")
	setting := w.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{stone}, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE})
	setting.Additions = []*custodyv1.BillLine{pt.GoldLine(0)}
	setting.Country = "AE"
	ring := w.Make(w.rival, setting)[0]
	w.Do(w.rival, w.Sale(ring, "AE"))
	if after := text(w.summarize(link).Body); after != before {
		t.Errorf("before: %s\n after: %s", before, after)
	}
	w.Recall(&custodyv1.Recall{Item: ring[:]})
	w.want(w.summarize(link).Body, "stop recalled")
}

func TestTheSizeOfALotLeavesNoTrace(t *testing.T) {
	t.Parallel()
	bar := func(mass uint64) *custodyv1.ItemRegister {
		return pt.Metal(custodyv1.Form_FORM_PART, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(mass)))
	}
	play := func(size uint64) string {
		w := newWorld(t)
		parcel := w.Make(w.seller, pt.Rough(pt.Mined(size*pt.Carat, "RU")))[0]
		w.Do(w.seller, w.Amendment(parcel, pt.Rough(pt.Mined(2*size*pt.Carat, "BW"))))
		finding := pt.Screening(parcel, "S1", uint32(size))
		finding.Own = false
		finding.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
		finding.Issuer = "Example Laboratory"
		w.Do(w.seller, finding)
		offered, bought := w.sellPart(parcel, w.buyer, 2*pt.Carat)
		gold := w.Make(w.seller, bar(size*pt.Gram))
		w.Do(w.seller, w.Amendment(gold[0], bar((size+1)*pt.Gram)))
		const form = custodyv1.Form_FORM_PART
		cast := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MELT, gold, pt.GoldOutput(form, pt.Gram), pt.GoldOutput(form, size*pt.Gram)))
		all := []*summary.Summary{w.summarize(offered).Body, w.of(bought), w.of(cast[0])}
		for _, s := range all {
			s.Parts[0].Files = nil // keyed with the item's id
		}
		return text(all)
	}
	if small, large := play(20), play(70); small != large {
		t.Errorf("small: %s\nlarge: %s", small, large)
	}
}

func TestNewsOnALotReachesItsSoldGoods(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	emerald := pt.Emerald(pt.Mined(pt.Carat, "BW"))
	for _, sold := range []bool{true, false} {
		lot := w.Make(w.seller, emerald)[0]
		w.Do(w.seller, w.Amendment(lot, pt.Rough(pt.Mined(8*pt.Carat, "BW"))))
		halves := w.halve(lot)
		if sold {
			w.Pass(halves[0], w.seller, w.buyer, sale)
		}
		w.Do(w.seller, w.Amendment(halves[1], pt.Piece(pt.GoldLine(0), pt.MinedLine(pt.Carat, "CA"))))
		if !w.of(halves[0]).Concerns.Has(summary.LotAmended) || w.of(halves[1]).Concerns.Has(summary.Upgraded) != sold {
			t.Errorf("sold %t: %s, %s", sold, text(w.of(halves[0]).Concerns), text(w.of(halves[1]).Concerns))
		}
	}

	wider := &custodyv1.Correct{Origin: []*custodyv1.OriginCorrection{{Component: 1, Countries: []string{"BW", "RU"}}}}
	halves := w.halve(w.parcel("BW"))
	w.Pass(halves[0], w.seller, w.buyer, sale)
	w.correct(w.seller, halves[1], wider)
	w.want(w.of(halves[0]), "warning lot-amended")

	for _, correction := range []*custodyv1.Correct{wider, {ExportedFrom: "RU"}} {
		parcel := w.parcel("BW")
		_, bought := w.sellPart(parcel, w.buyer, pt.Carat)
		w.correct(w.seller, parcel, correction)
		w.want(w.of(bought), "warning lot-amended")
	}
}

func TestDeniedFileUnderAnotherName(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Accredit(w.rival, "Example Mining", custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
	first, second := w.parcel("BW"), w.parcel("BW")
	file := w.ProducerRecord(first, 0, "BW")
	filed := w.Do(w.seller, file)
	w.Do(w.rival, &custodyv1.AttestReview{Item: first[:], Attestation: filed[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED})
	file.Item = second[:]
	file.Issuer = "Other Mines"
	again := w.Do(w.seller, file)
	half := w.halve(second)[0]
	w.want(w.of(half), "warning denied-by-other")
	w.Dismiss(second, again)
	w.want(w.of(half))
}

func TestRecallOfAnAccreditedRefiner(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Accredit(w.seller, "Example Refinery", custodyv1.DocumentKind_DOCUMENT_KIND_ASSAY)
	const bulk, melt = custodyv1.Form_FORM_BULK, custodyv1.Process_PROCESS_MELT
	scrap := func() ledger.ItemID {
		return w.Make(w.seller, pt.Metal(bulk, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(pt.Gram))))[0]
	}
	change := func(process custodyv1.Process, inputs ...ledger.ItemID) ledger.ItemID {
		return w.Make(w.seller, w.Change(process, inputs, pt.GoldOutput(bulk, uint64(len(inputs))*pt.Gram)))[0]
	}
	bar := change(custodyv1.Process_PROCESS_REFINE, scrap())
	mixed := change(melt, change(custodyv1.Process_PROCESS_REFINE, scrap()), scrap())
	recall := w.Recall(&custodyv1.Recall{Producer: "EXAMPLE REFINERY"})
	w.want(w.of(bar), "stop recalled")
	w.want(w.of(mixed), "note recalled")
	laundered := change(melt, bar, scrap())
	w.want(w.of(laundered), "stop recalled")
	w.Dismiss(laundered, recall)
	w.want(w.of(laundered))
}

// Names are compared with Go's Unicode tables. A release of Go that changed them for a letter of a name would make
// nodes disagree.
func TestUnicodeTablesOfNames(t *testing.T) {
	h := sha256.New()
	for _, letters := range [][2]rune{{0x20, 0x7e}, {0xc0, 0x17e}, {0x218, 0x21b}, {0x1ea0, 0x1ef9}} { // SPEC.md, section 5
		for r := letters[0]; r <= letters[1]; r++ {
			fmt.Fprintln(h, unicode.ToLower(r), unicode.ToUpper(r), unicode.SimpleFold(r), unicode.IsLetter(r), unicode.IsNumber(r), unicode.IsSpace(r))
		}
	}
	if got := fmt.Sprintf("%.8x", h.Sum(nil)); got != "60a26f918d445c6c" {
		t.Errorf("the tables changed (%s); keep the old ones for version 1 of summaries", got)
	}
}
