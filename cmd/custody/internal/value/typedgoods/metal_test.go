package typedgoods

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestMetalInPlainWords(t *testing.T) {
	for want, lines := range map[string][]string{
		"gold 585 4200000": {"4,2 grams 14 ct white gold", "14ct 4.2g", "14KW 4.2g", "14KG 4.2g", "4.2g 14k 585", "mass=4.2g alloy=14KY"},
		"gold 585 0": {
			"14KW", "14KY", "14KWG", "14kt yg", "14K white gold", "585", "Au585", "metal=14KW", "metal=gold fineness=14k", "14K two tone",
			"14k white gold, rhodium plated",
		},
		"gold 750 3000000":     {"18K gold mass=3g", "K18 3g", "K18WG 3g", "gold 18k,3g"},
		"gold 700 0":           {"gold 700", "700 red au"},
		"gold 999.9 0":         {"gold 999.9", "gold 9999"},
		"gold 0 4000000":       {"gold 4g", "white gold 4g"},
		"platinum 950 6000000": {"Pt950 6g", "950 plat 6g"},
		"silver 925 0":         {".925", "925", "S925", "sterling", "Sterling Silver", "metal=silver fineness=.925"},
		"silver 950 0":         {"sterling 950"},
		"other 0 0":            {"stainless steel", "brass", "german silver", "other"},
		"refused": {
			"ring 4g", "silver 18k 4g", "gold 17k 4g", "gold 18k 1,200g", "gold 18k -4g", "14k 750", "14k 18k", "950", "gold 14",
			"14k?", "not gold", "14k and sterling", "Pt900/850", "50 pt", "steel 316", "14/20", "metal=silver fineness=14k", "gold 18k 3 oz",
		},
	} {
		for _, line := range lines {
			got := "refused"
			if g, err := ParseGoods(line); err == nil {
				metal, fineness, _ := g.stamp()
				got = fmt.Sprint(words.Of(metal), " ", FinenessText(fineness), " ", g.Mass.GetMicrograms())
			}
			if got != want {
				t.Errorf("%q: %s, want %s", line, got, want)
			}
		}
	}
}

func TestSurfacesAndUnsureMarksAreRefused(t *testing.T) {
	for want, marks := range map[error][]string{
		parse.ErrSurface: {
			"gold plated 18k", "14KGF", "14K G.F.", "14/20 GF", "1/20 12K GF", "18KGP", "vermeil", "filled 14k gold", "rolled gold 9ct",
			"14k gold tone", "18k over sterling", "gold 18k finish", "silver gilt", "alloy=14KGF",
		},
		parse.ErrMarkUnsure: {"SS", "S/S", "s.s.", "metal=SS"},
	} {
		for _, mark := range marks {
			if _, err := ParseGoods(mark + " mass=4g"); !errors.Is(err, want) {
				t.Errorf("%q: %v", mark, err)
			}
			if line := (&custodyv1.BillLine{}); !strings.Contains(mark, "=") && !errors.Is(setMaterial(line, mark), want) {
				t.Errorf("a correction to %q: %v", mark, line)
			}
		}
	}
}

func FuzzMark(f *testing.F) {
	for _, seed := range []string{"14KW 4.2g", "Pt950", ".925", "14/20 GF", "gold 18k rhodium plated", "alloy=gold916.7/silver50"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if a, err := parse.Mark(text); err == nil && (a.Plating || a.Metal == 0 || a.Fineness > 10_000) {
			t.Errorf("%q: %+v", text, a)
		}
		if g, err := ParseGoods(text); err == nil {
			if _, fineness, _ := g.stamp(); fineness > 10_000 {
				t.Errorf("%q: %d", text, fineness)
			}
		}
	})
}

func TestValuesAsTheTradeWritesThem(t *testing.T) {
	if mass, err := Mass(".45ct", 0); err != nil || mass.Micrograms != 90_000 || mass.Declared != "0.45" {
		t.Errorf(".45ct: %v, %v", mass, err)
	}
	for text, plain := range map[string]string{"100% recycled": "recycled", "S. Africa": "ZA", "50% recycled": "not an origin"} {
		got, _ := ParseOrigin(text)
		if want, _ := ParseOrigin(plain); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}
