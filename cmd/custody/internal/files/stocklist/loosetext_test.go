package stocklist

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
)

// describedAsSigned returns what is signed of a made-up emerald beyond its weight, and what is asked.
func describedAsSigned(t *testing.T, description string, answers ...string) string {
	l, err := read(fmt.Sprintf("Gem,Carat,Description\nEmerald,2,%q", description), answers...)
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Fields(strings.TrimPrefix(rowsOf(l), "emerald 2.00"))
	for _, q := range l.Preview.Questions {
		if meaning, _, _ := strings.Cut(q.Key, ":"); q.Optional && len(l.Preview.Warnings) > 0 {
			got = append(got, meaning+"?")
		} else {
			got = append(got, "refused")
		}
	}
	return strings.Join(got, " ")
}

func TestLooseDescriptions(t *testing.T) {
	for want, descriptions := range map[string][]string{
		"GIA 2200000011 O": {"Oval, minor oil, GIA report number 2200000011", "Oiled. Comes with GIA report No. 2200000011."},
		"GIA 2200000011":   {"Oval emerald GIA 2200000011", "no oil, GIA#2200000011"},
		"O":                {"Oiled emerald", "No heat, moderate oil", "Treatment: oil", "Minor oil. Avoid heat, steam and ultrasonic cleaners."},
		"": {
			"Oval, no oil", "Not heated", "oil-free", "Untreated", "No indications of oil or resin", "Avoid heat, oil, chemicals",
			"Keep away from heat", "Foil back", "Order 2200000011",
		},
		"treatment?": {
			"Possibly minor oil", "minor oil?", "Most stones have, as a rule, minor oil", "no heat, oil, resin", "Untreated, minor oil",
			"no heat but some oil", "Green like olive oil", "wax",
		},
		"report?": {
			"Similar to GIA 2200000011", "GIA 2200000011, GIA 2200000029", "Report 2200000011", "Recut, was GIA 2200000011",
			"GRS 2200000011-A", "Sample report 2200000011",
		},
		"refused refused": {"IGI LG600000001"},
		"refused":         {"May be oiled", "Heated. Bestrahlt."},
	} {
		for _, text := range descriptions {
			if got := describedAsSigned(t, text); got != want {
				t.Errorf("%q: %q, want %q", text, got, want)
			}
		}
	}
	for _, c := range [][3]string{
		{"Possibly minor oil", "treatment:described as possibly minor oil=oiled", "O"},
		{"Possibly minor oil", "treatment:described as possibly minor oil=unknown", ""},
		{"Report 2200000011", "report:described as 2200000011=GIA 2200000011", "GIA 2200000011"},
		{"Report 2200000011", "report:described as 2200000011=none", ""},
		{"minor oil, GIA 2200000011", "column:description=note", ""},
	} {
		if got := describedAsSigned(t, c[0], c[1]); got != c[2] {
			t.Errorf("%q: %q", c, got)
		}
	}
	checkAll(t, []expectation{
		{"gem,ct,treatment,name\nemerald,1,untreated,minor oil", "emerald 1.00 N", "asks treatment:described"},
		{"gem,ct,lab,report,name\nemerald,1,IGI,600000001,GIA 2200000011", "emerald 1.00 IGI 600000001", ""},
		{"gem,ct,lab,name\nemerald,1,IGI,GIA 2200000011", "emerald 1.00", "asks report:described"},
		{"gem,ct,lab,name\nemerald,1,GIA,Report 2200000011", "emerald 1.00 GIA 2200000011", ""},
		{"gem,ct,lab,name\nemerald,1,GIA,Sample report 2200000011", "emerald 1.00", "asks report:described"},
	})
	l, _ := read("gem,ct,name\nsapphire,1,Heated blue sapphire")
	if !slices.Contains(l.Preview.Assumptions, readout.Assumption{About: dialog.KeyTreatment, Value: "heated", Why: readout.FromDescription, Lines: 1}) {
		t.Error(l.Preview.Assumptions)
	}
}
