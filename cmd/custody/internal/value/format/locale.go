package format

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/currency"
	"golang.org/x/text/language"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Locale is the ISO 3166-1 code of a business's country, which decides its currency, dates and paper.
// The zero value writes currency codes, the day before the month, and A4.
type Locale string

// Paper is a size of paper, as CSS names it.
type Paper string

// The sizes of paper.
const (
	A4     Paper = "A4"
	Letter Paper = "Letter"
)

var (
	letterCountries    = strings.Fields("CA MX BZ CL CO CR GT NI PA PH SV VE")
	yearFirstCountries = strings.Fields("CN JP KR TW HU LT SE ZA")

	// currencySigns has the countries that write amounts as 1,500.50. Elsewhere a comma would be read as a decimal mark.
	currencySigns = map[Locale]string{
		"US": "$", "PR": "$", "GU": "$", "VI": "$", "AS": "$", "MP": "$", "CA": "$", "MX": "$", "AU": "$", "NZ": "$",
		"SG": "$", "HK": "$", "GB": "£", "IE": "€", "IL": "₪", "TH": "฿",
	}
	standardAmount = lazyregexp.New(`^(\d+)(\.\d\d?)? ([A-Z]{3})(/ct|/g| each)?$`)
)

// Paper returns the size that the country's printers hold.
func (l Locale) Paper() Paper {
	if telling.InUnitedStates(string(l)) || slices.Contains(letterCountries, string(l)) {
		return Letter
	}
	return A4
}

// Currency returns the ISO 4217 code of the country's currency, or "".
func (l Locale) Currency() string {
	region, err := language.ParseRegion(string(l))
	if err != nil {
		return ""
	}
	if unit, ok := currency.FromRegion(region); ok {
		return unit.String()
	}
	return ""
}

// Money writes a price such as "1500 USD" with its sign, "$1,500", if it is in the country's own currency.
// Any other price keeps its code.
func (l Locale) Money(price string) string {
	sign, m := currencySigns[l], standardAmount.FindStringSubmatch(price)
	if sign == "" || m == nil || m[3] != l.Currency() {
		return price
	}
	whole, cents := m[1], m[2]
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	if len(cents) == len(".5") {
		cents += "0"
	}
	return sign + whole + cents + m[4]
}

// CurrencyName returns a currency's code, followed by the sign that Money writes for it, if there is one: "USD ($)".
func (l Locale) CurrencyName(code string) string {
	if sign := currencySigns[l]; sign != "" && code == l.Currency() {
		return code + " (" + sign + ")"
	}
	return code
}

// Totals is Money for a sum in each of several currencies.
func (l Locale) Totals(amounts []string) string {
	texts := make([]string, len(amounts))
	for i, amount := range amounts {
		texts[i] = l.Money(amount)
	}
	return strings.Join(texts, " and ")
}

// Price is Money for a money.Price.
func (l Locale) Price(p fmt.Stringer) string { return l.Money(p.String()) }

// ResolveSign reads the sign in a typed amount, such as $, as the country's currency where it can mean that.
func (l Locale) ResolveSign(amount string) string { return parse.ResolveSign(amount, l.Currency()) }

// Day writes the date of t in its own zone: December 29, 2026 or 29 December 2026.
func (l Locale) Day(t time.Time) string { return t.Format(telling.DayLayout(string(l))) }

// ISODay writes a day as 2026-12-29. It returns "" for the zero time, as of a purchase whose day is unknown.
func ISODay(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.DateOnly)
}

// DayText is Day for a date such as 2026-12-29. Other text is returned as it is.
func (l Locale) DayText(date string) string {
	if day, err := time.Parse(time.DateOnly, date); err == nil {
		return l.Day(day)
	}
	return date
}

// ResolveDate rewrites a typed date such as 12/29/2026 as 2026-12-29, reading it in the country's order.
// Text that is no date, or can be read in two ways, is returned as it is.
func (l Locale) ResolveDate(text string) string {
	if _, err := time.Parse(time.DateOnly, text); err == nil || len(text) > 10 && text[4] == '-' {
		return text
	}
	order := l.dayOrder()
	if shown := parse.OrderShown(text); shown != 0 && order != 0 && shown != order {
		return text // probably a slip
	}
	day, err := parse.Day(text, order)
	if err != nil {
		return text
	}
	return day.Format(time.DateOnly)
}

// DayOf is Day for Unix milliseconds, in UTC.
func (l Locale) DayOf(ms uint64) string { return telling.DayIn(string(l), ms) }

// Moment is Day with the time of day.
func (l Locale) Moment(t time.Time) string { return l.Day(t) + ", " + l.Clock(t) }

// Clock writes the time of day: 3:04 PM or 15:04.
func (l Locale) Clock(t time.Time) string {
	if telling.InUnitedStates(string(l)) {
		return t.Format("3:04 PM")
	}
	return t.Format("15:04")
}

// dayOrder returns how the country reads 3/4/2026, or 0 where both orders are in use.
func (l Locale) dayOrder() parse.DayOrder {
	switch {
	case telling.InUnitedStates(string(l)):
		return parse.MonthFirst
	case l == "" || l.Paper() == Letter || slices.Contains(yearFirstCountries, string(l)):
		return 0
	}
	return parse.DayFirst
}
