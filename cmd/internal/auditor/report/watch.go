package report

import (
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
)

// watchOf cuts an auditor's record to a period.
func watchOf(record Record, period Span) Watch {
	w := Watch{HasJournal: record.Journal != nil, Outages: []Problem{}, Alarms: []Problem{}, Notes: []Note{}, OpenFinding: record.OpenFinding}
	history := record.Journal
	if history == nil {
		history = &journal.History{}
	}
	w.NotWatched = gaps(history.Watched, period)

	for _, p := range history.Problems {
		overlaps := period.contains(p.From) || p.From.Before(period.From) && p.Until.After(period.From)
		if !overlaps {
			continue
		}
		problem := Problem{
			Span:  Span{later(p.From, period.From), earlier(p.Until, period.Until)},
			Alarm: p.Alarm, Source: p.Source, Detail: p.Detail, Ended: p.Ended && !p.Until.After(period.Until),
		}
		if p.Alarm == "" {
			w.Outages = append(w.Outages, problem)
		} else {
			w.Alarms = append(w.Alarms, problem)
		}
	}
	for _, n := range history.Notes {
		if period.contains(n.At) || isFault(n.Kind) && n.At.After(period.From) {
			w.Notes = append(w.Notes, Note(n))
		}
	}
	for _, around := range history.Unreadable {
		if around.Until.IsZero() || around.Until.After(period.From) {
			w.UnreadableLines++
		}
	}
	return w
}

func isFault(kind journal.Kind) bool {
	return kind == journal.Finding || kind == journal.WitnessRefusedHistory
}

// gaps returns the parts of a period that no span covers. The spans are in order, and do not overlap.
func gaps(covered []journal.Span, period Span) []Span {
	found := []Span{}
	from := period.From
	for _, s := range covered {
		if until := earlier(s.From, period.Until); until.After(from) {
			found = append(found, Span{from, until})
		}
		from = later(from, s.Until)
	}
	if period.Until.After(from) {
		found = append(found, Span{from, period.Until})
	}
	return found
}
