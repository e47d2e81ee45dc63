package parse

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// This file turns what people write on a stock list, such as 1.01 ct or
// 6.48 mm, into the whole numbers of the ledger and back.
//
// It calculates with decimal digits, never with floating point: a value that
// is not a whole number of the ledger's unit is refused, not rounded.

const (
	// MicrogramsPerCarat is exact: the metric carat is 0.2 g.
	MicrogramsPerCarat = 200_000
	// DigitsMax is the number of digits a written number may have.
	DigitsMax = 18
)

// ErrDecimal begins every error of this package; what was expected follows it.
var ErrDecimal = errors.New("expected")

// Carats reads carats, such as "1.01", as micrograms.
func Carats(text string) (micrograms uint64, err error) {
	return scaledDecimal[uint64](text, MicrogramsPerCarat, math.MaxUint64, "carats as a decimal number above 0, such as 1.01, in steps of 0.000005 ct (one microgram)")
}

// Millimetres reads millimetres, such as "6.48", as micrometres.
func Millimetres(text string) (micrometres uint32, err error) {
	const expected = "millimetres as a decimal number above 0 and below 1000, such as 6.48, with at most 3 decimals"
	return scaledDecimal[uint32](text, 1_000, 999_999, expected)
}

// PlainPercent reads percents, such as "61.5", as parts in 10,000.
func PlainPercent(text string) (permyriad uint32, err error) {
	const expected = "percent as a decimal number above 0 and below 1000, such as 61.5, with at most 2 decimals"
	return scaledDecimal[uint32](text, 100, 99_999, expected)
}

// FormatCarats writes micrograms as carats, exactly and with at least two
// decimals.
func FormatCarats(micrograms uint64) string {
	whole, rest := micrograms/MicrogramsPerCarat, micrograms%MicrogramsPerCarat
	fraction := fmt.Sprintf("%06d", rest*5)
	for len(fraction) > 2 && strings.HasSuffix(fraction, "0") {
		fraction = fraction[:len(fraction)-1]
	}
	return strconv.FormatUint(whole, 10) + "." + fraction
}

// FormatMillimetres writes micrometres as millimetres with at least two decimals.
func FormatMillimetres(micrometres uint32) string { return telling.Millimetres(micrometres) }

// FormatPercent writes parts in 10,000 as percents with at least one decimal.
func FormatPercent(permyriad uint32) string {
	text := fmt.Sprintf("%d.%02d", permyriad/100, permyriad%100)
	return strings.TrimSuffix(text, "0")
}

func scaledDecimal[N uint32 | uint64](text string, factor uint32, most N, expected string) (N, error) {
	text = WithLeadingZero(text)
	value, ok := vocabulary.Exact(text, factor)
	if !ok || value == 0 || value > uint64(most) || len(strings.Replace(text, ".", "", 1)) > DigitsMax {
		return 0, fmt.Errorf("%w %s", ErrDecimal, expected)
	}
	return N(value), nil
}

// WithLeadingZero turns ".45", as the trade writes it, into "0.45".
func WithLeadingZero(number string) string {
	if strings.HasPrefix(number, ".") {
		return "0" + number
	}
	return number
}
