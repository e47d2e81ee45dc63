package stocklist

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// listsOfOneStone returns made-up lists that have a stone with a treatment cell: loose, and set in a ring.
func listsOfOneStone(stone, cell string) []string {
	return []string{
		"Stone,Carat,Treatment\n" + stone + `,1,"` + cell + `"`,
		"Name,Metal,Stone,Treatment\nRing,14K," + stone + `,"` + cell + `"`,
	}
}

func isComposite(l *List) bool { return strings.Contains(goodsOf(l), "composite") }

func TestTreatmentsAreReadBySpecies(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ stone, cell, want string }{
		{"Jadeite", "Type B", "B+I"}, {"Jadeite", "B+C", "B+D+I"}, {"Jadeite", "type B + C", "B+D+I"}, {"Nephrite", "Type C", "D"},
		{"Jade", "C-jade", "D"}, {"Jadeite", "waxed", "W"}, {"Jadeite", "coated", "C"},
		{"Emerald", "Significant", "O"}, {"Emerald", "Minor to moderate", "O"}, {"Emerald", "No heat, minor", "O"},
		{"Emerald", "Minor (O)", "O"}, {"Emerald", "irradiated", "R"},
		{"Topaz", "C", "C"}, {"Topaz", "R", "R"}, {"Topaz", "I, R", "I+R"}, {"Opal", "F", "F"}, {"Ruby", "FH", "FH"},
	} {
		for _, list := range listsOfOneStone(c.stone, c.cell) {
			l := mustReadMapped(t, list)
			if got := treatmentCodesOf(l); got != c.want || l.Tally.Doubtful+l.Preview.BadCount > 0 || isComposite(l) {
				t.Errorf("%q: got %s, want %s: %s", list, got, c.want, outcomeOf(l))
			}
		}
	}
}

func TestCodeWithSeveralMeaningsIsAQuestion(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, c := range []struct{ stone, cell, proposed string }{
		{"Jadeite", "A", "N"}, {"Jadeite", "Type A", "N"}, {"Jadeite", "B", "B+I"}, {"Jadeite", "C", "D"}, {"Jade", "C", "D"},
		{"Jadeite", "B, C", "B+D+I"}, {"Emerald", "Minor (R)", "O"}, {"Emerald", "R", "O"},
		{"Ruby", "H F", "FH+H"}, {"Ruby", "F H", "FH+H"}, {"Sapphire", "F", "FH"}, {"Ruby", "fracture filled", "FH"},
		{"Ruby", "TE3", "H"}, {"Spinel", "Significant", "H"},
	} {
		for _, list := range listsOfOneStone(c.stone, c.cell) {
			l := mustReadMapped(t, list)
			if got := treatmentCodesOf(l); got != "" || l.Tally.Doubtful+l.Preview.BadCount != 1 || len(l.Preview.Causes) != 1 {
				t.Errorf("%q: got %s with %d questions: %s", list, got, len(l.Preview.Causes), outcomeOf(l))
				continue
			}
			q := l.Preview.Causes[0]
			for i, choice := range q.Choices {
				l = mustReadMapped(t, list, q.Key+"="+choice)
				if l.Tally.Doubtful+l.Preview.BadCount > 0 && choice != dialog.UnknownAnswer || i == 0 && treatmentCodesOf(l) != c.proposed {
					t.Errorf("%q as %s: got %s: %s", list, choice, treatmentCodesOf(l), outcomeOf(l))
				}
				if isComposite(l) != strings.Contains(q.Label(choice), "(composite)") {
					t.Errorf("%q as %s: got %s", list, q.Label(choice), outcomeOf(l))
				}
			}
		}
	}
}

func TestAnswerAboutACodeHoldsForOneSpecies(t *testing.T) {
	t.Parallel()
	const list = "Stone,Carat,Treatment\nJadeite,1,C\nTopaz,1,C\nJadeite,2,C"
	causes := mustReadMapped(t, list).Preview.Causes
	if len(causes) != 1 || causes[0].Lines != 2 {
		t.Fatalf("asks %+v", causes)
	}
	if got := treatmentCodesOf(mustReadMapped(t, list, causes[0].Key+"=dyed")); got != "D,C,D" {
		t.Errorf("got %s", got)
	}
}

