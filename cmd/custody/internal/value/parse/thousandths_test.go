package parse

import (
	"slices"
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var spellingsOfThousandths = []string{
	"/1000", " / 1000", "/ 1000", "/000", "/1.000", "/1,000", "/1 000", "/1'000", "/1000e", "/1000èmes", "⁄1000", "/ooo", "‰", " ‰",
	" 0/00", " °/oo", " o/oo", "%o", " millesimi", " Millièmes", " milésimas", " thousandths", " Tausendstel", " per mille", " promille",
}

func TestEverySpellingOfThousandthsGivesOneFineness(t *testing.T) {
	for number, fineness := range map[string]uint32{"585": 5850, "750": 7500, "980": 9800, "999,9": 9999, "999.9": 9999, "1000": 10_000} {
		for _, spelling := range spellingsOfThousandths {
			written := number + spelling
			if got, err := Fineness(written); err != nil || got != (Alloy{Fineness: fineness}) {
				t.Errorf("Fineness(%q) = %v, %v", written, got, err)
			}
			for word, want := range map[string]Alloy{"white gold": {Metal: gold, Fineness: fineness}, "silver": {Metal: silver, Fineness: fineness}} {
				for _, text := range []string{word + " " + written, written + " " + word} {
					marked, _ := Mark(text)
					inName := MergeMetals(ReadStatement("Band " + text).Metals)
					if got := MergeMetals(Metals(text)); !slices.Equal(got, []Alloy{want}) || !slices.Equal(inName, got) || marked != want {
						t.Errorf("%q is %v, in a name %v, and typed %v", text, got, inName, marked)
					}
				}
			}
		}
	}
}

func TestNumbersBesideAFinenessKeepTheirMeaning(t *testing.T) {
	for text, want := range map[string][]Alloy{
		"Pt900/850":                      {{Metal: platinum, Fineness: 9000}, {Metal: platinum, Fineness: 8500}},
		"Pt 950/1000":                    {{Metal: platinum, Fineness: 9500}},
		"gold 0.585":                     {{Metal: gold, Fineness: 5850}},
		"18K gold 750/1000":              {{Metal: gold, Fineness: 7500}},
		"gold 585/1000 4.2 g":            {{Metal: gold, Fineness: 5850, Micrograms: 4_200_000}},
		"silver 925/1000, gold 750/1000": {{Metal: silver, Fineness: 9250}, {Metal: gold, Fineness: 7500}},
		"silver 585/1000 gold":           {{Metal: silver}, {Metal: gold, Fineness: 5850}},
		"silver 999/1000 g":              {{Metal: silver, Fineness: 9990}},
		"steel 316":                      {{Metal: custodyv1.Metal_METAL_OTHER}},
		"gold 450 mm":                    {{Metal: gold}},
		"gold 12/1000":                   {{Metal: gold}},
		"gold 999.99":                    {{Metal: gold, Fineness: 9999}},
	} {
		if got := MergeMetals(Metals(text)); !slices.Equal(got, want) {
			t.Errorf("%q is %v, want %v", text, got, want)
		}
	}
	for _, name := range []string{"Silver medal 412/1000", "Silver medal No. 925/1000", "Silver medal, limited edition 800/1000", "Silver medal #900/1000"} {
		if got := MergeMetals(ReadStatement(name).Metals); !slices.Equal(got, []Alloy{{Metal: silver}}) {
			t.Errorf("%q is %v", name, got)
		}
	}
	for _, text := range []string{"9,990", "58.5‰", "18/1000", "1585/1000", "585/10000"} {
		if got, err := Fineness(text); err == nil {
			t.Errorf("Fineness(%q) = %v", text, got)
		}
	}
}

func FuzzFineness(f *testing.F) {
	for _, spelling := range spellingsOfThousandths {
		f.Add("585" + spelling)
	}
	f.Fuzz(func(t *testing.T, text string) {
		alloy, err := Fineness(text)
		if err == nil && (alloy.Fineness < 3000 || alloy.Fineness > 10_000) {
			t.Errorf("%q gives %v", text, alloy)
		}
		ReadStatement("gold " + text)
	})
}
