package sheet

import (
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// A workbook stores a date as a count of days, and only the cell's format says that the number is a date. The order in
// which a format shows day and month depends on the reader's computer, so it is never used.

// isBuiltInDate reports whether a built-in format shows a date (ECMA-376, part 1, section 18.8.30). A few East Asian
// formats show a time in some languages, and dateText tells those cells apart by their value.
func isBuiltInDate(id int) bool {
	isWestern := id >= 14 && id <= 17 || id == 22
	isEastAsian := id >= 27 && id <= 31 || id >= 34 && id <= 36 || id >= 50 && id <= 58
	isThai := id >= 71 && id <= 74 || id == 77 || id == 81
	return isWestern || isEastAsian || isThai
}

var (
	// elapsedTime matches the field of a duration, such as [h].
	elapsedTime = lazyregexp.New(`(?i)\[(h+|m+|s+)]`)
	// notAField matches what has a field's letters or digits without being a field: padding, "General", the half of
	// the day, and fractions of a second.
	notAField = lazyregexp.New(`[_*].|general|am/pm|\.0+`)
)

// isDateCode reports whether a custom format shows a day, a month or a year.
func isDateCode(code string) bool {
	if elapsedTime.MatchString(code) {
		return false
	}
	fields := notAField.ReplaceAllString(strings.ToLower(formatLiteral.ReplaceAllString(code, " ")), " ")
	for section := range strings.SplitSeq(fields, ";") {
		showsNumber := strings.ContainsAny(section, "0#?")
		showsMonth := strings.Contains(section, "m") && !strings.ContainsAny(section, "hs") // beside these, m is the minute
		if !showsNumber && (showsMonth || strings.ContainsAny(section, "dy")) {
			return true
		}
	}
	return false
}

// daysMax is the count of the first day of the year 10000, which no spreadsheet program shows.
const daysMax = 2_958_466

// dateText returns a stored count of days as "2026-12-03", or as "2026-12-03 14:30:00" if it has a time.
// A count below 1 is a time alone. A number that is no date stays as it is stored.
func dateText(stored string, date1904 bool) string {
	days, err := strconv.ParseFloat(strings.TrimSpace(stored), 64)
	if isDate := err == nil && days > 0 && days < daysMax; !isDate {
		return stored
	}
	moment, _ := excelize.ExcelDateToTime(days, date1904) // It fails only for a negative count.
	moment = moment.Round(time.Second)
	switch {
	case days < 1:
		return moment.Format(time.TimeOnly)
	case moment.Equal(moment.Truncate(24 * time.Hour)):
		return moment.Format(time.DateOnly)
	}
	return moment.Format(time.DateTime)
}
