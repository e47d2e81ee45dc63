package workshop

import (
	"cmp"
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Length is a length of chain or wire, with the unit that it was typed in. The zero value is unknown.
type Length struct {
	micrometers uint64
	unit        string
}

const meterMicrometers = 1_000_000

var (
	lengthPattern = lazyregexp.New(`^(\d{0,5}(?:\.\d{1,3})?) ?([a-z"']+)$`)
	lengthUnits   = map[string]float64{"mm": 1_000, "cm": 10_000, "m": meterMicrometers, "in": 25_400, "ft": 304_800}
	lengthWords   = map[string]string{
		`"`: "in", "inch": "in", "inches": "in", "'": "ft", "foot": "ft", "feet": "ft", "meter": "m", "meters": "m",
	}
)

// ParseLength reads a length such as 18in or 45 cm.
func ParseLength(text string) (Length, error) {
	if m := lengthPattern.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text))); m != nil {
		number, _ := strconv.ParseFloat(m[1], 64)
		unit := cmp.Or(lengthWords[m[2]], m[2])
		if micrometers := uint64(math.Round(number * lengthUnits[unit])); micrometers > 0 {
			return Length{micrometers, unit}, nil
		}
	}
	return Length{}, errors.New("expected a length and its unit, such as 18in, 50ft or 45cm")
}

func (l Length) String() string {
	if l.micrometers == 0 {
		return ""
	}
	return strconv.FormatFloat(math.Round(float64(l.micrometers)/lengthUnits[l.unit]*1000)/1000, 'f', -1, 64) + " " + l.unit
}

// Cut is a length of chain or wire. Without Mass, its weight is calculated from Spool or from an earlier cut.
type Cut struct {
	Length Length
	Mass   *custodyv1.Mass
	Spool  Length   // all that was on it before the cut
	Found  []string // as for PlanTakingApart
}

// ParsePart reads how much of an item is sold: a number of pieces, or else a length, a weight or both, as in 18in/3.2g.
func ParsePart(text string) (count uint32, cut *Cut, err error) {
	if count, err := ParseCount(text); err == nil {
		return count, nil, nil
	}
	cut = &Cut{}
	for part := range strings.SplitSeq(text, "/") {
		if length, err := ParseLength(part); err == nil && cut.Length == (Length{}) {
			cut.Length = length
		} else if mass, err := typedgoods.Weighed(strings.TrimSpace(part)); err == nil && cut.Mass == nil && mass.Micrograms > 0 {
			cut.Mass = mass
		} else {
			return 0, nil, errors.New("expected a number of pieces, such as 1, or a length or weight of chain, such as 18in or 18in/3.2g")
		}
	}
	return 0, cut, nil
}
