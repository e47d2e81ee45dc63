package shop

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestValuesAreShownInTheShopsWords(t *testing.T) {
	for _, c := range []struct {
		unit                 format.MetalUnit
		name, recorded, want string
	}{
		{format.Pennyweights, "weight", "3.265865 g", "2.1 dwt"},
		{format.Pennyweights, "1.weight", "3.123865 g", "2.01 dwt"},
		{format.Grams, "weight", "3.123865 g", "3.124 g"},
		{format.Pennyweights, "2.weight", "0.71 ct", "0.71 ct"},
		{format.Grams, "weight", "", ""},
		{format.Grams, "1.material", "gold 585", "14K gold"},
		{format.Grams, "1.material", "gold 583", "gold 583"},
		{format.Grams, "material", "gold 995", "gold 995"},
		{format.Grams, "material", "silver 925", "silver 925"},
		{format.Pennyweights, "origin", "unknown: 8.967799 g, recycled: 3.587119 g", "unknown: 5.77 dwt, recycled: 2.31 dwt"},
		{format.Grams, "origin", "Botswana/Canada", "Botswana/Canada"},
	} {
		shown := shownValues{url.Values{}}
		got := shown.show(c.name, c.recorded, c.unit.Tag())
		if _, isChanged := shown.change(c.name, got); got != c.want || isChanged {
			t.Errorf("%s is shown as %q, want %q; it counts as changed: %t", c.recorded, got, c.want, isChanged)
		}
	}
}

func TestBareWeightOfAStoneIsInCarats(t *testing.T) {
	for recorded, want := range map[string]string{"2.4 ct": "2.50ct", "2.4 g": "2.50"} {
		shown := shownValues{url.Values{}}
		shown.show("weight", recorded, format.Grams.Tag())
		if got, _ := shown.change("weight", "2.50"); got != want {
			t.Errorf("after %s, got %q, want %q", recorded, got, want)
		}
	}
}

func TestRoundingIsNeverAChange(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		unit := rapid.SampledFrom([]format.MetalUnit{format.Grams, format.Pennyweights}).Draw(t, "unit").Tag()
		material := rapid.SampledFrom([]custodyv1.Material{custodyv1.Material_MATERIAL_METAL, custodyv1.Material_MATERIAL_GEM}).Draw(t, "material")
		weights := rapid.Uint64Range(1, 20e9)
		first, second := typedgoods.ExactWeight(weights.Draw(t, "first"), material), typedgoods.ExactWeight(weights.Draw(t, "second"), material)
		shown := shownValues{url.Values{}}

		// The same weight is no change, even if it is typed again without its space.
		weight := shown.show("weight", first, unit)
		if value, isChanged := shown.change("weight", strings.ReplaceAll(weight, " ", "")); isChanged {
			t.Errorf("%s was shown as %s, and is changed to %s", first, weight, value)
		}

		// Naming the country of one share leaves the weights of both alone.
		origin := shown.show("origin", fmt.Sprintf("unknown: %s, Canada: %s", first, second), unit)
		got, _ := shown.change("origin", strings.Replace(origin, "unknown", "Peru", 1))
		if want := fmt.Sprintf("Peru: %s, Canada: %s", first, second); got != want {
			t.Errorf("%s becomes %s, want %s", origin, got, want)
		}
	})
}

func TestNewSharesAddUpToTheExactTotal(t *testing.T) {
	const recorded = "unknown: 8.967799 g, recycled: 3.587119 g"
	shown := shownValues{url.Values{}}
	shown.show("origin", recorded, format.Pennyweights.Tag())
	value, _ := shown.change("origin", "unknown: 3.77 dwt, Peru: 2 dwt, recycled: 2.31 dwt")
	got := sharesIn(value)
	if got.micrograms() != sharesIn(recorded).micrograms() || got[1].weight != "2 dwt" || got[2].weight != "3.587119 g" {
		t.Errorf("got %s", value)
	}
}
