package summaries

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// wantLotChanges checks all that the warnings of an item's lot say, each as "was>now".
func (w *lateWorld) wantLotChanges(id ledger.ItemID, want ...string) {
	w.Helper()
	var got []string
	for _, c := range w.today(id).Concerns.Adverse() {
		for _, change := range c.Changes {
			got = append(got, change.Was+">"+change.Now)
		}
	}
	w.equal("changes of the lot", slices.Compact(got), want)
}

func TestFollowUpsCrossASplit(t *testing.T) {
	w := newRevisionWorld(t)
	lot, part := w.sold("BW")
	w.revise(w.seller, lot, pt.Rough(pt.Mined(40*pt.Carat, "RU")))
	halves := w.halve(lot)
	w.revise(w.seller, halves[0], pt.Rough(pt.Mined(20*pt.Carat, "CA")))
	w.wantLotChanges(part, "BW>CA")
	w.revise(w.seller, halves[1], pt.Rough(pt.Mined(19*pt.Carat, "RU")))
	w.Pass(halves[0], w.seller, w.rival, sale)
	w.revise(w.rival, halves[0], pt.Rough(pt.Mined(20*pt.Carat, "BW")))
	w.wantLotChanges(part, "BW>CA")
	w.equal("screened", screened(w.today(part)).Countries, []string{"BW", "CA", "RU"})
}

func TestFollowUpsOfAddedAndDroppedLines(t *testing.T) {
	w := newRevisionWorld(t)
	gold := pt.GoldLine(4 * pt.Gram)
	sold, kept := w.rings(pt.GoldLine(8 * pt.Gram))
	w.revise(w.seller, kept, pt.Piece(gold, pt.DiamondLine(pt.Carat, natural)))
	w.wantLotChanges(sold, ">diamond")
	w.revise(w.seller, kept, pt.Piece(gold), 2)
	w.wantLotChanges(sold)

	for nature, want := range map[custodyv1.Nature][]string{natural: nil, grown: {"natural>lab-grown"}} {
		sold, kept = w.rings(pt.GoldLine(8*pt.Gram), pt.DiamondLine(2*pt.Carat, natural))
		w.revise(w.seller, kept, pt.Piece(gold), 2)
		w.wantLotChanges(sold, "diamond>")
		w.revise(w.seller, kept, pt.Piece(gold, pt.DiamondLine(pt.Carat, nature)))
		w.wantLotChanges(sold, want...)
	}
}

func TestFollowUpsKeepBadNewsFromInBetween(t *testing.T) {
	w := newRevisionWorld(t)
	sold, kept := w.rings(pt.DiamondLine(2*pt.Carat, natural))
	for _, nature := range []custodyv1.Nature{0, grown, natural} {
		w.revise(w.seller, kept, pt.Piece(pt.DiamondLine(pt.Carat, nature)))
	}
	w.wantLotChanges(sold, "natural>lab-grown", "lab-grown>natural")
}

func TestCorrectionsAndDowngradesAreFollowUps(t *testing.T) {
	w := newRevisionWorld(t)
	halves := w.halve(w.parcel("BW"))
	w.revise(w.seller, halves[0], pt.Rough(pt.Mined(25*pt.Carat, "LS")))
	w.correct(w.seller, halves[0], &custodyv1.Correct{Origin: []*custodyv1.OriginCorrection{{Component: 1, Countries: []string{"CA", "LS"}}}})
	w.wantLotChanges(halves[1], "BW>CA LS")

	sold, kept := w.rings(pt.DiamondLine(2*pt.Carat, natural))
	line := pt.DiamondLine(pt.Carat, natural)
	line.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"L"}}
	w.revise(w.seller, kept, pt.Piece(line))
	w.Do(w.seller, &custodyv1.Downgrade{Item: w.Ref(kept), BillLine: 1, Treatments: &custodyv1.Treatments{List: 2020, Codes: []string{"F"}}})
	w.wantLotChanges(sold, ">F L")
}

func TestRecallKeepsALaterOwnersNameFromAFormerOwner(t *testing.T) {
	const name = "Example Mining"
	named := func() *custodyv1.ItemRegister {
		goods := minedStone(pt.Carat, "BW")
		goods.Origin[0].Producer = name
		return goods
	}
	for knew, goods := range map[bool]*custodyv1.ItemRegister{false: minedStone(pt.Carat, "BW"), true: named()} {
		w := newRevisionWorld(t)
		stone := w.Make(w.seller, goods)[0]
		ring := w.set(w.seller, stone, pt.GoldLine(pt.Gram))
		w.Pass(ring, w.seller, w.buyer, sale)
		former := w.now(ring)
		w.revise(w.buyer, stone, named())
		w.Recall(&custodyv1.Recall{Producer: name})
		check := func() {
			s := w.latest(former)
			w.equal("rank", s.Concerns.Rank(), summary.Stop)
			w.equal("the former owner reads the name", strings.Contains(text(s), name), knew)
			w.equal("the owner's stop", w.today(ring).Concerns[0].Detail, name)
			w.read(func(source Source, _ *provenance.Graph) {
				list, causes := source.View.Advisories(ring, former.CutOff)
				w.equal("advisories", len(list), 1)
				w.equal("the list has the name", list[0].Detail == name, knew)
				w.equal("the handle is the recall's", list[0].Handle == advisory.HandleOf(ring, causes[0].Event), knew)
			})
		}
		check()
		w.Do(w.buyer, w.Undo(stone))
		check()
	}
}

func TestAdvisoryIsAdoptedOnlyWhileTheRecordAgrees(t *testing.T) {
	w := newRevisionWorld(t)
	stone := w.bought(minedStone(pt.Carat, "BW"))
	w.Do(w.lab, pt.Screening(stone, "S1", 1))
	finding := summary.Concern{Code: summary.NatureFound}
	w.equal("at first", w.today(stone).Concerns.HasAdopted(finding), false)
	w.revise(w.buyer, stone, grownStone(pt.Carat))
	w.equal("as grown", w.today(stone).Concerns.HasAdopted(finding), true)
	w.revise(w.buyer, stone, minedStone(pt.Carat, "BW"))
	w.equal("natural again", w.today(stone).Concerns.HasAdopted(finding), false)
}
