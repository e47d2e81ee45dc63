package cli

import (
	"testing"
	"time"
)

func TestDeadline(t *testing.T) {
	now := time.Date(2026, 11, 23, 18, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Time{
		"14d":                  now.AddDate(0, 0, 14),
		"36h":                  now.Add(36 * time.Hour),
		"90m":                  now.Add(90 * time.Minute),
		"2027-01-31":           time.Date(2027, 1, 31, 23, 59, 59, 999e6, time.UTC),
		"2027-01-31T18:00:00Z": time.Date(2027, 1, 31, 18, 0, 0, 0, time.UTC),
	} {
		if got, err := Deadline(now, text); err != nil || !got.Equal(want) {
			t.Errorf("%q: %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "d", "0d", "-1d", "1.5d", "0h", "-5h", "tomorrow", "2027-02-29", "31.01.2027", "99999d"} {
		if got, err := Deadline(now, text); err == nil {
			t.Errorf("%q reads as %v", text, got)
		}
	}
}

func TestDueDateIsTheSameAllDay(t *testing.T) {
	for offset := -11; offset <= 14; offset++ {
		for hour := range 24 {
			now := time.Date(2026, 12, 29, hour, 59, hour, 0, time.FixedZone("", offset*3600))
			want, _ := DueDate(now, "2026-12-30")
			if got, err := DueDate(now, "1d"); err != nil || !got.Equal(want) || !got.After(now) {
				t.Errorf("1d from %v = %v, %v; want %v", now, got, err, want)
			}
		}
	}
}
