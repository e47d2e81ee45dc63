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

// A source is unstable from its UnstableOutages-th outage in a row, until StableAfter has passed without another one.
// The count leaves room for an upgrade, and the time is longer than the delays of a service that restarts.
const (
	UnstableOutages = 5
	StableAfter     = 15 * time.Minute
)

// LossAlarmLasts is how long the alarm about a recovery's lost entries, a backdated entry or a refused history stays raised.
// None of them ever ends by itself.
const LossAlarmLasts = 24 * time.Hour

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
	Unstable    Kind = "source-unstable"    // a source fails again and again, as in a crash loop
	EntriesLost Kind = "entries-lost"       // a recovery has lost final entries
	Backdated   Kind = "entry-backdated"    // an entry is dated long before a final checkpoint that lacked it
	CannotSave  Kind = "cannot-save"        // the audit cannot write what it has verified

	WitnessMissing Kind = "witness-missing" // the final checkpoints lack the signature of the watch's witness
	WitnessBlocked Kind = "witness-blocked" // the witness waits for its operator's consent
	WitnessRefused Kind = "witness-refused" // the witness has refused a second history
)

// Alarm is one problem. Source is empty unless the problem is that of one source.
type Alarm struct {
	Kind   Kind
	Source string
}

// String returns the alarm's kind, and its source if it has one.
func (a Alarm) String() string {
	if a.Source == "" {
		return string(a.Kind)
	}
	return string(a.Kind) + ": " + a.Source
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

	lostEntries uint64    // by all recoveries
	lossNoticed time.Time // when the audit first saw the newest loss
	cannotSave  bool

	lacking           position  // the latest signed of the final checkpoints that lack all entries of later rounds
	backdatingNoticed time.Time // when the audit last saw a backdated entry, or zero

	witness      *Witness  // nil if the watch is no witness
	missingSince time.Time // since when the final checkpoints lack the witness
}

// Witness is the state of a watch's witness after a round.
type Witness struct {
	NeedsConsent bool
	Missing      bool      // the newest final checkpoint lacks its signature
	RefusedAt    time.Time // when it last refused a second history, or zero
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
	outages      int      // in a row, each within StableAfter of the one before
	lastOutage   time.Time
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

// ObserveLoss takes the number of final entries that all recoveries lost, and the time at which the audit first saw the
// newest of those recoveries. The time in the recovery's record does not count, because its signers choose it.
func (m *Monitor) ObserveLoss(entries uint64, noticed time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lostEntries, m.lossNoticed = entries, noticed
}

// ObserveSaving takes the error that keeps the audit from saving, or nil.
func (m *Monitor) ObserveSaving(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.cannotSave = err != nil
}

// ObserveWitness takes the state of the watch's witness.
func (m *Monitor) ObserveWitness(w Witness) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.witness = &w
	m.missingSince = since(m.missingSince, w.Missing, m.clock())
}

// after returns the state of a source after a round. On a busy ledger a source is often one checkpoint behind, so its
// time starts again whenever it gets the checkpoint that it was missing.
func (s source) after(report audit.SourceReport, newest position, now time.Time) source {
	s.name = report.Name
	if outageBegins := report.Err != nil && s.failingSince.IsZero(); outageBegins {
		if now.Sub(s.lastOutage) > StableAfter {
			s.outages = 0
		}
		s.outages++
		s.lastOutage = now
	}
	s.failingSince = since(s.failingSince, report.Err != nil, now)
	if report.Err != nil {
		return s // only catching up ends the time behind, and a failure does not
	}
	at := positionOf(report.Final)
	if report.Finding == nil && !at.before(s.missing) {
		s.behindSince = time.Time{}
	}
	if s.behindSince.IsZero() {
		s.missing = newest
	}
	s.behindSince = since(s.behindSince, report.Finding != nil || at.before(newest), now)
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
	visit(Alarm{Kind: EntriesLost}, m.lostEntries > 0 && !exceeds(m.lossNoticed, LossAlarmLasts))
	visit(Alarm{Kind: Backdated}, !m.backdatingNoticed.IsZero() && !exceeds(m.backdatingNoticed, LossAlarmLasts))
	visit(Alarm{Kind: CannotSave}, m.cannotSave)
	if w := m.witness; w != nil {
		visit(Alarm{Kind: WitnessMissing}, !w.NeedsConsent && exceeds(m.missingSince, m.limits.Silence))
		visit(Alarm{Kind: WitnessBlocked}, w.NeedsConsent)
		visit(Alarm{Kind: WitnessRefused}, !w.RefusedAt.IsZero() && !exceeds(w.RefusedAt, LossAlarmLasts))
	}
	for _, s := range m.sources {
		unreachable := exceeds(s.failingSince, m.limits.Silence)
		visit(Alarm{Unreachable, s.name}, unreachable)
		visit(Alarm{Behind, s.name}, !unreachable && exceeds(s.behindSince, age))
		visit(Alarm{Unstable, s.name}, s.outages >= UnstableOutages && !exceeds(s.lastOutage, StableAfter))
	}
}
