package registry

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// unit returns the unit in which the item was evidently weighed, or else the shop's usual one.
func (r *record) unit() format.MetalUnit {
	if telling.TroyWeight(r.goods.Mass.GetMicrograms()/uint64(max(r.goods.Count, 1))) != "" {
		return format.Pennyweights
	}
	return r.shopUnit()
}

func (r *record) weighsInPennyweights() bool {
	return !telling.IsStone(r.goods.Material) && r.unit() == format.Pennyweights
}

// weight writes a weight as the shop would. It returns "" for an unknown weight.
func (r *record) weight(micrograms uint64, material custodyv1.Material) string {
	if micrograms == 0 {
		return ""
	}
	if telling.IsStone(material) {
		return telling.TagWeight(micrograms, material)
	}
	return r.unit().Tag().Weight(micrograms, material, 1)
}

// weights writes an old and a new weight. They get more decimals only if they would otherwise look the same.
func (r *record) weights(was, now uint64, material custodyv1.Material) (string, string) {
	if from, to := r.weight(was, material), r.weight(now, material); from != to || was == now {
		return from, to
	}
	return r.finerWeights(was, now, material)
}

// finerWeights writes two weights in the shop's unit, with the fewest decimals from three on that tell them apart.
func (r *record) finerWeights(was, now uint64, material custodyv1.Material) (from, to string) {
	const decimalsMax = 7 // a microgram shows in every unit
	unit, micrograms := "g", 1e6
	if telling.IsStone(material) {
		unit, micrograms = "ct", 200_000
	} else if r.unit() == format.Pennyweights {
		unit, micrograms = "dwt", format.MicrogramsPerPennyweight
	}
	for decimals := 3; from == to && decimals <= decimalsMax; decimals++ {
		from = fmt.Sprintf("%.*f %s", decimals, float64(was)/micrograms, unit)
		to = fmt.Sprintf("%.*f %s", decimals, float64(now)/micrograms, unit)
	}
	return from, to
}

// shares lists the origins of a line's stones or main metal, each with its weight in one of some equal pieces.
func (r *record) shares(line *custodyv1.BillLine, pieces uint32) string {
	var shares []string
	for _, c := range typedgoods.MainSources(line) {
		shares = append(shares, r.weight(c.Micrograms/uint64(pieces), line.Material)+" "+typedgoods.OriginName(c))
	}
	return strings.Join(shares, " and ")
}

// spokenValues is typedgoods.ValuesOf with the weights of origins written as the shop would.
func (r *record) spokenValues(goods *custodyv1.ItemRegister) typedgoods.Values {
	values := typedgoods.ValuesOf(goods)
	if line := typedgoods.AsLine(goods); len(typedgoods.MainSources(line)) > 1 {
		values["origin"] = r.shares(line, 1)
	}
	for i, line := range goods.Bill {
		if len(typedgoods.MainSources(line)) > 1 {
			values[typedgoods.LinePrefix(i+1)+"origin"] = r.shares(line, max(goods.Count, 1))
		}
	}
	return values
}

// weightOfOne returns the weight of loose goods, or of one of some equal pieces.
func weightOfOne(goods *custodyv1.ItemRegister) uint64 {
	if goods.Form != custodyv1.Form_FORM_PIECE {
		return goods.Mass.GetMicrograms()
	}
	return goods.Mass.GetMicrograms() / uint64(max(goods.Count, 1))
}