func TestOnlyGlassMakesAComposite(t *testing.T) {
	t.Parallel()
	for list, want := range map[string]bool{
		"Stone,Carat,Treatment\nRuby,1,glass filled":             true,
		"Stone,Carat,Treatment\nRuby,1,\"H, lead glass filled\"": true,
		"Stone,Carat,Glass filled\nRuby,1,yes":                   true,
		"Name,Carat\nGlass-filled ruby,1":                        true,
		"Name,Metal,Stone\nRing,14K,lead glass filled ruby":      true,
		"Stone,Carat,Treatment\nComposite ruby,1,F":              true,
		"Stone,Carat,Filled\nRuby,1,yes":                         false,
		"Name,Carat\nFilled ruby,1":                              false,
		"Name,Metal,Stone\nRing,14K,fracture filled sapphire":    false,
	} {
		l := mustReadMapped(t, list)
		if isComposite(l) != want || (l.Preview.BadCount == 0) != want {
			t.Errorf("%q: got %s", list, outcomeOf(l))
		}
		if want || len(l.Preview.Causes) == 0 {
			continue
		}
		l = mustReadMapped(t, list, l.Preview.Causes[0].Key+"=flux healed")
		if treatmentCodesOf(l) != "FH" || l.Tally.Doubtful+l.Preview.BadCount > 0 {
			t.Errorf("%q as flux healed: got %s", list, outcomeOf(l))
		}
	}
}

func TestTreatmentOfTheWholeListIsReadBySpecies(t *testing.T) {
	t.Parallel()
	l := mustReadMapped(t, "Stone,Carat\nJadeite,1\nPearl cultured,1", dialog.KeyListTreatment+"=B+C")
	if got := treatmentCodesOf(l); got != "B+D+I,B+C" {
		t.Errorf("got %s: %s", got, outcomeOf(l))
	}
}

// The question stands beside its rows, where the browser shows it after the columns were confirmed.
func TestNoHeatIsAskedBesideItsRows(t *testing.T) {
	t.Parallel()
	p := mustReadMapped(t, "Stone,Carat,Treatment\nSapphire,1,No heat\nRuby,1,Unheated").Preview
	if len(p.Causes) != 1 || p.Causes[0].Key != dialog.KeyNoHeat || p.Causes[0].Lines != 2 ||
		slices.ContainsFunc(p.Questions, func(q *dialog.Question) bool { return q.Key == dialog.KeyNoHeat }) {
		t.Errorf("asks %+v and %+v", p.Causes, p.Questions)
	}
}

func TestJadeInANameIsTheJadeiteOfItsRow(t *testing.T) {
	t.Parallel()
	for list, want := range map[string]string{
		"Name,Stone,Stone ct,Metal\nJade pendant,Jadeite,10,14K gold":  "piece: gold 585 ?; natural jadeite 10.00 ct",
		"Name,Stone,Stone ct,Metal\nJade pendant,Nephrite,10,14K gold": "piece: gold 585 ?; natural nephrite 10.00 ct",
		"Name,Stone,Carat\nJade cabochon,Jadeite,5":                    "single 1 natural jadeite",
	} {
		if got := outcomeOf(mustReadMapped(t, list)); got != want {
			t.Errorf("%q: got %s", list, got)
		}
	}
	if l := mustReadMapped(t, "Name,Stone,Metal\nNephrite pendant,Jadeite,14K gold"); l.Tally.Doubtful != 1 {
		t.Errorf("two kinds of jade: got %s", outcomeOf(l))
	}
}

func TestMarkIsAboutItsOwnColumn(t *testing.T) {
	t.Parallel()
	for _, mark := range []string{"✓", "✔️", "☑", "x", "✗", "●"} {
		plated := mustReadMapped(t, "Name,Metal,Fineness,Gross weight (g),Plated\nHoops,Gold,750,3,"+mark)
		if plated.Tally.Doubtful != 1 {
			t.Errorf("%s under Plated: got %s", mark, outcomeOf(plated))
		}
		for _, list := range []string{"Stone,Carat,Heated,Unheated\nRuby,1,%s,", "Stone,Metal,Heated,Unheated\nRuby,14K gold,%s,"} {
			l := mustReadMapped(t, fmt.Sprintf(list, mark), "column.3=treatment", "column.4=treatment", "treatment:Unheated=untreated")
			isAskedOfColumn := len(l.Preview.Causes) == 1 && l.Preview.Causes[0].Key == "treatment:Heated"
			if got := treatmentCodesOf(l); got != "H" && (got != "" || !isAskedOfColumn) {
				t.Errorf("%s in %q: got %s: %s", mark, list, got, outcomeOf(l))
			}
		}
	}
}

// The answer holds for one list. Without it, the next list must not withdraw what the shop has confirmed.
func TestUnansweredNoHeatDecidesNothing(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]bool{"": false, dialog.UnknownAnswer: true, "untreated": true} {
		for row := range mustReadMapped(t, "Name,Metal,Stone,Treatment\nRing,14K,Ruby,no heat", dialog.KeyNoHeat+"="+answer).Rows() {
			if got := slices.Contains(row.Speaks, readout.Treatments); got != want {
				t.Errorf("with the answer %q, the row decides its treatment: %t", answer, got)
			}
		}
	}
}
