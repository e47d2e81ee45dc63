package sheet

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// formatSection is one of the parts of a number format that semicolons separate (ECMA-376, part 1, section 18.8.31).
type formatSection struct {
	comparison string // such as ">=", if the section has a condition
	limit      float64

	digits        string // the placeholders, such as "#,##0.00," or "@"
	before, after string // the text around the digits
	hasCurrency   bool   // it has a currency in brackets, such as [$kr-41D]
	// isPattern marks a time, a percentage, or a code with text between its digits. excelize shows those.
	isPattern bool
}

var (
	formatToken     = lazyregexp.New(`(?s)"[^"]*"?|\[[^]]*]|[\\_*].|(?i:general)|@|\.?[0#?][0#?.,]*(?:[Ee][-+]0+|(?: [0#?]+)?/[\d#?]+)?|.`)
	formatCondition = lazyregexp.New(`^\[([<>=]{1,2}) *(-?[\d.]+)]$`)
)

// formatSections are those for positive numbers, negative numbers, zero and text, unless they have conditions.
type formatSections []formatSection

func parseSections(code string) formatSections {
	sections := formatSections{{}}
	for _, token := range formatToken.FindAllString(code, -1) {
		if token == ";" {
			sections = append(sections, formatSection{})
		} else {
			sections[len(sections)-1].add(token)
		}
	}
	return sections
}

func (s *formatSection) add(token string) {
	literal := ""
	switch condition := formatCondition.FindStringSubmatch(token); {
	case condition != nil:
		s.comparison = condition[1]
		s.limit, _ = strconv.ParseFloat(condition[2], 64) // A limit that is no number counts as 0.
	case strings.HasPrefix(token, "[$"):
		literal, _, _ = strings.Cut(strings.TrimSuffix(token[2:], "]"), "-") // The hyphen precedes a language.
		s.hasCurrency = s.hasCurrency || literal != ""
	case token[0] == '[', token[0] == '_', token[0] == '*': // a color, or padding
	case token[0] == '"':
		literal = strings.Trim(token, `"`)
	case token[0] == '\\':
		literal = token[1:]
	case strings.ContainsAny(token, "0#?@"), strings.EqualFold(token, "general"):
		s.isPattern = s.isPattern || s.digits != ""
		s.digits += token
	case token == "%", token == ":", s.digits == "" && strings.Contains("hHmMsS", token):
		s.isPattern = true
	default:
		literal = token
	}
	if s.digits == "" {
		s.before += literal
	} else {
		s.after += literal
	}
}

// of returns the section that shows a number.
func (sections formatSections) of(value float64) formatSection {
	for i, s := range sections[:min(len(sections), 3)] {
		isLast := i == min(len(sections), 3)-1 || sections[i+1].digits == "@"
		fits := isLast
		switch {
		case s.comparison != "":
			fits = value < s.limit && strings.Contains(s.comparison, "<") || value > s.limit && strings.Contains(s.comparison, ">") ||
				value == s.limit && strings.Contains(s.comparison, "=")
		case i == 0:
			fits = isLast || value > 0 || value == 0 && (len(sections) == 2 || sections[2].digits == "@")
		case i == 1:
			fits = isLast || value < 0
		}
		if fits {
			return s
		}
	}
	return formatSection{digits: "General"}
}

var (
	// magnitude matches the letter that says by how much a format has divided a number, as in $12K.
	magnitude = lazyregexp.New(`^(?i:k|m|mm|mn|mio\.?|b|bn|tsd\.?|thousands?|millions?)(?: |$)`)
	// pieceWord matches a unit that adds nothing to a count.
	pieceWord = lazyregexp.New(`^(?i:pcs?|pieces?|ea|each|units?|items?|nos|st|stk|stück|stuks|x)\.?$`)
)

// typed returns a stored number as a person would type what the section shows, but with all digits and with its sign.
// It reports false if the section adds no unit, currency or scale.
func (s formatSection) typed(stored string, value float64) (text string, ok bool) {
	const signs = " \u00a0-–+()"
	before, after := strings.Trim(s.before, signs), strings.Trim(s.after, signs)
	switch {
	case s.isPattern:
		return "", false
	case s.digits == "": // A word such as "sold" stands in place of the number. A dash stands for zero.
		isWord := strings.ContainsFunc(before, unicode.IsLetter) && !strings.ContainsAny(s.before, "-–")
		return before, isWord
	}

	// Text beside a whole number may be part of a stock number, such as R0012 or 12-A.
	isAmount := s.hasCurrency || strings.ContainsAny(s.digits, ".,/")
	if !isAmount {
		isCode := strings.HasPrefix(s.digits, "00") || strings.HasSuffix(s.before, "-") && value > 0
		isUnit := len(before) > 1 && (parse.Currencies(before) != nil || parse.MassUnit(before) != "")
		if isCode || !isUnit && !strings.ContainsFunc(before, isCurrencySign) {
			before = ""
		}
		if strings.HasPrefix(s.after, "-") {
			after = ""
		}
	}
	if before == "" && !strings.Contains(s.digits, ".") && pieceWord.MatchString(after) {
		after = ""
	}

	// Each comma after the last digit divides by a thousand.
	commas := len(s.digits) - len(strings.TrimRight(s.digits, ","))
	if letter := magnitude.FindString(after); commas > 0 && letter != "" {
		commas, after = 0, after[len(letter):]
	}
	if commas > 0 {
		divided, _ := strconv.ParseFloat(strconv.FormatFloat(value/math.Pow(1000, float64(commas)), 'g', 15, 64), 64) // without binary noise
		stored = strconv.FormatFloat(divided, 'f', -1, 64)
	}

	if slices.Contains(parse.Currencies(before), after) { // such as $90 CAD
		before = ""
	}
	if before != "" && after != "" && after[0] != '/' {
		before += " "
	}
	unit := before + after
	if unit != "" && unit != "%" {
		unit = " " + unit
	}
	return stored + unit, unit != "" || commas > 0
}

func isCurrencySign(r rune) bool { return unicode.Is(unicode.Sc, r) }
