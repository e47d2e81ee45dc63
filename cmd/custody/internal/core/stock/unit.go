package stock

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// unitSample is the number of goods that decide a shop's unit.
const unitSample = 200

// MetalUnit returns the unit in which most of the first goods on the shelf were evidently weighed.
func (s *Service) MetalUnit() format.MetalUnit {
	items, _ := s.Matching(Query{State: InStock, Limit: unitSample}) // a failure leaves grams
	lead := 0
	for _, item := range items {
		switch mass := item.Goods.GetMass().GetMicrograms(); {
		case mass == 0 || kindOf(item.Goods) == LooseStones:
		case telling.TroyWeight(mass) != "":
			lead++
		default:
			lead--
		}
	}
	if lead > 0 {
		return format.Pennyweights
	}
	return format.Grams
}
