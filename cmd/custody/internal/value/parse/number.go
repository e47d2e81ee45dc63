package parse

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger"
)

// Marks is a set of decimal marks.
type Marks uint8

// The decimal marks.
const (
	Point Marks = 1 << iota
	Comma
)

func markOf(c byte) Marks {
	if c == ',' {
		return Comma
	}
	return Point
}

// Style says how a column writes a number such as 1.250, which does not show it itself.
type Style struct {
	Decimal, Thousands Marks
	Unit               string // of cells that name none
	// IsUsual says that Thousands is only what is usual for money. See PriceCell.CheckIn.
	IsUsual bool
}

// StylesByMark has the style for each answer to the question which mark stands before decimals.
var StylesByMark = map[string]Style{"point": {Decimal: Point, Thousands: Comma}, "comma": {Decimal: Comma, Thousands: Point}}

// Shown is what some cells prove of their decimal mark.
type Shown struct {
	Decimal     Marks
	threePlaces bool
}

// Add takes in a cell.
func (s *Shown) Add(text string) {
	if len(text) < 30 && strings.ContainsAny(text, ".,") {
		mark, places := MarkShown(text)
		s.Decimal |= mark
		s.threePlaces = s.threePlaces || places == 3
	}
}

// AmountStyle returns the style for amounts in a file with such cells and a separator.
func (s Shown) AmountStyle(separator string) Style {
	const both = Point | Comma
	switch {
	case s.Decimal == 0 && separator == ",":
		return Style{Thousands: Comma, IsUsual: true}
	case s.Decimal == 0, s.Decimal == both:
		return Style{}
	case s.threePlaces:
		return Style{Decimal: s.Decimal, Thousands: both &^ s.Decimal}
	}
	return Style{Thousands: both &^ s.Decimal}
}

// ErrAmbiguous says that a mark before three digits is in neither set of the Style.
var ErrAmbiguous = errors.New("a number that cannot be read in two ways")

var (
	errNumber = errors.New("a number")
	units     = load("units")
	grouped   = lazyregexp.New(`^[1-9]\d{0,2}((\.\d{3})+|(,\d{3})+|( \d{3})+|('\d{3})+|(,\d\d)+,\d{3})$`) // the last as in India
	fraction  = lazyregexp.New(`^(?:(\d{1,3})[ -]+)?([1-9])/(\d{1,2})$`)
	exponent  = lazyregexp.New(`^(\d)(?:[.,](\d+))?[Ee]([-+]?\d{1,3})$`)
	lookalike = strings.NewReplacer("’", "'", "⁄", "/", "٫", ".", "−", "-")
)

// Unit gives the unit that a word names: ct, pt, g, momme, mm or pcs; else "".
func Unit(word string) string { return units().byKey[Key(word)] }

// split separates a number from the signs and words around it.
func split(text string) (number, around string) {
	if isPlain(text) {
		return text, ""
	}
	if strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) {
		if at := strings.IndexFunc(text, func(r rune) bool { return unicode.Is(unicode.No, r) }); at > 0 {
			text = text[:at] + " " + text[at:] // 1½ is not 11/2
		}
		text = lookalike.Replace(norm.NFKC.String(text))
	}
	from, to := strings.IndexAny(text, digits), strings.LastIndexAny(text, digits)+1
	if from < 0 {
		return "", text
	}
	// The point of ".67" belongs to the number; that of "Rs.500" does not.
	if from > 0 && strings.Contains(".,", text[from-1:from]) && (from == 1 || strings.Contains(" $", text[from-2:from-1])) {
		from--
	}
	return text[from:to], strings.TrimSpace(strings.TrimPrefix(text[:from], "+") + text[to:])
}

const digits = "0123456789"

func isDigits(text string) bool {
	for _, c := range []byte(text) {
		if c < '0' || c > '9' {
			return false
		}
	}
	return true
}

// isPlain tells whether a number reads the same in every style, as most do: 57 or 6.48, but not 1.250.
func isPlain(text string) bool {
	whole, decimals, hasPoint := strings.Cut(text, ".")
	return whole != "" && isDigits(whole) && (!hasPoint || decimals != "" && len(decimals) != 3 && isDigits(decimals))
}

