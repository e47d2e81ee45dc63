package format

import (
	"fmt"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// MetalUnit is the unit in which a shop weighs metal and jewelry.
type MetalUnit string

// The units.
const (
	Grams        MetalUnit = "g"
	Pennyweights MetalUnit = "dwt"
)

var (
	metalWeight = lazyregexp.New(`\b(\d+(?:\.\d+)?) (g|dwt|ozt)\b(?: \([\d.]+ g\))?`)
	gramsPer    = map[string]float64{"g": 1, "dwt": 1.55517384, "ozt": 31.1034768}
)

// Rewrite converts the weights in a description that this program wrote. It must not be given a user's text.
func (u MetalUnit) Rewrite(text string) string {
	return metalWeight.ReplaceAllStringFunc(text, func(weight string) string {
		m := metalWeight.FindStringSubmatch(weight)
		amount, _ := strconv.ParseFloat(m[1], 64)
		converted := amount * gramsPer[m[2]] / gramsPer[string(u)]
		if m[2] == string(u) || converted < 0.01 {
			return m[1] + " " + m[2]
		}
		return fmt.Sprintf("%.2f %s", converted, u)
	})
}
