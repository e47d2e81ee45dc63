package parse

import (
	"errors"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

var (
	labs      = load("labs")
	date      = lazyregexp.New(`^(\d\d?[-/.]\d\d?[-/.](19|20)?\d\d|(19|20)\d\d[-/.]\d\d?[-/.]\d\d?)([ T].*)?$|^(\d\d?[- ])?(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*([-, ]+\d{1,4}){0,2}$`)
	pointZero = lazyregexp.New(`^(\d+[.,]0+|[\d,]+\.00?|[\d.]+,00?)$`)
	notWhole  = lazyregexp.New(`^\d+[.,]\d{1,2}$`)
	twoOfThem = lazyregexp.New(`\d{7}\D+\d{7}`)
)

// ErrShortened says that a spreadsheet has replaced digits with an exponent.
var ErrShortened = errors.New("all digits of the number, which Excel has shortened: format the column as text, enter the numbers again and save")

// Lab reads a laboratory as the code that the ledger compares. The code is empty where the
// cell says that there is no report. known is false for a name that is not in the table.
func Lab(text string) (code string, known bool) {
	if _, flag := YesNo(text); flag {
		return "", true
	}
	key := Key(text)
	if code, known = labs().byKey[key]; known {
		return strings.TrimPrefix(code, filler), true
	}
	return strings.ToUpper(key), false
}

// Report reads a report number, and the laboratory if the cell begins with one. The number is
// empty where the cell says that there is none.
func Report(text string) (lab, number string, err error) {
	if isDigits(text) {
		return "", text, nil
	}
	if yes, _ := YesNo(text); !yes {
		if lab, known := Lab(text); known {
			return lab, "", nil
		}
	}
	first := strings.IndexAny(text, digits)
	if first < 0 || date.MatchString(text) || Link(text) || twoOfThem.MatchString(text) || strings.ContainsAny(text, "*?$%") {
		return "", "", errReport
	}
	for end := min(first, signalBytesMax); end > 1 && lab == ""; end-- {
		if code := labs().byKey[Key(text[:end])]; code != "" && code != filler && (end == first || strings.Contains(" -#:", text[end:end+1]) || text[end:first] == "LG") {
			lab, text = code, strings.TrimLeft(text[end:], " -#:")
		}
	}
	if number, err = WholeNumber(numberLabel.ReplaceAllString(text, "")); err == nil && notWhole.MatchString(number) {
		err = errReport
	}
	return lab, strings.ToUpper(Key(number)), err
}

var (
	errReport   = errors.New("one report number, such as 2141438171, or an empty cell")
	numberLabel = lazyregexp.New(`^((?i:report|certificate|cert|number|no|nr)[ .:#]+)+`)
)

// WholeNumber undoes what a spreadsheet does to an identifier that it takes for a number:
// 2300000017.0 and 2.300000017E9. Where digits were lost, the error is ErrShortened.
func WholeNumber(text string) (string, error) {
	if !strings.ContainsAny(text, ".,+") {
		return text, nil
	}
	if m := exponent.FindStringSubmatch(text); m != nil {
		if places, _ := strconv.Atoi(m[3]); places != len(m[2]) {
			return "", ErrShortened
		}
		return m[1] + m[2], nil
	}
	if pointZero.MatchString(text) && !grouped.MatchString(text) {
		return text[:strings.LastIndexAny(text, ".,")], nil
	}
	return text, nil
}
