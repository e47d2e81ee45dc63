package telling_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// summariesOf returns what a reader of entries and a reader of a signed summary have of an item.
func summariesOf(w *pt.World, id ledger.ItemID) map[string]*summary.Summary {
	item := w.Graph().Item(id)
	return map[string]*summary.Summary{"entries": summary.Of(item), "signed": summary.Disclose(item)}
}

func TestOnlyRestatedOriginsHaveTheMark(t *testing.T) {
	w := pt.NewVersion5(t)
	check := func(name string, id ledger.ItemID, want bool) {
		for reader, s := range summariesOf(w, id) {
			marks := telling.OriginNotesOf(s).WithCode(telling.Restated)
			if telling.IsRestated(s, 0, s.Parts[0].Origins[0]) != want || (len(marks) == 1) != want {
				t.Errorf("%s, by %s: want the mark %v, got %v", name, reader, want, marks)
			} else if want && (marks[0].IsWarning() || !strings.Contains(marks[0].Text, telling.Month(w.Now))) {
				t.Errorf("%s, by %s: the mark is an alarm or lacks its month: %v", name, reader, marks)
			}
		}
	}
	lighter, _ := w.BoughtAndFixed(pt.Parcel(200, 10*pt.Carat), pt.Parcel(200, 9*pt.Carat))
	check("a lower weight", lighter, false)
	multiplied, trader := w.BoughtAndFixed(pt.Parcel(200, 10*pt.Carat), pt.Parcel(20_000, 1000*pt.Carat))
	check("a multiplied parcel", multiplied, true)
	w.Do(trader, w.Undo(multiplied))
	check("an undone raise", multiplied, false)

	honest, disguised := w.UndoneSizings()
	for n, id := range honest {
		check(fmt.Sprint("undone sizing ", n), id, false)
	}
	for n, id := range disguised {
		check(fmt.Sprint("more than an undone sizing ", n), id, true)
	}

	// The first recorder's amendment began the origin anew, and the later owner only lowered the weight.
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "CA")
	amended := w.Make(dealer, pt.Parcel(200, pt.Carat))[0]
	w.Do(dealer, w.Amendment(amended, pt.Parcel(200, 10*pt.Carat)))
	w.Now += 40 * pt.Day
	w.Pass(amended, dealer, trader, custodyv1.Mode_MODE_SALE)
	w.Do(trader, w.Revision(amended, pt.Parcel(200, 9*pt.Carat)))
	check("a lower weight after the recorder's amendment", amended, false)

	// Lower weights crowd the record of the raise out of a signed summary.
	s := summariesOf(w, lighter)["signed"]
	s.Parts[0].Screening.FormerOmitted = true
	if !telling.IsRestated(s, 0, s.Parts[0].Origins[0]) {
		t.Error("a summary that omits former records lacks the mark")
	}
}

func TestReportDoesNotSilentlyFollowAnotherStone(t *testing.T) {
	w := pt.NewVersion5(t)
	sapphire := func(shape string, micrograms uint64) *custodyv1.ItemRegister {
		return pt.Gem("sapphire", shape, pt.Mined(micrograms, "LK"))
	}
	for _, c := range []struct {
		name  string
		stone ledger.ItemID
		warns bool
	}{
		{"no fix", w.ReportedSapphire(false), false},
		{"a tenth lighter", w.ReportedSapphire(false, sapphire("oval", 900_000)), false},
		{"over a tenth lighter", w.ReportedSapphire(false, sapphire("oval", 899_000)), true},
		{"lighter in two steps", w.ReportedSapphire(false, sapphire("oval", 940_000), sapphire("oval", 880_000)), true},
		{"another shape", w.ReportedSapphire(false, sapphire("round", 5*pt.Carat)), true},
		{"another shape and weight", w.ReportedSapphire(false, sapphire("round", 240_000)), true},
		{"a report after the fix", w.ReportedSapphire(true, sapphire("round", 240_000)), false},
		{"heavier, which ends the report", w.ReportedSapphire(false, sapphire("round", 6*pt.Carat)), false},
	} {
		for reader, s := range summariesOf(w, c.stone) {
			if notes := telling.OriginNotesOf(s).WithCode(telling.StoneChanged); slices.ContainsFunc(notes, telling.OriginNote.IsWarning) != c.warns {
				t.Errorf("%s, by %s: want a warning %v, got %v", c.name, reader, c.warns, notes)
			}
		}
	}
}

func TestRemovedStoneKeepsItsCountry(t *testing.T) {
	w := pt.NewVersion5(t)
	for reader, s := range summariesOf(w, w.WithoutGarnet()) {
		gold := s.Parts[0].Origins[0]
		own, removed := telling.SplitRemoved(s, 0, gold)
		if len(removed) != 1 || removed[0].Noun != "garnet" || !slices.Equal(removed[0].Countries, []string{"KE"}) || len(own.AlsoNamed().Countries) > 0 {
			t.Fatalf("by %s: the gold keeps %v, and the removed stones are %v", reader, own.AlsoNamed(), removed)
		}
		if !slices.Contains(s.Parts[0].Origins[0].Earlier.Countries, "KE") {
			t.Errorf("by %s: screening no longer sees the country", reader)
		}
		if sentence := telling.OriginOf(s); !strings.Contains(sentence, removed[0].Clause()) || strings.Count(sentence, "Kenya") != 1 {
			t.Errorf("by %s: %s", reader, sentence)
		}

		// A document that gives the gold the same country keeps that country with the gold.
		s.Concerns = s.Concerns.With(summary.Concern{Code: summary.OriginFound, Found: summary.Finding{Countries: []string{"KE"}}})
		if own, _ := telling.SplitRemoved(s, 0, gold); len(own.AlsoNamed().Countries) != 1 {
			t.Errorf("by %s: a finding on the gold went to the removed stone", reader)
		}
	}
}

func TestOriginNamesTheMakerOfAMeltedBar(t *testing.T) {
	w := pt.NewVersion5(t)
	refiner := w.Admit(custodyv1.Role_ROLE_REFINER, "BE")
	bar := pt.Metal(custodyv1.Form_FORM_SINGLE, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(pt.Gram)))
	bar.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: "NORTHREFINERY", Number: "A1"}}
	melt := w.Change(custodyv1.Process_PROCESS_MELT, w.Make(refiner, bar), pt.GoldOutput(custodyv1.Form_FORM_BULK, pt.Gram))
	for reader, s := range summariesOf(w, w.Make(refiner, melt)[0]) {
		if got := telling.OriginOf(s); !strings.Contains(got, "(maker named on its bars: NORTHREFINERY)") {
			t.Errorf("by %s: %s", reader, got)
		}
	}
}
