package typedgoods

import (
	"slices"
	"strings"
	"testing"
)

func TestTypedTreatments(t *testing.T) {
	for line, want := range map[string]string{
		"treatments=heated": "H", "treatments=H(b)": "H", "treatments=H,B": "B H", "treatments=H+O@2020": "H O", "treatments=untreated": "N",
		"treatments=F1 species=emerald": "O", "treatments=no_heat,minor_oil": "O", "treatments=no_heat,no_other_treatment": "N",
		"treatments=heated,no_other_treatment": "H",
		"treatments=type_B species=jadeite":    "B I", "treatments=minor species=emerald": "O", "treatments=C species=topaz": "C",
		"treatments=C@2020 species=jadeite": "C",
		// These would be guesses.
		"treatments=C species=jadeite": "", "treatments=minor_R species=emerald": "",
		"treatments=unheated": "", "treatments=no_oil": "", "treatments=F1 species=ruby": "", "treatments=H(d)": "",
		"treatments=no_other_treatment": "", "treatments=heated,enhanced": "",
	} {
		got := ""
		if g, err := ParseGoods(line); err == nil {
			got = strings.Join(g.Treatments.Codes, " ")
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestSpeciesAsMaterialNamesTheFlag(t *testing.T) {
	if _, err := Material("sapphire", "--%s %s"); err == nil || !strings.Contains(err.Error(), "--material gem --species sapphire") {
		t.Errorf("got %v", err)
	}
}

func FuzzUntreatedStandsAlone(f *testing.F) {
	f.Add("no heat, no other treatment")
	f.Add("No oil, H(b), F1")
	f.Fuzz(func(t *testing.T, text string) {
		got, err := TreatmentsOf(text, "emerald")
		if err == nil && !strings.Contains(text, "@") && slices.Contains(got.Codes, "N") && len(got.Codes) > 1 {
			t.Errorf("%q: got %v", text, got.Codes)
		}
	})
}
