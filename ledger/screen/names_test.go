package screen

import (
	"fmt"
	"strings"
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestProducerUnderAnotherSpelling(t *testing.T) {
	s := NewScreener(&Policy{Evidence: 1, Rules: []Rule{{ID: "p", Producers: []string{"PJSC ALROSA", "Société Minière d'Exemple S.A."}}}})
	for want, names := range map[Verdict][]string{
		Flagged: {
			"Alrosa", "Alrosa PJSC", "ALROSA, P.J.S.C.", "АК «АЛРОСА» (ПАО)", "Public Joint-Stock Company Alrosa", "Al\u200brósa",
			"Miniere d’Exemple, Societe",
		},
		Undetermined: {"Alrosa Group", "Alrosa-Nyurba", "Alrossa", "Alorsa", "Al Rosa", "AlrosaPJSC", "Miniere Exemple"},
		Clear:        {"PJSC Sample", "Rosa Mining", "Societe Miniere du Nord", "PJSC"},
	} {
		for _, name := range names {
			f := stone(t, 1, "2025-01-01", "BW")
			f.Producer = name
			got, reasons := s.Judge(&f)
			if got != want || strings.Contains(fmt.Sprint(reasons), "resembles") != (want == Undetermined) {
				t.Errorf("%s: %s, want %s: %v", name, got, want, reasons)
			}
		}
	}
}

func TestOwnerUnderAnotherSpelling(t *testing.T) {
	p := &Policy{OwnerPercent: 5000, Companies: []Company{
		{Name: "North Pit Ltd", Owners: []Owner{{"Sample PJSC", 10000}}},
		{Name: "South Pit", Owners: []Owner{{"Sample Group", 10000}}},
		{Name: "East Pit", Owners: []Owner{{"North Pit Limited", 10000}}},
		{Name: "West Pit Ltd", Owners: []Owner{{"Another", 10000}}},
	}}
	had := p.ownership([]string{"PJSC Sample"})
	for name, want := range map[string]answer{
		"Sample": yes, "North Pit": yes, "South Pit": maybe, "East Pit": yes, "West Pit Ltd": no, "West Pit SA": maybe,
	} {
		if got := had.of(name); got != want {
			t.Errorf("%s: %d, want %d", name, got, want)
		}
	}
}

func TestSmallRussianDiamondInTheUS(t *testing.T) {
	s := shipped(t, "us-russian-diamonds.yaml")
	for _, c := range []struct {
		mined, day string
		said       Saying
		rough      bool
		want       Verdict
	}{
		{"RU", "2022-03-11", Saying{Place: CustomsOrigin, Country: "RU"}, false, Flagged},
		{"RU", "2022-03-10", Saying{Place: CustomsOrigin, Country: "RU"}, false, Clear},
		{"BW", "2025-01-01", Saying{Place: ProcessedIn, Country: "RU"}, false, Flagged},
		{"RU", "2025-01-01", Saying{Place: ExportedFrom, Country: "AE"}, true, Flagged},
		{"RU", "2025-01-01", Saying{Place: ExportedFrom, Country: "AE"}, false, Undetermined},
		{"RU", "2025-01-01", Saying{Place: ProcessedIn, Country: "IN"}, false, Clear},
		{"BW", "2025-01-01", Saying{Place: ExportedFrom, Country: "AE"}, false, Clear},
	} {
		f := stone(t, 80_000, c.day, c.mined)
		f.Places = []Saying{c.said}
		for place := range placesCount {
			f.Silent[place] = place != c.said.Place
		}
		if c.rough {
			f.Stage = custodyv1.Stage_STAGE_ROUGH
		}
		if got, reasons := s.Judge(&f); got != c.want || got != Clear && len(reasons[0].Texts) == 0 {
			t.Errorf("%+v: %s: %v", c, got, reasons)
		}
	}
}

func FuzzNamesMatchBothWays(f *testing.F) {
	f.Add("PJSC Sample", "Sámple, S.A.")
	f.Fuzz(func(t *testing.T, a, b string) {
		if parseNames([]string{a}).match(b) != parseNames([]string{b}).match(a) {
			t.Errorf("%q and %q", a, b)
		}
	})
}
