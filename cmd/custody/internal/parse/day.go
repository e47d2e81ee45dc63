package parse

import (
	"errors"
	"time"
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
