package parse

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"golang.org/x/text/currency"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// PriceCell is a cell's number and sign. Its reader settles the currency, and makes a money.Price.
type PriceCell struct {
	Cents    uint64 // hundredths of the currency; 0 for "on request"
	Sign     string // what stands for the currency, if anything
	PerCarat bool
	// IsRounded says that the cell has a fraction of a cent.
	IsRounded bool

	exactCents        float64
	hasUsualThousands bool // it is like 4,500, and nothing has proved what the mark means
}

// Times multiplies a rate by a quantity, and rounds only the product.
func (m PriceCell) Times(quantity float64) PriceCell {
	const noise = 0.01 // of binary floating point, as in 0.07000000000000001
	m.exactCents *= quantity
	rounded := math.Round(min(m.exactCents, 1<<53))
	m.Cents, m.IsRounded = uint64(rounded), math.Abs(m.exactCents-rounded) > noise
	return m
}

// In these currencies, 4.500 may well be four and a half.
var threeDecimals = []string{"BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND"}

// HasThreeDecimals reports whether a currency is divided into thousandths.
func HasThreeDecimals(code string) bool { return slices.Contains(threeDecimals, code) }

// CheckIn returns ErrAmbiguous if the cell was read as is usual for money, and that does not hold for a currency.
func (m PriceCell) CheckIn(code string) error {
	if m.hasUsualThousands && HasThreeDecimals(code) {
		return ErrAmbiguous
	}
	return nil
}

// currencySigns gives the ISO 4217 codes that a sign may stand for.
var currencySigns = map[string][]string{
	"$": {"USD", "CAD", "AUD", "HKD", "SGD", "NZD", "TWD", "MXN", "COP", "NAD"}, "¥": {"JPY", "CNY"}, "RS": {"INR", "LKR", "PKR"},
	"€": {"EUR"}, "EURO": {"EUR"}, "£": {"GBP"}, "₹": {"INR"}, "₪": {"ILS"}, "NIS": {"ILS"}, "฿": {"THB"}, "₩": {"KRW"}, "₽": {"RUB"}, "₺": {"TRY"},
	"US$": {"USD"}, "$US": {"USD"}, "$USD": {"USD"}, "HK$": {"HKD"}, "C$": {"CAD"}, "CA$": {"CAD"}, "A$": {"AUD"}, "AU$": {"AUD"}, "S$": {"SGD"}, "R$": {"BRL"},
	"RMB": {"CNY"}, "元": {"CNY", "TWD", "HKD"}, "円": {"JPY"}, "美元": {"USD"}, "美金": {"USD"}, "РУБ": {"RUB"},
	"KR": {"SEK", "NOK", "DKK", "ISK"}, "FR": {"CHF", "XOF", "XAF", "XPF"}, "SFR": {"CHF"}, "ZŁ": {"PLN"}, "KČ": {"CZK"}, "FT": {"HUF"}, "LEI": {"RON", "MDL"},
	"TL": {"TRY"}, "R": {"ZAR"}, "RM": {"MYR"}, "RP": {"IDR"}, "NT$": {"TWD"}, "NZ$": {"NZD"}, "₱": {"PHP"}, "₫": {"VND"}, "₴": {"UAH"}, "ГРН": {"UAH"},
	"Р": {"RUB", "BYN"}, "د.إ": {"AED"}, "ر.س": {"SAR"}, "KD": {"KWD"},
}

// currencyWords gives the sign for a currency that is written out.
var currencyWords = map[string]string{"DOLLAR": "$", "DOLLARS": "$", "EUROS": "€"}

// Currencies gives the codes that a sign or code may stand for; none if it is neither.
func Currencies(sign string) []string {
	sign = strings.ToUpper(strings.TrimSuffix(sign, "."))
	sign = cmp.Or(currencyWords[sign], sign)
	if len(sign) == 3 && currencySigns[sign] == nil {
		if _, err := currency.ParseISO(sign); err == nil {
			return []string{sign}
		}
	}
	return slices.Clone(currencySigns[sign])
}

// CommonCurrencies returns the codes that all signs may stand for, or the first sign that contradicts those before it.
// It passes over texts that are no currency.
func CommonCurrencies(signs ...string) (codes []string, contradicting string) {
	for _, sign := range signs {
		own := Currencies(sign)
		switch {
		case own == nil:
		case codes == nil:
			codes = own
		default:
			if codes = slices.DeleteFunc(codes, func(code string) bool { return !slices.Contains(own, code) }); len(codes) == 0 {
				return nil, sign
			}
		}
	}
	return codes, ""
}

// signedAmount matches an amount whose only currency is a sign that several countries use. Words such as "cash" may surround it.
var signedAmount = lazyregexp.New(`^((?:[a-zA-Z-]{4,}[\s:=]+)?)(?:(\$|¥|Rs\.?)\s*(\d[\d.,' ]*?)|(\d[\d.,' ]*?)\s*(\$|¥|(?i:dollars?)))((?:\s*/\s*[a-zA-Z]+|\s+(?:per\s+\w+|[a-zA-Z-]{4,}))?)$`)

// ResolveSign replaces a sign such as $ with a currency's code, if it can stand for that currency:
// "cash $500" becomes "cash 500 USD". Any other text is returned as it is.
func ResolveSign(text, code string) string {
	m := signedAmount.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil || !slices.Contains(Currencies(m[2]+m[5]), code) {
		return text
	}
	return m[1] + m[3] + m[4] + " " + code + m[6]
}

var noCents = strings.NewReplacer(",--", "", ",-", "", ".-", "", "/-", "", " ", "")

// Price reads an amount of money, rounded to cents.
func Price(text string, style Style) (m PriceCell, err error) {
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
	m.exactCents, err = product(number, style, 100)
	m = m.Times(1)
	if style.IsUsual {
		_, strictErr := plain(number, Style{})
		m.hasUsualThousands = errors.Is(strictErr, ErrAmbiguous)
	}
	if err != nil && !errors.Is(err, ErrAmbiguous) || m.Sign != "" && Currencies(m.Sign) == nil {
		return PriceCell{}, errors.New("an amount of money, such as 1137, $1,137 or 1.137,50 EUR")
	}
	return m, err
}
