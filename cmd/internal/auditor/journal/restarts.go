package journal

import (
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditalarm"
)

// alarmReturnsWithin is how long a restarted watch may need to raise an alarm again, because its timers start anew.
const alarmReturnsWithin = auditalarm.IdleAge + time.Minute

// joinProblems makes one problem of the parts that restarts of the watch have cut it into.
func (h *History) joinProblems() {
	type subject struct{ alarm, source string }
	var joined []Problem
	latest := map[subject]int{} // indexes into joined
	for _, p := range h.Problems {
		key := subject{p.Alarm, p.Source}
		at, isKnown := latest[key]
		switch {
		case !isKnown || !h.continues(joined[at], p):
			latest[key] = len(joined)
			joined = append(joined, p)
		case !p.Until.Before(joined[at].Until):
			joined[at].Until, joined[at].Ended = p.Until, p.Ended
		}
	}
	h.Problems = joined
}

// continues reports whether no watch saw a problem end, and a later watch found it again as soon as it could.
func (h *History) continues(first, next Problem) bool {
	pause := Span{first.Until, next.From}
	switch {
	case first.Ended:
		return false
	case first.Alarm == "":
		return h.watchedIn(pause) <= recoveredAfter
	case first.Alarm == string(auditalarm.EntriesLost) && pause.Until.Sub(pause.From) > auditalarm.LossAlarmLasts:
		return false // the first alarm has expired, so the next one is about another recovery
	case first.Alarm == string(auditalarm.WitnessBlocked) && h.hasConsentIn(pause):
		return false // the consent has ended the first alarm
	case first.Alarm == string(auditalarm.WitnessRefused), first.Alarm == string(auditalarm.Backdated):
		return false // a restart ends these alarms, so the next one is about another incident
	}
	return h.watchedIn(pause) <= alarmReturnsWithin
}

// hasConsentIn reports whether the witness gave up a checkpoint in a span.
func (h *History) hasConsentIn(span Span) bool {
	return slices.ContainsFunc(h.Notes, func(n Note) bool {
		isConsent := n.Kind == WitnessGaveUpCheckpoint || n.Kind == WitnessFollowedRecovery
		return isConsent && !n.At.Before(span.From) && !n.At.After(span.Until)
	})
}

// watchedIn returns how much of a span was watched.
func (h *History) watchedIn(span Span) (total time.Duration) {
	first, _ := slices.BinarySearchFunc(h.Watched, span.From, func(s Span, t time.Time) int { return s.Until.Compare(t) })
	for _, s := range h.Watched[first:] {
		if !s.From.Before(span.Until) {
			break
		}
		before, after := max(span.From.Sub(s.From), 0), max(s.Until.Sub(span.Until), 0)
		total += max(s.Until.Sub(s.From)-before-after, 0)
	}
	return total
}
