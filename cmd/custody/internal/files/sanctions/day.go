package sanctions

import (
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

var reportDate = lazyregexp.New(`(?i)^report date:?\s*(.+)`)

// dayInTable returns a table's day of publication as it is written, or "". The UK writes the day above the header,
// and the EU in a column.
func dayInTable(s *sheet.Sheet, header sheet.Row) string {
	for row := range s.Rows {
		if row.Line > header.Line {
			if at := slices.IndexFunc(header.Cells, hasKey("filegenerationdate")); at >= 0 {
				return row.Cell(at)
			}
			break
		}
		if m := reportDate.FindStringSubmatch(words.Join(" ", row.Cells...)); m != nil {
			return m[1]
		}
	}
	return ""
}

// dayOf returns the day of a file, and a note if a day was not taken. The day that the file gives outranks the user's,
// which may be that of the download.
func (s Source) dayOf(written string, now time.Time) (day, note string) {
	if written == "" {
		return s.Day, ""
	}
	published, err := parse.Day(written, parse.DayFirst)
	if day = published.Format(time.DateOnly); err != nil || !isDayOfPublication(day, now) {
		return s.Day, fmt.Sprintf("The file's date %.40q is no day up to today, and is not used.", written)
	}
	if s.Day != "" && s.Day != day {
		note = fmt.Sprintf("The file says that it is of %s, so that day is used instead of %s.", day, s.Day)
	}
	return day, note
}

// isDayOfPublication reports whether a text is a day, such as 2026-03-01, that has begun somewhere.
func isDayOfPublication(text string, now time.Time) bool {
	day, err := time.Parse(time.DateOnly, text)
	return err == nil && !day.After(now.AddDate(0, 0, 1))
}
