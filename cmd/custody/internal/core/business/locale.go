package business

import (
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Locale returns the conventions of the business's country. It asks no node.
func (s *Business) Locale() format.Locale { return book.LocaleOf(s.Book) }

// Signs returns the locale that writes the prices in a sentence: $1,500 on the page, and 1500 USD elsewhere.
func (s *Business) Signs() format.Locale {
	if s.WithSigns {
		return s.Locale()
	}
	return ""
}

// Day formats a date for use in a sentence.
func (s *Business) Day(t time.Time) string {
	if s.WithSigns {
		return s.Locale().DayText(format.ISODay(t))
	}
	return format.ISODay(t)
}

// DayIn formats a date of the form 2027-01-31 for a locale that Signs has returned.
func DayIn(signs format.Locale, date string) string {
	if signs == "" {
		return date
	}
	return signs.DayText(date)
}

// MomentLayout is the time layout of a date with hours and minutes.
const MomentLayout = "2006-01-02 15:04"

// When formats a past time, given in Unix milliseconds: "today at 04:17", "on 3 December 2026".
func (n Namer) When(ms uint64) string {
	text, near := n.moment(time.UnixMilli(int64(ms)))
	if near {
		return text
	}
	return "on " + text
}

// Deadline formats a time by which something is due.
func (n Namer) Deadline(t time.Time) string {
	text, near := n.moment(t)
	// A day that was typed ends at midnight in UTC, which is the next day further east.
	if ms := uint64(t.UnixMilli()); !near && telling.Date(ms) != telling.Date(ms+1) {
		return n.locale.DayOf(ms)
	}
	return text
}

// moment formats a time. near reports that it is yesterday, today or tomorrow; the text then has the time of day.
func (n Namer) moment(t time.Time) (text string, near bool) {
	t = t.In(n.At.Location())
	for i, day := range []string{"yesterday", "today", "tomorrow"} {
		if other := n.At.AddDate(0, 0, i-1); other.Year() == t.Year() && other.YearDay() == t.YearDay() {
			return day + " at " + n.locale.Clock(t), true
		}
	}
	return n.locale.Day(t), false
}
