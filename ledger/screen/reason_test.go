package screen

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

func TestFlagIsExplainedByWhatDecidedIt(t *testing.T) {
	s := NewScreener(&Policy{Rules: []Rule{{ID: "listed", MinedIn: []string{"ZW"}, Producers: []string{"North Refinery", "Alder & Birch"}}}})
	for _, c := range []struct{ goods, maker, want string }{
		{"gold, unknown", "NORTHREFINERY", "the bar's serial names the maker NORTHREFINERY"},
		{"gold, unknown, refiner=North Refinery", "OTHER", "refined by North Refinery"},
		{"gold, recycled, refiner=Nort Refinery", "NORTHREFINERY", "the bar's serial names the maker NORTHREFINERY"},
		{"gold, recycled", "ALDERBIRCHPTYLTD", "the bar's serial names the maker ALDERBIRCHPTYLTD"},
	} {
		bar, _ := madeUpGoods(t, c.goods)
		bar.Parts[0].Numbers = []rules.OutsideID{{Kind: barSerial, Issuer: c.maker, Number: "1"}}
		result := s.Summary(ledger.ItemID{}, bar, at(t, "2026-12-31").Low, 0)
		if result.Verdict != Flagged {
			t.Errorf("%s of %s is %s", c.goods, c.maker, result.Verdict)
			continue
		}
		if reason := components(result)[0].Reasons[0]; reason.Cause() != c.want || reason.Lead != c.want {
			t.Errorf("%s of %s: %s; lead: %s", c.goods, c.maker, strings.Join(reason.Why, "; "), reason.Lead)
		}
	}
}

func TestStampOfAnyNameIsFlaggedByThatName(t *testing.T) {
	for name, want := range map[string]string{
		"Mühle Scheideanstalt":                         "MUHLESCHEIDEANSTALT",
		"Alder & Birch (Pty) Ltd.":                     "ALDERBIRCHPTYLTD",
		"Gulidov Krasnoyarsk Non-Ferrous Metals Plant": "GULIDOVKRASNOYARSKNONFERROUSMETA",
		"Open Joint Stock Company Example Metals":      "EXAMPLEMETALS",
		"Пример":                                       "PRIMER",
		"示例精炼":                                         "F5C583DD76",
	} {
		if got := Stamp(name); got != want {
			t.Errorf("%s has the stamp %s, want %s", name, got, want)
		}
		bar, _ := madeUpGoods(t, "gold, recycled")
		bar.Parts[0].Numbers = []rules.OutsideID{{Kind: barSerial, Issuer: Stamp(name), Number: "1"}}
		grain, _ := madeUpGoods(t, "gold, recycled")
		grain.Parts[0].Origins[0].Refiner = LatinName(name)
		byRule := NewScreener(&Policy{Rules: []Rule{{ID: "listed", Producers: []string{name}}}})
		byList := NewScreener(&Policy{}).WithLists(NewWatchlist(&List{Name: "example", Entries: []Entry{{ID: "1", Names: []string{name}}}}), Partners{})
		for _, s := range []*Screener{byRule, byList} {
			if got := s.Summary(ledger.ItemID{}, bar, at(t, "2026-12-31").Low, 0).Verdict; got != Flagged {
				t.Errorf("%s is %s", name, got)
			}
			if got := s.Summary(ledger.ItemID{}, grain, at(t, "2026-12-31").Low, 0).Verdict; got != Flagged {
				t.Errorf("the refiner %s is %s", LatinName(name), got)
			}
		}
	}
}

func FuzzStamp(f *testing.F) {
	f.Add("Mühle & 示例 Ltd.")
	f.Fuzz(func(t *testing.T, name string) {
		if stamp := Stamp(name); stamp != "" && vocabulary.CheckOutsideID(barSerial, stamp, "1") != nil {
			t.Errorf("%q has the stamp %q", name, stamp)
		}
	})
}
