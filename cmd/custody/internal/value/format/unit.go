package format

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// MetalUnit is the unit in which a shop weighs metal and jewelry.
type MetalUnit string

// The units.
const (
	Grams        MetalUnit = "g"
	Pennyweights MetalUnit = "dwt"
)

// MicrogramsPerPennyweight is the exact weight of 1 dwt.
const MicrogramsPerPennyweight = 1_555_173.84

// barPennyweightsMin is 30 troy ounces. A heavier bar keeps its ounces in a shop that weighs in pennyweights.
const barPennyweightsMin = 600

// Tag returns the wording that has every weight of metal in this unit alone.
func (u MetalUnit) Tag() telling.Tag { return telling.Tag{Metal: u.weight} }

func (u MetalUnit) weight(micrograms uint64) string {
	troy, pennyweights := telling.TroyWeight(micrograms), float64(micrograms)/MicrogramsPerPennyweight
	switch {
	case u == Pennyweights && strings.HasSuffix(troy, string(u)), u == Pennyweights && troy != "" && pennyweights >= barPennyweightsMin:
		return troy
	case u == Pennyweights && pennyweights >= 0.01:
		return fmt.Sprintf("%.2f %s", pennyweights, u)
	case troy != "":
		return fmt.Sprintf("%.2f g", float64(micrograms)/1e6)
	}
	return telling.TagWeight(micrograms, custodyv1.Material_MATERIAL_METAL)
}
