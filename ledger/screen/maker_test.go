package screen

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const barSerial = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL

// stampOf returns a name as a serial has it.
func stampOf(name string) string {
	return strings.ToUpper(strings.NewReplacer(" ", "", "-", "", ".", "").Replace(name))
}

// checkMakerCountsAsRefiner screens a metal once with a refiner, and once as a bar of that maker. It returns the verdict.
func checkMakerCountsAsRefiner(t *testing.T, s *Screener, metal, name string) Verdict {
	t.Helper()
	now := at(t, "2026-12-31").Low
	refined, _ := madeUpGoods(t, metal+", recycled, refiner="+name)
	bar, _ := madeUpGoods(t, metal+", recycled")
	bar.Parts[0].Numbers = []rules.OutsideID{{Kind: barSerial, Issuer: stampOf(name), Number: "A1"}}
	want, got := s.Summary(ledger.ItemID{}, refined, now, 0), s.Summary(ledger.ItemID{}, bar, now, 0)
	if got.Verdict != want.Verdict || (s.Stated(bar, now) == nil) != (s.Stated(refined, now) == nil) {
		t.Errorf("%s of %s under %q: a maker is %s, and a refiner %s", metal, name, s.policy.Name, got.Verdict, want.Verdict)
	}
	return got.Verdict
}

func TestRulesReadAMakerAsARefiner(t *testing.T) {
	for _, file := range []string{"us.yaml", "eu.yaml", "uk.yaml"} {
		s := shipped(t, file)
		names := []string{"JSC Krastsvetmet", "Krastsvetmet OJSC", "Krastsvetmett", "Novosibirsk", "Prioksky Plant", "Alpine Refinery", "Example Mint SA"}
		for _, r := range s.policy.Rules {
			if slices.Contains(r.Metals, custodyv1.Metal_METAL_GOLD) && strings.HasSuffix(r.ID, "refiners") {
				names = append(names, r.Producers...)
			}
		}
		for _, name := range names {
			for _, metal := range []string{"gold", "silver", "platinum"} {
				checkMakerCountsAsRefiner(t, s, metal, name)
			}
		}
		if got := checkMakerCountsAsRefiner(t, s, "gold", "Novosibirsk Refinery"); got != Flagged {
			t.Errorf("%s: %s", file, got)
		}
	}
}

func TestListsReadAMakerAsARefiner(t *testing.T) {
	list := &List{Name: "example", Entries: []Entry{
		{ID: "1", Names: []string{"Quorvane Precious Metals Ltd"}}, {ID: "2", Names: []string{"OJSC Zeltrix"}},
	}}
	s := NewScreener(&Policy{UnknownProducerPermitted: true}).WithLists(NewWatchlist(list), Partners{})
	for name, want := range map[string]Verdict{
		"Quorvane Precious Metals": Flagged, "Quorvane Precious Metals Ltd": Flagged, "JSC Quorvane Precious Metals": Flagged,
		"Zeltrix": Flagged, "Zeltrix SA": Flagged, "Quorvane": Undetermined, "Quorvane Precious": Undetermined,
		"Zeltrix Refinery": Undetermined, "Alpine Precious Metals": Clear, "Zel": Clear,
	} {
		if got := checkMakerCountsAsRefiner(t, s, "gold", name); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

func TestSimilarRefinerDoesNotHideAnEqualMaker(t *testing.T) {
	goods, _ := madeUpGoods(t, "gold, recycled, refiner=NOVOSIBIRSKREFINERY")
	goods.Parts[0].Numbers = []rules.OutsideID{{Kind: barSerial, Issuer: "NOVOSIBIRSKREFINERY", Number: "1"}}
	if r := shipped(t, "us.yaml").Summary(ledger.ItemID{}, goods, at(t, "2026-12-31").Low, 0); r.Verdict != Flagged {
		t.Errorf("%+v", r)
	}
}

func TestOtherNumbersNameNoMaker(t *testing.T) {
	goods, _ := madeUpGoods(t, "gold, recycled")
	goods.Parts[0].Numbers = []rules.OutsideID{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "KRASTSVETMET", Number: "1"}}
	if r := shipped(t, "us.yaml").Summary(ledger.ItemID{}, goods, at(t, "2026-12-31").Low, 0); r.Verdict != Clear {
		t.Errorf("%+v", r)
	}
}

func TestMakerOutlastsAmendmentAndMelt(t *testing.T) {
	w := pt.NewVersion4(t)
	dealer := w.Admit(custodyv1.Role_ROLE_REFINER, "BE")
	s := NewScreener(&Policy{Rules: []Rule{{ID: "listed", Producers: []string{"North Refinery"}}}})
	bar := func(maker, number string) *custodyv1.ItemRegister {
		r := pt.Metal(custodyv1.Form_FORM_SINGLE, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(100*pt.Gram)))
		r.OutsideIds = []*custodyv1.OutsideId{{Kind: barSerial, Issuer: maker, Number: number}}
		return r
	}
	verdict := func(id ledger.ItemID) Verdict {
		g := w.Graph()
		return s.Item(g, g.Item(id), 0).Verdict
	}
	melt := func(id ledger.ItemID) ledger.ItemID {
		like := bar("", "")
		return w.Make(dealer, &custodyv1.Transform{
			Process: custodyv1.Process_PROCESS_MELT, Inputs: []*custodyv1.ItemRef{w.Ref(id)},
			Outputs: []*custodyv1.Output{{Material: like.Material, Form: like.Form, Mass: like.Mass, Composition: like.Composition}},
		})[0]
	}

	amended := w.Make(dealer, bar("NORTHREFINERY", "1"))[0]
	w.Do(dealer, w.Amendment(amended, bar("SOUTHREFINERY", "1")))
	bySummary := s.Summary(amended, summary.Of(w.Graph().Item(amended)), 1, 0).Verdict
	if got := verdict(amended); got != Flagged || bySummary != Flagged {
		t.Errorf("after an amendment of the maker: %s by the record, and %s by the summary", got, bySummary)
	}
	if got := verdict(melt(amended)); got != Undetermined {
		t.Errorf("after an amendment and a melt: %s", got)
	}
	if got := verdict(melt(w.Make(dealer, bar("NORTHREFINERY", "2"))[0])); got != Undetermined {
		t.Errorf("after a melt: %s", got)
	}
	if got := verdict(melt(w.Make(dealer, bar("SOUTHREFINERY", "3"))[0])); got != Clear {
		t.Errorf("a bar of another maker after a melt: %s", got)
	}
}

func TestDescribedBarHasItsMaker(t *testing.T) {
	view := &custodyv1.MatterView{
		Material: custodyv1.Material_MATERIAL_METAL, Form: custodyv1.Form_FORM_SINGLE, Micrograms: pt.Gram,
		Origin: []*custodyv1.OriginComponent{pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(pt.Gram))},
	}
	bar := Unproven{Parts: []*custodyv1.MatterView{view}, Makers: []string{"KRASTSVETMET"}, Now: at(t, "2026-12-31").Low}
	if r := shipped(t, "uk.yaml").Described(bar, 0); r.Verdict != Flagged {
		t.Errorf("%+v", r)
	}
}

func FuzzSpellOut(f *testing.F) {
	f.Add("JSC North Refinery", "JSCNORTHREFINERY")
	f.Fuzz(func(t *testing.T, name, stamp string) {
		spelled := newSpellings([]string{name}).spellOut(stamp)
		if stamp != "" && spelled == "" {
			t.Errorf("%q is spelled as nothing", stamp)
		}
	})
}
