package telling

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestWeightsKeepTheUnitOfTheScales(t *testing.T) {
	const metal = custodyv1.Material_MATERIAL_METAL
	for n := 1; n < 2000; n++ {
		typed := strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%02d", n/100, n%100), "0"), ".")
		micrograms, _ := vocabulary.Micrograms(typed, custodyv1.Unit_UNIT_PENNYWEIGHT)
		if got := TagWeight(micrograms, metal); micrograms%100 != 0 && !strings.HasPrefix(got, typed+" dwt (") {
			t.Errorf("%s dwt is written as %s", typed, got)
		}
	}
	for milligrams := uint64(1); milligrams < 100_000; milligrams++ {
		if got := TroyWeight(milligrams * 1000); got != "" {
			t.Fatalf("%d mg is written as %s", milligrams, got)
		}
	}
	for micrograms, want := range map[uint64]string{4_198_969: "2.7 dwt (4.20 g)", 31_103_477: "1 ozt (31.10 g)", 4_198_123: "4.198 g"} {
		if got := TagWeight(micrograms, metal); got != want {
			t.Errorf("%d µg is written as %s, want %s", micrograms, got, want)
		}
	}
}
