package summaries

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestSlipsAreScreenedButNotTold(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	canadian := pt.Rough(pt.Mined(50*pt.Carat, "CA"))
	answered := func(countries ...string) ledger.ItemID {
		id := w.Make(w.seller, pt.Rough(pt.Unknown(50*pt.Carat)))[0]
		w.withdraw(id, w.Do(w.seller, w.Declaration(id, 0, "RU")))
		for _, country := range countries {
			w.Do(w.seller, w.Declaration(id, 0, country))
		}
		return id
	}
	amended, corrected, documented := w.parcel("RU"), w.parcel("RU"), w.parcel("RU")
	w.Do(w.seller, w.Amendment(amended, canadian))
	w.correct(w.seller, corrected, &custodyv1.Correct{Origin: []*custodyv1.OriginCorrection{{Component: 1}}})
	w.locate(w.seller, documented, "BE")
	w.Do(w.seller, w.Amendment(documented, canadian))
	for name, c := range map[string]struct {
		item ledger.ItemID
		told bool
		want screen.Verdict
	}{
		"answer":                    {answered("CA"), false, screen.Undetermined},
		"answer and another source": {answered("RU", "CA"), true, screen.Flagged},
		"amendment":                 {w.halve(amended)[0], false, screen.Flagged},
		"correction":                {corrected, true, screen.Flagged},
		"after a document":          {documented, true, screen.Flagged},
	} {
		s := w.summarize(w.now(c.item))
		reason := w.wantVerdict(s, screen.Rule{MinedIn: []string{"RU"}}, c.want)
		if said := telling.OriginOf(s.Body); strings.Contains(said, "Russia") != c.told || reason.OnceStated != (c.want == screen.Undetermined) {
			t.Errorf("%s: %s %+v", name, said, reason)
		}
	}
	if said := telling.OriginOf(w.of(answered("CA"))); !strings.Contains(said, "in "+telling.Month(w.Now)) {
		t.Errorf("no month in %q", said)
	}
}

func TestAmendedCountKeepsMaterialsApart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	rings := func(count uint32) *custodyv1.ItemRegister {
		stones := pt.MinedLine(0, "BW")
		stones.Form = custodyv1.Form_FORM_COUNTED_PARCEL
		stones.Count = count
		goods := pt.Piece(pt.GoldLine(0, pt.Mined(0, "PE")), stones)
		goods.Count = count
		return goods
	}
	id := w.Make(w.seller, rings(4))[0]
	w.Do(w.seller, w.Amendment(id, rings(5)))
	for _, part := range w.of(id).Parts {
		if earlier := part.Origins[0].Earlier.Countries; earlier != nil {
			t.Errorf("%s also names %v", part.Matter.Material, earlier)
		}
	}
}

func TestGrownGoodsInAnUnknownLotAreNotMined(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	grown := &custodyv1.OriginComponent{Micrograms: pt.Carat, Kind: custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN, Countries: []string{"SG"}}
	lot, half := pt.Rough(grown, pt.Unknown(pt.Carat)), pt.RoughOutput(pt.Carat)
	lot.Nature = custodyv1.Nature_NATURE_LAB_GROWN
	half.Nature = lot.Nature
	s := w.summarize(w.now(w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_SPLIT, w.Make(w.seller, lot), half, half))[0]))
	reason := w.wantVerdict(s, screen.Rule{MinedIn: []string{"SG"}}, screen.Undetermined)
	said := fmt.Sprint(reason.Texts, telling.OriginOf(s.Body), telling.Names{}.Place(s.Body.Parts[0].Origins[0]), telling.Sentences(s.Body.Concerns))
	if strings.Contains(said, "mine") || strings.Contains(said, "mining") {
		t.Error(said)
	}
}

func TestMonthsAreRoundedAgainstTheGoods(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Now = summary.MonthOf(w.Now+40*pt.Day) + 10*pt.Day
	lots := []ledger.ItemID{w.parcel("RU"), w.parcel("RU")}
	w.locate(w.seller, lots[0], "BE")
	w.locate(w.seller, lots[1], "IN")
	s := w.summarize(w.now(w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MERGE, lots, pt.RoughOutput(100*pt.Carat)))[0]))
	rule := func(e screen.Exemption) screen.Rule {
		return screen.Rule{MinedIn: []string{"RU"}, Exempt: []screen.Exemption{e}}
	}
	next := summary.MonthOf(w.Now + 30*pt.Day)
	for bound, want := range map[uint64]screen.Verdict{summary.MonthOf(w.Now): screen.Flagged, next - pt.Day: screen.Undetermined, next: screen.Clear} {
		for _, e := range []screen.Exemption{{RecordedBefore: bound}, {Located: &screen.Located{Before: bound}}} {
			if r := w.wantVerdict(s, rule(e), want); r.NeedsEntries != (want == screen.Undetermined) {
				t.Errorf("%s: %+v", want, r)
			}
		}
	}
	w.wantVerdict(s, rule(screen.Exemption{Located: &screen.Located{Before: next, NotIn: []string{"IN"}}}), screen.Flagged)
}

func TestFactsForPapers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	goods := pt.Diamond(natural, pt.Mined(pt.Carat, "BW"))
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_TRADE_IN
	goods.Description = &custodyv1.Description{Colour: "K"}
	stone := w.Make(w.seller, goods)[0]
	w.correct(w.seller, stone, &custodyv1.Correct{Description: &custodyv1.Description{Colour: "D"}})
	w.Do(w.seller, w.Sale(stone, "US"))
	s := w.of(stone)
	if p := s.Parts[0]; !s.SoldOutside() || !p.Grading.Regraded || p.Chains[0].Acquired[0] != "trade-in" || s.Corrections[0].Changes[0].Was != "K" {
		t.Error(text(s))
	}

	rough := w.parcel("BW")
	w.Do(w.seller, w.Certificate(rough, "BW0001", 50*pt.Carat, "BW"))
	halves := w.halve(rough)
	mixed := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MERGE, []ledger.ItemID{halves[1], w.parcel("BW")}, pt.RoughOutput(75*pt.Carat)))
	if !w.of(halves[0]).Parts[0].Kimberley || w.of(mixed[0]).Parts[0].Kimberley {
		t.Error("a certificate must cover its own goods, and no others")
	}
}