// MarkShown gives the decimal mark that a cell proves, and how many digits follow it.
func MarkShown(text string) (mark Marks, places int) {
	number, _ := split(text)
	at := strings.LastIndexAny(number, ".,")
	if at < 0 || len(number)-at == 4 && grouped.MatchString(number) {
		return 0, 0
	}
	return markOf(number[at]), len(number) - at - 1
}

// plain rewrites a number as digits with at most one point.
func plain(number string, style Style) (string, error) {
	if isPlain(number) {
		return number, nil
	}
	if strings.ContainsAny(number, "Ee") && exponent.MatchString(number) {
		value, err := strconv.ParseFloat(strings.Replace(number, ",", ".", 1), 64)
		return strconv.FormatFloat(value, 'f', -1, 64), err
	}
	whole, decimals := number, ""
	if at := strings.LastIndexAny(number, ".,"); at >= 0 {
		mark, once := markOf(number[at]), strings.IndexByte(number, number[at]) == at
		either := once && len(number)-at == 4 && grouped.MatchString(number)
		if either && (style.Decimal|style.Thousands)&mark == 0 {
			return "", ErrAmbiguous
		}
		if once && (!either || style.Decimal&mark != 0) {
			whole, decimals = cmp.Or(number[:at], "0"), number[at+1:]
		}
	}
	if !isDigits(whole) && grouped.MatchString(whole) {
		whole = Key(whole)
	}
	if whole == "" || !isDigits(whole) || !isDigits(decimals) {
		return "", errNumber
	}
	return strings.TrimSuffix(whole+"."+decimals, "."), nil
}

// scaled gives a number times a factor. exact tells that this is a whole number but for the
// noise of binary floating point, as in 0.07000000000000001.
func scaled(number string, style Style, factor float64) (_ uint64, exact bool, _ error) {
	value, err := product(number, style, factor)
	if err != nil {
		return 0, false, err
	}
	return uint64(math.Round(value)), math.Abs(value-math.Round(value)) <= value*1e-7, nil
}

// product is like scaled, but does not round.
func product(number string, style Style, factor float64) (float64, error) {
	text, err := plain(number, style)
	if err != nil {
		return 0, err
	}
	value, err := strconv.ParseFloat(text, 64)
	if value *= factor; err != nil || value > 1<<53 {
		return 0, errNumber
	}
	return value, nil
}

var microgramsPer = map[string]float64{"ct": MicrogramsPerCarat, "pt": MicrogramsPerCarat / 100, "g": 1e6, "momme": 3.75e6}

// Weight reads carats, points, momme, and grams with their multiples.
func Weight(text string, style Style) (micrograms uint64, err error) {
	number, around := split(text)
	unit := cmp.Or(style.Unit, "ct")
	if around != "" {
		found, unknown := units().scan(Words(around))
		if unknown > 0 && slices.Contains([]string{"kg", "mg"}, MassUnit(around)) {
			return Mass(text, style)
		}
		if unknown > 0 || len(found) > 1 || strings.ContainsFunc(around, isSign) {
			return 0, errWeight
		}
		unit = cmp.Or(strings.Join(found, ""), unit)
	}
	if strings.Contains(number, "/") {
		number, style = divide(number), Style{Decimal: Point}
	}
	micrograms, exact, err := scaled(number, style, microgramsPer[unit])
	switch {
	case errors.Is(err, ErrAmbiguous):
		return 0, err
	case err != nil || !exact || micrograms == 0 || micrograms > ledger.MassMicrogramsMax:
		return 0, errWeight
	}
	return micrograms, nil
}

func isSign(r rune) bool { return (unicode.IsPunct(r) || unicode.IsSymbol(r)) && r != '.' && r != '~' }

var errWeight = errors.New("carats as one number above 0, such as 1.01, 3/4 or 50 pts, exact to one microgram")

