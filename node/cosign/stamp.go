package cosign

import (
	"time"
)

// ConfirmedTime returns the time with which this node may stamp entries. It returns false if the node has peers, and
// none of their clocks agrees. Ledger time never goes back, so a single stamp from a clock that has jumped would
// backdate an entry, or leave one in Raft's log that the other nodes refuse.
func (s *Cosigner) ConfirmedTime() (time.Time, bool) {
	if now := s.clock(); s.isConfirmed(now) {
		return now, true
	}

	// A peer may have started, or set its clock, since it was last asked.
	s.askHeads(s.ctx, s.otherIDs())
	now := s.clock()
	return now, s.isConfirmed(now)
}
