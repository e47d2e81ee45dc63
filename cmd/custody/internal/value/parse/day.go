package parse

import (
	"cmp"
	"errors"
	"strconv"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// DayStart parses a date and returns its first millisecond in UTC, in Unix time.
func DayStart(text string) (uint64, error) {
	day, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return 0, errors.New("expected a day such as 2027-01-31")
	}
	return uint64(day.UnixMilli()), nil
}

// DayEnd is like DayStart, but returns the last millisecond.
func DayEnd(text string) (uint64, error) {
	start, err := DayStart(text)
	return start + uint64(24*time.Hour/time.Millisecond) - 1, err
}

var (
	numericDay = lazyregexp.New(`^(\d{1,2})([./-])(\d{1,2})[./-](\d{4}|\d\d)$`)
	dayLayouts = []string{"2006-1-2", "2006/1/2", "2 Jan 2006", "2-Jan-2006", "2-Jan-06", "2 January 2006", "Jan 2, 2006", "January 2, 2006"}
)

// Excel's serial numbers of the first days of 1970 and 2100.
const (
	serialDayMin = 25569
	serialDayMax = 73051
)

// DayOrder says which number of a date such as 3/4/2026 is the day.
type DayOrder uint8

// The orders. Both together mean that dates contradict each other.
const (
	DayFirst DayOrder = 1 << iota
	MonthFirst
)

// OrderShown returns the order that a date proves, or 0.
func OrderShown(text string) DayOrder {
	m := numericDay.FindStringSubmatch(text)
	switch {
	case m == nil:
		return 0
	case len(m[3]) == 2 && m[3] > "12":
		return MonthFirst
	case len(m[1]) == 2 && m[1] > "12", m[2] == ".":
		return DayFirst
	}
	return 0
}

// Day reads a date as lists write it, and returns its noon in UTC. One that can be read in two ways needs an order.
func Day(text string, order DayOrder) (time.Time, error) {
	if len(text) > 10 && text[4] == '-' {
		text = text[:10] // without the time
	}
	if days, err := strconv.ParseFloat(text, 64); err == nil && days >= serialDayMin && days < serialDayMax {
		return time.Date(1899, time.December, 30+int(days), 12, 0, 0, 0, time.UTC), nil
	}
	layouts := dayLayouts
	if m := numericDay.FindStringSubmatch(text); m != nil {
		text = m[1] + "/" + m[3] + "/" + m[4]
		switch order = cmp.Or(OrderShown(m[0]), order); {
		case order == DayFirst || m[1] == m[3]:
			layouts = []string{"2/1/2006", "2/1/06"}
		case order == MonthFirst:
			layouts = []string{"1/2/2006", "1/2/06"}
		}
	}
	for _, layout := range layouts {
		if day, err := time.Parse(layout, text); err == nil {
			return day.Add(12 * time.Hour), nil
		}
	}
	return time.Time{}, errors.New("a day that cannot be read in two ways, such as 2026-03-02")
}
