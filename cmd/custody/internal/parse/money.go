package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/currency"
)

// Money is an amount as a cell gives it.
type Money struct {
	Cents    uint64 // hundredths of the currency; 0 for "on request"
	Sign     string // what stands for the currency, if anything
	PerCarat bool
}

// currencySigns gives the ISO 4217 codes that a sign may stand for.
var currencySigns = map[string][]string{
	"$": {"USD", "CAD", "AUD", "HKD", "SGD", "NZD", "TWD", "MXN", "COP", "NAD"}, "¥": {"JPY", "CNY"}, "RS": {"INR", "LKR", "PKR"},
	"€": {"EUR"}, "EURO": {"EUR"}, "£": {"GBP"}, "₹": {"INR"}, "₪": {"ILS"}, "NIS": {"ILS"}, "฿": {"THB"}, "₩": {"KRW"}, "₽": {"RUB"}, "₺": {"TRY"},
	"US$": {"USD"}, "$US": {"USD"}, "$USD": {"USD"}, "HK$": {"HKD"}, "C$": {"CAD"}, "CA$": {"CAD"}, "A$": {"AUD"}, "AU$": {"AUD"}, "S$": {"SGD"}, "R$": {"BRL"},
	"RMB": {"CNY"}, "元": {"CNY", "TWD", "HKD"}, "円": {"JPY"}, "美元": {"USD"}, "美金": {"USD"}, "РУБ": {"RUB"},
}

// Currencies gives the codes that a sign or code may stand for; none if it is neither.
func Currencies(sign string) []string {
	sign = strings.ToUpper(strings.TrimSuffix(sign, "."))
	if len(sign) == 3 && currencySigns[sign] == nil {
		if _, err := currency.ParseISO(sign); err == nil {
			return []string{sign}
		}
	}
	return slices.Clone(currencySigns[sign])
}

var noCents = strings.NewReplacer(",--", "", ",-", "", ".-", "", "/-", "", " ", "")

// Price reads an amount of money, rounded to cents.
func Price(text string, style Style) (m Money, err error) {
	number, around := split(text)
	if number == "" && (signal(text) == "on request" || Key(text) == "" && !strings.Contains(text, "#")) {
		return m, nil
	}
	m.Sign = strings.ToUpper(noCents.Replace(around))
	for _, suffix := range []string{"/CT", "/CARAT", "PERCARAT", "PERCT", "P/C"} {
		if sign, found := strings.CutSuffix(m.Sign, suffix); found {
			m.Sign, m.PerCarat = sign, true
		}
	}
	m.Cents, _, err = scaled(number, style, 100)
	if err != nil && !errors.Is(err, ErrAmbiguous) || m.Sign != "" && Currencies(m.Sign) == nil {
		return Money{}, errors.New("an amount of money, such as 1137, $1,137 or 1.137,50 EUR")
	}
	return m, err
}

// Amount writes the number alone, with cents only if there are some.
func (m Money) Amount() string {
	return strings.TrimSuffix(fmt.Sprintf("%d.%02d", m.Cents/100, m.Cents%100), ".00")
}
