package dealer

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
)

// unitSample is the number of goods that decide a shop's unit.
const unitSample = 200

// MetalUnit returns the unit in which most of the first goods on the shelf were evidently weighed.
func (s *Service) MetalUnit() format.MetalUnit {
	lines, _ := s.Matching(Query{State: InStock}) // a failure leaves grams
	lead := 0
	for _, l := range lines[:min(len(lines), unitSample)] {
		if strings.Contains(l.Stone, " dwt") {
			lead++
		} else if strings.Contains(l.Stone+" ", " g ") {
			lead--
		}
	}
	if lead > 0 {
		return format.Pennyweights
	}
	return format.Grams
}
