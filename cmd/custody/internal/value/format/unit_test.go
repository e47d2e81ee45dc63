package format

import (
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOneUnit(t *testing.T) {
	const metal, gem = custodyv1.Material_MATERIAL_METAL, custodyv1.Material_MATERIAL_GEM
	for _, c := range []struct {
		micrograms          uint64
		material            custodyv1.Material
		grams, pennyweights string
	}{
		{5_598_626, metal, "5.60 g", "3.6 dwt"},
		{3_110_000, metal, "3.11 g", "2.00 dwt"},
		{31_103_477, 0, "31.10 g", "20.00 dwt"},
		{5_000, metal, "0.005 g", "0.005 g"},
		{100_000, gem, "0.50 ct", "0.50 ct"},
	} {
		for unit, want := range map[MetalUnit]string{Grams: c.grams, Pennyweights: c.pennyweights} {
			if got := unit.Tag().Weight(c.micrograms, c.material, 1); got != want {
				t.Errorf("%d µg in %s: got %q, want %q", c.micrograms, unit, got, want)
			}
		}
	}
}
