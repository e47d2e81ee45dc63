package stocklist

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

func treatmentCodesOf(l *List) string {
	var all []string
	for row := range l.Rows() {
		codes := row.Register.GetTreatments().GetCodes()
		for _, line := range row.Register.GetBill() {
			codes = append(codes, line.GetTreatments().GetCodes()...)
		}
		all = append(all, strings.Join(codes, "+"))
	}
	return strings.Join(all, ",")
}

func TestLaboratoryGradesGiveOneWarningAndNoDoubt(t *testing.T) {
	t.Parallel()
	l := mustReadMapped(t, "Stone,Carat,Treatment\nRuby,1,H(b)\nEmerald,1,F1\nEmerald,1,Minor oil\nEmerald,1,\"No heat, F2\"\nRuby,1,H(Be)")
	warnings := 0
	for _, w := range l.Preview.Warnings {
		if strings.Contains(w.Text, "degree") {
			warnings++
		}
	}
	if got := treatmentCodesOf(l); got != "H,O,O,O,H+U" || l.Tally.Doubtful != 0 || warnings != 1 {
		t.Errorf("got %s with %d warnings: %s", got, warnings, outcomeOf(l))
	}
	for list, want := range map[string]string{
		"Stone,Carat,Treatment\nRuby,1,F1": "", "Stone,Carat,Treatment\nRuby,1,H(c)": "",
		"Name,Metal,Stone,Treatment\nRing,14K,Emerald,F1": "O", "Name,Metal,Stone,Treatment\nRing,14K,Ruby,H(b)": "H",
	} {
		l := mustReadMapped(t, list)
		if got := treatmentCodesOf(l); got != want || (l.Tally.Doubtful+l.Preview.BadCount == 0) != (want != "") {
			t.Errorf("%q: got %s", list, outcomeOf(l))
		}
	}
}

func TestNoHeatIsUntreatedOnlyIfConfirmed(t *testing.T) {
	t.Parallel()
	for list, confirmed := range map[string]string{
		"Stone,Carat,Treatment\nSapphire,1,No heat\nEmerald,1,No oil\nRuby,1,Unheated": "N,N,N",
		"Name,Metal,Stone,Treatment\nRing,14K,Ruby,No heat":                            "N",
	} {
		for answer, want := range map[string]string{"": "", dialog.UnknownAnswer: "", "untreated": confirmed} {
			l := mustReadMapped(t, list, dialog.KeyNoHeat+"="+answer)
			asked := strings.Count(outcomeOf(l), "asks:"+dialog.KeyNoHeat)
			for _, c := range l.Preview.Causes {
				if c.Key == dialog.KeyNoHeat {
					asked++
				}
			}
			if got := strings.Trim(treatmentCodesOf(l), ","); got != want || (asked == 1) != (answer == "") || answer != "" && l.Tally.Doubtful > 0 {
				t.Errorf("%q with the answer %q: asked %d times, got %s", list, answer, asked, outcomeOf(l))
			}
		}
	}
	for _, list := range []string{
		"Name,Carat,Treatment\nOiled emerald,1,No heat", "Stone,Carat,Treatment,Notes\nRuby,1,No heat,possibly dyed",
		"Stone,Carat,Treatment\nRuby,1,No heat?", "Stone,Carat,Treatment\nRuby,1,\"No heat, enhanced\"",
		"Name,Metal,Stone,Treatment\nOiled emerald ring,14K,Emerald,No heat",
	} {
		if l := mustReadMapped(t, list, dialog.KeyNoHeat+"=untreated"); strings.Contains(treatmentCodesOf(l), "N") {
			t.Errorf("%q: got %s", list, outcomeOf(l))
		}
	}
}

func TestAdviceKeepsTreatments(t *testing.T) {
	t.Parallel()
	for cell, want := range map[string]string{"F1": "F", "H(c)": "H", "unheated?": ""} {
		list := "Stone,Carat,Treatment\nEmerald,1,F1\nSpinel,1," + cell
		causes := mustReadMapped(t, list).Preview.Causes
		if len(causes) != 1 || slices.Contains(causes[0].Choices, "none") {
			t.Fatalf("%s: asks %+v", cell, causes)
		}
		l := mustReadMapped(t, list, causes[0].Key+"="+causes[0].Choices[0])
		if got := treatmentCodesOf(l); got != "O,"+want || l.Preview.BadCount > 0 {
			t.Errorf("%s: got %s: %s", cell, got, outcomeOf(l))
		}
	}
	if _, err := parse.Treatments("unheated?"); err == nil || strings.Contains(err.Error(), "H") {
		t.Errorf("a denial of heat gives %v", err)
	}
}
