package stocklist

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file deals with a number beside a stone that has no unit, and so may be carats or millimeters.

var (
	// decimalInText captures a dash, a decimal number, and the word that follows the number.
	decimalInText = lazyregexp.New(`(- ?)?(\d*\.\d+|\d+,\d+)[ -]*(\pL*)`)
	hundredths    = lazyregexp.New(`\.\d\d`)
	// belowOne captures a number that is too small for a ring size or a style number, and the word or sign after it.
	belowOne = lazyregexp.New(`(?:^|[\s(])(0[.,]\d+)[ -]*(\pL+|["”%×])?`)
)

// smallestSize is the weight that the size of the smallest set stones, 0.7 mm, would be mistaken for.
const smallestSize = parse.MicrogramsPerCarat * 7 / 10

// isUnitless reports whether a text has the weight of stones as a number that nothing shows to be carats.
// Dealers write carats as "Ruby-1.25 Diamond-0.40", so that form needs no unit unless the stones are sold by size.
func isUnitless(text string, stones parse.Part) bool {
	isSoldBySize := stones.Material == pearl || stones.Nature == custodyv1.Nature_NATURE_IMITATION
	for _, match := range decimalInText.FindAllStringSubmatch(text, -1) {
		dash, number, next := match[1], match[2], match[3]
		isDealersForm := dash != "" && hundredths.MatchString(number) && !isSoldBySize
		saysCarats := parse.MassUnit(strings.ToLower(next)) == "ct" || isDealersForm
		weight, err := parse.Weight(strings.ReplaceAll(number, ",", "."), parse.Style{Decimal: parse.Point})
		if !saysCarats && err == nil && weight == stones.Micrograms {
			return true
		}
	}
	return false
}

// withoutGuessedWeights returns the stones of a cell without the weights for which neither cell nor column has a unit.
func (b stoneReader) withoutGuessedWeights(c *column, parts []parse.Part) []parse.Part {
	if b.isExported() || c.role.massUnit == "ct" || c.unit == "ct" {
		return parts
	}
	parts = slices.Clone(parts) // rows with the same cell share them
	for i, part := range parts {
		// Nobody answers a script's doubt, so a script keeps a number that is too small for a size.
		isInDoubt := part.Micrograms >= smallestSize || part.Micrograms != 0 && b.isConfirmed
		if isInDoubt && isUnitless(b.text(c), part) {
			parts[i].Micrograms = 0
			b.doubtCell(UnclearAmount, c)
		}
	}
	return parts
}

// mayHaveUnusedWeight reports whether a name or description has stones without a weight, and a number that may be theirs.
func (b billChecker) mayHaveUnusedWeight(k claim) bool {
	lacksWeight := func(s *stoneLine) bool { return s.Micrograms == 0 && s.Material != otherMaterial }
	if !slices.ContainsFunc(k.Parts, func(p parse.Part) bool { return slices.ContainsFunc(b.linesOf(p), lacksWeight) }) {
		return false
	}
	for _, match := range belowOne.FindAllStringSubmatch(strings.ToLower(b.text(k.column)), -1) {
		next := match[2]
		isSize := slices.Contains([]string{"mm", "cm", "мм", "см", "in", "inch", "inches", "x", "×", `"`, "”", "%"}, next)
		if !isSize && parse.MassUnit(next) == "" && !namesMetal(next) {
			return true
		}
	}
	return false
}
