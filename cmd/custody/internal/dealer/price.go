package dealer

import (
	"errors"
	"fmt"
	"math/bits"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

// each ends the price of one of several equal pieces.
const each = " each"

// perGram ends a price of metal by weight.
const perGram = "/g"

const microgramsPerGram = 1_000_000

var (
	standardPrice = regexp.MustCompile(`^\d{1,13}(\.\d\d?)? ([A-Z]{3})$`)
	// In these currencies, 4.500 may well be four and a half.
	threeDecimals = []string{"BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND"}
)

// ParsePrice reads a price as people type it, such as 5252EUR or €4.500, and writes it in one
// form: "4500 EUR", "4500 EUR/ct", "45 EUR/g" or "4500 EUR each". Empty text is no price.
func ParsePrice(text string) (string, error) {
	for _, unit := range []string{each, perGram} {
		if amount, ok := strings.CutSuffix(text, unit); ok && !isRate(amount) {
			if price, err := ParsePrice(amount); err == nil && standardPrice.MatchString(price) {
				return price + unit, nil
			}
		}
	}
	if m := standardPrice.FindStringSubmatch(text); text == "" || m != nil && slices.Contains(parse.Currencies(m[2]), m[2]) {
		return text, nil
	}
	money, err := parse.Price(text, parse.Style{})
	codes := parse.Currencies(money.Sign)
	if errors.Is(err, parse.ErrAmbiguous) && len(codes) > 0 && !slices.Contains(threeDecimals, codes[0]) {
		money, err = parse.Price(text, parse.Style{Thousands: parse.Point | parse.Comma})
	}
	switch _, places := parse.MarkShown(text); {
	case err != nil || places > 2 || len(codes) == 0:
		return "", fmt.Errorf("the price %.40q is not clear: expected an amount and its currency, such as 4500EUR or 4500.50 USD", text)
	case len(codes) > 1:
		return "", fmt.Errorf("%s can mean %s; write the price with its code, such as %s%s", money.Sign, words.Some(codes, 3, "or"), money.Amount(), codes[0])
	case money.PerCarat:
		return priceText(money.Cents, codes[0]) + "/ct", nil
	}
	return priceText(money.Cents, codes[0]), nil
}

// ParsePriceLike is like ParsePrice, but gives a bare amount, or one with a sign such as $, the currency of
// another price, unless that is per carat.
func ParsePriceLike(text, other string) (string, error) {
	_, currency := Cents(forAll(other, 1))
	if currency != "" && isBare(text) {
		text += " " + currency
	}
	return ParsePrice(parse.ResolveSign(text, currency))
}

func priceText(cents uint64, currency string) string {
	return parse.Money{Cents: cents}.Amount() + " " + currency
}

// forAll multiplies out the price of each of count pieces. It leaves any other price alone.
func forAll(price string, count uint32) string {
	amount, ok := strings.CutSuffix(price, each)
	if !ok {
		return price
	}
	cents, currency := Cents(amount)
	high, total := bits.Mul64(cents, uint64(max(count, 1)))
	if currency == "" || high > 0 {
		return price
	}
	return priceText(total, currency)
}

// worth reads a price in the form of ParsePrice, for goods of a weight. Of any other text the currency is "".
func worth(price string, micrograms uint64) (cents uint64, currency string) {
	amount, unit, _ := strings.Cut(price, " ")
	per := uint64(parse.MicrogramsPerCarat)
	currency, byWeight := strings.CutSuffix(unit, "/ct")
	if !byWeight {
		per = microgramsPerGram
		currency, byWeight = strings.CutSuffix(unit, perGram)
	}
	whole, decimals, _ := strings.Cut(amount, ".")
	cents, err := strconv.ParseUint(whole+(decimals + "00")[:2], 10, 50)
	if err != nil || len(decimals) > 2 || len(currency) != 3 || byWeight && micrograms == 0 {
		return 0, ""
	}
	if byWeight {
		high, low := bits.Mul64(cents, micrograms)
		if high >= per/2 {
			return 0, ""
		}
		whole, rest := bits.Div64(high, low, per)
		cents = whole + rest/(per/2) // half a cent rounds up
	}
	return cents, currency
}

// Cents reads an amount in the form of ParsePrice. Of any other text the currency is "".
func Cents(price string) (cents uint64, currency string) { return worth(price, 0) }

// totalOf returns the price of goods of a count and a weight. It leaves a price alone that it cannot read.
func totalOf(price string, count uint32, micrograms uint64) string {
	price = forAll(price, count)
	if cents, currency := worth(price, micrograms); currency != "" {
		return priceText(cents, currency)
	}
	return price
}

func isByWeight(price string) bool {
	return strings.HasSuffix(price, "/ct") || strings.HasSuffix(price, perGram)
}

func isRate(price string) bool { return isByWeight(price) || strings.HasSuffix(price, each) }

// pricedWeight returns the micrograms that a price by weight applies to. Only loose stones go by the carat.
func pricedWeight(price string, row *book.Row) uint64 {
	if strings.HasSuffix(price, perGram) {
		return row.View.GetMatter().GetMicrograms()
	}
	return row.Micrograms
}
