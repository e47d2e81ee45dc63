package report

import (
	"slices"
	"time"
)

// Step is the unit of time in which entries are counted.
type Step string

// The steps. A week begins on Monday.
const (
	Second Step = "second"
	Minute Step = "minute"
	Hour   Step = "hour"
	Day    Step = "day"
	Week   Step = "week"
	Month  Step = "month"
	Year   Step = "year"
)

const day = 24 * time.Hour

// stepFor returns the smallest step that divides a period into about a hundred parts at most.
func stepFor(period Span) Step {
	switch length := period.Duration(); {
	case length <= 100*time.Second:
		return Second
	case length <= 100*time.Minute:
		return Minute
	case length <= 100*time.Hour:
		return Hour
	case length <= 100*day:
		return Day
	case length <= 300*day:
		return Week
	case length <= 3000*day:
		return Month
	}
	return Year
}

// next returns the first beginning of a step after a time in UTC.
func (s Step) next(t time.Time) time.Time {
	switch s {
	case Month:
		return time.Date(t.Year(), t.Month()+1, 1, 0, 0, 0, 0, time.UTC)
	case Year:
		return time.Date(t.Year()+1, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	// Truncate counts from the zero time, which is a Monday.
	length := map[Step]time.Duration{Second: time.Second, Minute: time.Minute, Hour: time.Hour, Day: day, Week: 7 * day}[s]
	return t.Truncate(length).Add(length)
}

func newEntries(period Span) Entries {
	e := Entries{Step: stepFor(period)}
	for from := period.From; from.Before(period.Until); from = e.Step.next(from) {
		e.Buckets = append(e.Buckets, Bucket{Span: Span{from, earlier(e.Step.next(from), period.Until)}})
	}
	return e
}

// count adds an entry, if it was recorded in the period.
func (e *Entries) count(at time.Time) {
	i, found := slices.BinarySearchFunc(e.Buckets, at, func(b Bucket, at time.Time) int {
		if b.contains(at) {
			return 0
		}
		return b.From.Compare(at)
	})
	if found {
		e.Buckets[i].Entries++
		e.Total++
	}
}
