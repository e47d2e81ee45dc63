package auditalarm

import (
	"time"

	"github.com/custodyledger/custodyledger/ledger/audit"
)

// BackdatedBy is how long before a final checkpoint a later entry may be dated. The margin covers the differences
// between honest clocks, and an entry that is slow to commit.
const BackdatedBy = 10 * time.Minute

// signedAheadMax is how far ahead of the auditor's clock a checkpoint may be dated, and still count as proof of a time.
const signedAheadMax = time.Minute

// Backdating is an entry that is dated long before a final checkpoint that did not have the entry yet.
type Backdating struct {
	Entry   uint64
	Dated   time.Time
	Missing time.Time // the checkpoint's oldest cosignature
}

// ObserveDates takes the result of a round, and returns the round's first entry if that entry is backdated. Dates never
// go back within a ledger, so no later entry of the round can be older.
//
// Only final checkpoints count, and of those the oldest cosignature. One node alone therefore cannot frame the leader.
func (m *Monitor) ObserveDates(report *audit.Report) (Backdating, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.clock()
	if report.From < m.lacking.size { // the audit began anew, after a recovery
		m.lacking = position{}
	}

	// 1. Compare the new entries with the checkpoints of earlier rounds.
	found := Backdating{Entry: report.From, Dated: time.UnixMilli(int64(report.FirstRecordedAt)), Missing: m.lacking.time()}
	hasNewEntries := report.Head.Size > report.From
	isBackdated := hasNewEntries && found.Missing.Sub(found.Dated) > BackdatedBy
	if isBackdated {
		m.backdatingNoticed = now
	}

	// 2. Keep the latest time at which all entries of later rounds were missing.
	for _, s := range report.Sources {
		at := positionOf(s.Final)
		isSound := s.Err == nil && s.Finding == nil
		if isSound && at.signedAt > m.lacking.signedAt && at.signedAt <= uint64(now.Add(signedAheadMax).Unix()) {
			m.lacking = at
		}
	}
	return found, isBackdated
}

func (p position) time() time.Time { return time.Unix(int64(p.signedAt), 0) }
