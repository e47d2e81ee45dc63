package screen

import "testing"

// The names are made up.
var madeUpList = &List{Name: "Test", Dated: "of 2026-03-01", Entries: []Entry{
	{ID: "1", Names: []string{"QUORVANE GEMS ENTERPRISE LTD", "PJSC VORNAQ"}},
	{ID: "2", Names: []string{"ASIAN SILVER REFINERY NEPAL"}},
	{ID: "3", Names: []string{"ZELTRIX, Samplegiven"}, Person: true},
	{ID: "4", Names: []string{"PRECIOUS"}},
}}

func TestNamesAgainstAList(t *testing.T) {
	w := NewWatchlist(madeUpList)
	for want, names := range map[Verdict][]string{
		Flagged: {"Enterprise Quorvane Gems S.A.", "Vornáq", "Asian Silver Refinery", "Samplegiven Zeltrix"},
		Undetermined: {
			"Quorvan Gem Enterprises", "Quorvane", "Vornaq Belgium", "Vor Naq", "VornaqPJSC", "Vronaq", "Asian Silver Refineries",
			"Zeltrix Samplegiven Other", "Precious Ltd",
		},
		Clear: {"Gems Enterprise", "Silver Refinery Ltd", "Zeltrix Jewelers", "Precious Gems", "Nepal Silver", "Ltd", "-", ""},
	} {
		for _, name := range names {
			got := Clear
			for _, m := range w.Check(name) {
				got = max(got, m.Verdict)
			}
			if got != want {
				t.Errorf("%q: %s, want %s", name, got, want)
			}
		}
	}
}

func TestDecisionHoldsForOneNameAndEntry(t *testing.T) {
	decided := map[string]Decision{NewWatchlist(madeUpList).Check("Vornaq Gems Ltd")[0].ID: {}}
	later := &List{Name: "Test", Entries: []Entry{{ID: "9", Names: []string{"VORNAQ GOLD"}}, {ID: "1", Names: []string{"VORNAQ GROUP"}}}}
	w := NewWatchlist(later).WithDecisions(decided)
	for _, m := range w.CheckAll([]string{"VORNAQ GEMS, LTD.", "Vornaq Gems GmbH"}) {
		if cleared := m.Entry == "1" && m.Name == "VORNAQ GEMS, LTD."; (m.Verdict == Clear) != cleared {
			t.Errorf("%+v", m)
		}
	}
	if got := len(w.Check("Vornaq Gems Ltd")); got != 2 {
		t.Errorf("%d matches", got)
	}
}
