// Package telling describes what the ledger holds in words for people: goods, origins,
// events, holders and times. Reports, forms, screening and pages all take their wording
// from here, and the word for a single choice from [vocabulary.Word].
package telling

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// Date writes unix milliseconds as a day in UTC, for tables: 2026-12-19.
func Date(ms uint64) string { return formatTime(ms, "2006-01-02") }

// Day is Date for a sentence: 19 December 2026.
func Day(ms uint64) string { return DayIn("", ms) }

// DayIn is Day as a country writes it: December 19, 2026 in the United States.
func DayIn(country string, ms uint64) string { return formatTime(ms, DayLayout(country)) }

// DayLayout returns the layout of DayIn for [time.Time.Format].
func DayLayout(country string) string {
	if InUnitedStates(country) {
		return "January 2, 2006"
	}
	return "2 January 2006"
}

// InUnitedStates reports whether an ISO 3166-1 code is that of the United States or one of its territories.
func InUnitedStates(country string) bool {
	return slices.Contains([]string{"US", "PR", "GU", "VI", "AS", "MP"}, country)
}

// Moment writes unix milliseconds to the second, in UTC.
func Moment(ms uint64) string { return formatTime(ms, "2006-01-02 15:04:05 UTC") }

func formatTime(ms uint64, layout string) string {
	return time.UnixMilli(int64(ms)).UTC().Format(layout)
}

// List joins words as a sentence does: a, b and c.
func List(words []string, conjunction string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}

// Count writes a number with a noun whose plural ends in s: 1 line, 2 lines.
func Count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// Country gives the English name for an ISO 3166-1 code; any other text stays as it is.
func Country(code string) string {
	region, err := language.ParseRegion(code)
	if err != nil {
		return code
	}
	return cmp.Or(display.English.Regions().Name(region), code)
}

// joinWords joins the words that are not empty.
func joinWords(words ...string) string {
	text := make([]byte, 0, 128)
	for _, word := range words {
		for field := range strings.FieldsSeq(word) {
			if len(text) > 0 {
				text = append(text, ' ')
			}
			text = append(text, field...)
		}
	}
	return string(text)
}

// joinCommas joins the texts that are not empty.
func joinCommas(texts []string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), ", ")
}

// Declared is the word for a choice, or "" if none was made.
func Declared(choice protoreflect.Enum) string {
	if choice.Number() == 0 {
		return ""
	}
	return vocabulary.Word(choice)
}

// Capital begins a text with a capital letter.
func Capital(text string) string {
	_, size := utf8.DecodeRuneInString(text)
	if second, _ := utf8.DecodeRuneInString(text[size:]); unicode.IsUpper(second) { // a name such as "eBay"
		return text
	}
	return strings.ToUpper(text[:size]) + text[size:]
}

func addOnce(list []string, texts ...string) []string {
	for _, text := range texts {
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}
