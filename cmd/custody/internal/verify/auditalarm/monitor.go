// Package auditalarm decides when a watching audit needs a person, although it has found nothing false.
//
// The audit calls Observe after each round. Alarms depends only on those rounds and on the auditor's own clock, so
// an alarm is also raised while a round hangs, and a node cannot prevent one by signing a time in the future.
package auditalarm

import (
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/audit"
)

// IdleAge is the least time that an idle ledger may go without a new checkpoint. Nodes sign the checkpoint of an idle
// ledger again every five minutes, and may miss a turn.
const IdleAge = 15 * time.Minute

// Limits say how long a problem may last before it raises an alarm.
type Limits struct {
	CheckpointAge time.Duration
	Silence       time.Duration
}

// Kind is the code of an alarm.
type Kind string

// The kinds of alarms.
const (
	Stale       Kind = "checkpoint-stale"   // no source has brought a new final checkpoint
	Unreachable Kind = "source-unreachable" // a source is down, hangs or refuses the auditor
	Behind      Kind = "source-behind"      // a source answers, but stays behind the verified ledger
)

// Alarm is one problem. Source is empty for Stale.
type Alarm struct {
	Kind   Kind
	Source string
}

// Monitor is safe for concurrent use.
type Monitor struct {
	limits Limits
	clock  func() time.Time

	mu       sync.Mutex // guards what follows
	newest   position
	advanced time.Time // when newest last changed, or the monitor began
	dueSince time.Time // since when a checkpoint is due; zero while the ledger is known to be idle
	verified uint64
	sources  []source
}

// position orders final checkpoints. Its time is that of the oldest cosignature, which one node alone cannot renew.
type position struct{ size, signedAt uint64 }

func positionOf(final *audit.SignedReport) position {
	if final == nil {
		return position{}
	}
	p := position{size: final.Size}
	for i, line := range final.Cosigned {
		if i == 0 || line.At < p.signedAt {
			p.signedAt = line.At
		}
	}
	return p
}

func (p position) before(other position) bool {
	return p.size < other.size || p.size == other.size && p.signedAt < other.signedAt
}

// source has the times at which a source's problems began. Each is zero without that problem.
type source struct {
	name         string
	failingSince time.Time
	behindSince  time.Time
	missing      position // the newest checkpoint at behindSince
}

// New returns a monitor that expects its first checkpoint from now on.
func New(limits Limits, clock func() time.Time) *Monitor {
	now := clock()
	return &Monitor{limits: limits, clock: clock, advanced: now, dueSince: now}
}

// Observe takes the result of a round. A source with a finding counts as behind.
func (m *Monitor) Observe(report *audit.Report) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.clock()
	if report.Head.Size < m.verified { // a recovery has shortened the ledger
		m.newest = position{}
		m.sources = nil
	}
	m.verified = report.Head.Size

	// A new checkpoint ends the wait. The next one is due at once, unless a source shows that every entry is final.
	idle := false
	for _, s := range report.Sources {
		if s.Err != nil || s.Finding != nil {
			continue
		}
		at := positionOf(s.Final)
		if m.newest.before(at) {
			m.newest = at
			m.advanced = now
			m.dueSince = time.Time{}
		}
		idle = idle || at.size == m.verified
	}
	m.dueSince = since(m.dueSince, !idle, now)

	// Only the report's sources are kept, so that the alarms of a node end when it leaves the ledger.
	known := map[string]source{}
	for _, s := range m.sources {
		known[s.name] = s
	}
	m.sources = nil
	seen := map[string]bool{}
	for _, s := range report.Sources {
		if !seen[s.Name] {
			seen[s.Name] = true
			m.sources = append(m.sources, known[s.Name].after(s, m.newest, now))
		}
	}
}

// after returns the state of a source after a round. On a busy ledger a source is often one checkpoint behind, so its
// time starts again whenever it gets the checkpoint that it was missing.
func (s source) after(report audit.SourceReport, newest position, now time.Time) source {
	s.name = report.Name
	s.failingSince = since(s.failingSince, report.Err != nil, now)
	at := positionOf(report.Final)
	if report.Finding == nil && !at.before(s.missing) {
		s.behindSince = time.Time{}
	}
	if s.behindSince.IsZero() {
		s.missing = newest
	}
	s.behindSince = since(s.behindSince, report.Finding != nil || report.Err == nil && at.before(newest), now)
	return s
}

// since returns when a condition began to hold, or zero if it does not hold.
func since(began time.Time, holds bool, now time.Time) time.Time {
	switch {
	case !holds:
		return time.Time{}
	case began.IsZero():
		return now
	}
	return began
}

// Alarms returns the alarms that are raised now.
func (m *Monitor) Alarms() []Alarm {
	m.mu.Lock()
	defer m.mu.Unlock()
	var raised []Alarm
	m.eachAlarm(func(alarm Alarm, isRaised bool) {
		if isRaised {
			raised = append(raised, alarm)
		}
	})
	return raised
}

// eachAlarm visits every possible alarm. The caller holds mu.
func (m *Monitor) eachAlarm(visit func(alarm Alarm, raised bool)) {
	now := m.clock()
	exceeds := func(began time.Time, limit time.Duration) bool { return !began.IsZero() && now.Sub(began) > limit }
	age := m.limits.CheckpointAge
	visit(Alarm{Kind: Stale}, exceeds(m.dueSince, age) || exceeds(m.advanced, max(age, IdleAge)))
	for _, s := range m.sources {
		visit(Alarm{Unreachable, s.name}, exceeds(s.failingSince, m.limits.Silence))
		visit(Alarm{Behind, s.name}, exceeds(s.behindSince, age))
	}
}
