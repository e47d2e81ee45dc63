package telling

import (
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestTagWeightRounds(t *testing.T) {
	for micrograms, want := range map[uint64]string{3_887_935: "2.5 dwt (3.89 g)", 3_999_999: "4.00 g", 400: "0.0004 g"} {
		if got := TagWeight(micrograms, custodyv1.Material_MATERIAL_METAL); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if got := TagWeight(199_999, custodyv1.Material_MATERIAL_DIAMOND); got != "0.999 ct" {
		t.Errorf("a stone just under a carat weighs %s", got)
	}
}