// divide writes a proper fraction as a decimal number, and anything else as "".
func divide(number string) string {
	m := fraction.FindStringSubmatch(number)
	if m == nil {
		return ""
	}
	var parts [3]float64
	for i := range parts {
		parts[i], _ = strconv.ParseFloat(m[i+1], 64) // a missing whole part is 0
	}
	if parts[1] >= parts[2] {
		return ""
	}
	return strconv.FormatFloat(parts[0]+parts[1]/parts[2], 'f', -1, 64)
}

// Count reads a number of pieces, in which a comma stands between thousands.
func Count(text string) (uint32, error) { return CountIn(text, Style{Thousands: Comma}) }

// CountIn reads a number of pieces in a style.
func CountIn(text string, style Style) (uint32, error) {
	number, around := split(text)
	count, exact, err := scaled(number, style, 1)
	if err != nil || !exact || count > ledger.PiecesMax || around != "" && (Unit(around) != "pcs" || around[0] == '-') {
		return 0, fmt.Errorf("a whole number of pieces up to %d, in digits only", ledger.PiecesMax)
	}
	return uint32(count), nil
}

// small is the style of numbers that never reach a thousand.
var small = Style{Decimal: Point | Comma}

// Length reads millimetres.
func Length(text string) (micrometres uint32, err error) {
	number, around := split(text)
	value, _, err := scaled(number, small, 1_000)
	if err != nil || value >= 1_000_000 || around != "" && (Unit(around) != "mm" || around[0] == '-') {
		return 0, errors.New("millimetres as a number below 1000, such as 6.48")
	}
	return uint32(value), nil
}

var (
	minusSigns = strings.NewReplacer("-", "", "−", "", "(", "", ")", "")
	innerMinus = lazyregexp.New(`\d.*[-−()].*\d`)
)

// CutMinus reads -5, $-5, 5- and (5) as negative, but neither 5,- nor the range 5-6.
func CutMinus(text string) (rest string, isNegative bool) {
	text = strings.TrimSuffix(strings.TrimSuffix(strings.TrimLeft(text, "'+"), ",-"), ".-")
	if innerMinus.MatchString(text) {
		return text, false
	}
	rest = minusSigns.Replace(text)
	return strings.TrimSpace(rest), rest != text
}

// Rate reads a percentage of an amount, such as 20% or 12,5. Without its sign, a number below 1 is ErrAmbiguous,
// because spreadsheets store 20% as 0.2.
func Rate(text string) (permyriad uint64, err error) {
	number, around := split(text)
	permyriad, _, err = scaled(number, small, 100)
	switch {
	case err != nil || permyriad > 10_000 || around != "" && around != "%":
		return 0, errors.New("a percentage up to 100, such as 20%")
	case around == "" && permyriad > 0 && permyriad < 100:
		return 0, ErrAmbiguous
	}
	return permyriad, nil
}

// Percent reads a proportion of a stone: 61.8%, 61.8, or 0.618 as spreadsheets store it.
func Percent(text string) (permyriad uint32, err error) {
	number, around := split(text)
	value, _, err := scaled(number, small, 100)
	if err == nil && value < 100 && around == "" {
		value, _, err = scaled(number, small, 10_000)
	}
	if err != nil || value >= 100_000 || around != "" && around != "%" {
		return 0, errors.New("percent as a number, such as 61.5")
	}
	return uint32(value), nil
}

// Measurements reads length, width and height, as in 6.50x6.52x4.01 or 6.50-6.52*4.01. What is
// not given is 0. A range alone, as of a parcel, is ErrNoWord.
func Measurements(text string) (micrometres [3]uint32, err error) {
	expected := errors.New("length, width and height in millimetres, such as 6.50x6.52x4.01")
	parts := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("xX×х*|/-–—~", r) })
	if len(parts) == 1 && len(strings.Fields(text)) == 3 {
		parts = strings.Fields(text)
	}
	if len(parts) > len(micrometres) {
		return micrometres, expected
	}
	for i, part := range parts {
		if Empty(part) {
			continue
		}
		if micrometres[i], err = Length(part); err != nil {
			return [3]uint32{}, expected
		}
	}
	if len(parts) == 2 && !strings.ContainsAny(text, "xX×х*|") {
		return [3]uint32{}, ErrNoWord
	}
	return micrometres, nil
}
