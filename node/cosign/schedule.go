package cosign

import (
	"context"
	"sync"
	"time"
)

// demand is the largest size that somebody has waited for.
type demand struct {
	lead, relay chan struct{} // capacity 1: wake the goroutines of these names

	mu   sync.Mutex
	size uint64
}

// Want says that somebody waits for a size that this node has to become final, so that a
// round begins as soon as it can. It may be called on any node, and does not block.
func (s *Cosigner) Want(size uint64) {
	head, _ := s.ledger.Head()
	size = min(size, head) // else a peer could keep rounds going for ever
	s.demand.mu.Lock()
	defer s.demand.mu.Unlock()
	if size <= s.demand.size {
		return
	}
	s.demand.size = size
	for _, wake := range []chan struct{}{s.demand.lead, s.demand.relay} {
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

// wanted gives the size that somebody waits for; ok is false if it is final.
func (s *Cosigner) wanted() (size uint64, ok bool) {
	s.demand.mu.Lock()
	size = s.demand.size
	s.demand.mu.Unlock()
	return size, size > s.finalSize()
}

// finalSize is 0 before the first final checkpoint.
func (s *Cosigner) finalSize() uint64 {
	if final, _, _ := s.final(); final != nil {
		return final.Size
	}
	return 0
}

// lead runs rounds while this node leads. A regular round waits a moment for every node:
// at most once a second while there is something new, and now and then when there is not.
// An extra round serves somebody who waits, and ends with its quorum and the witnesses.
// While the final checkpoint lacks a witness, the regular round is repeated.
func (s *Cosigner) lead() {
	var last time.Time  // when the last regular round began
	extra := false      // an extra round has run since, so that the final note may lack lines
	var ended time.Time // when the last round of either kind ended
	var retry witnessRetry
	var pending replication
	for s.pauseOr(leadPoll, s.demand.lead) {
		if !s.ledger.Leading() {
			continue
		}
		wanted, _ := s.wanted()
		underWay := pending.size() // before finalSize, which grows when the replication ends
		covered := max(underWay, s.finalSize())
		_, handingOver := s.adopted()
		size, root := s.ledger.Head()
		since := s.clock().Sub(last) // negative if the clock was set back
		kind := roundKind{patience: restPatience}
		// A round that only adds the missing lines waits for a lull, because the next write would queue behind it.
		mayAddLines := extra && time.Since(ended) >= roundPeriod
		switch {
		case since < 0, since >= idlePeriod, since >= roundPeriod && (mayAddLines || handingOver || size > covered):
			last, extra = s.clock(), false
			if handingOver { // it needs the new node, however far away that is
				kind.patience *= 3
			}
		case wanted > covered:
			kind, extra = roundKind{isExtra: true}, true
		case underWay == 0 && retry.isDue(s.lacksWitness(), since):
			last = s.clock()
		default:
			continue
		}
		replicate, err := s.round(size, root, kind)
		ended = time.Now()
		if err != nil {
			s.endRound(err, extra)
			continue
		}
		isExtra, done := extra, make(chan struct{})
		pending = replication{size, done}
		s.running.Go(func() {
			defer close(done)
			s.endRound(replicate(), isExtra)
		})
		if handingOver { // the next round needs the keys that this note brings into force
			<-done
		} else {
			s.pauseOr(replicationPause, done)
		}
	}
}

// replicationPause is how long the next round waits for the last note's replication. Between near nodes that suffices,
// so that more writes share a round. Between distant nodes, a waiting write does not queue behind that replication.
const replicationPause = 20 * time.Millisecond

// replication is the last note that lead has handed to raft. The zero value is none.
type replication struct {
	noteSize uint64
	done     chan struct{}
}

// size returns the note's size while it is being replicated, and else 0.
func (r replication) size() uint64 {
	select {
	case <-r.done:
		return 0
	default:
		return r.noteSize
	}
}

// endRound counts a round's result, and pauses after a failure.
func (s *Cosigner) endRound(err error, isExtra bool) {
	s.metrics.rounds.WithLabelValues(roundResult(err)).Inc()
	if err != nil && s.ctx.Err() == nil {
		if !isExtra {
			s.logger.Info("failed to finalize checkpoint", "error", err)
		}
		s.pause(retryPause)
	}
}

// witnessRetry spaces the rounds that are repeated for a witness.
type witnessRetry struct{ repeats int }

// isDue reports whether a round is to be repeated now, and counts that round. The first comes roundPeriod after the
// last regular round. Each further one waits that much longer, up to witnessRetryMax.
func (r *witnessRetry) isDue(lacksWitness bool, sinceLastRound time.Duration) bool {
	if !lacksWitness {
		r.repeats = 0
		return false
	}
	if sinceLastRound < min(time.Duration(r.repeats+1)*roundPeriod, witnessRetryMax) {
		return false
	}
	r.repeats++
	return true
}

// relay tells the leader what callers of this node wait for, in one call at a time. If
// that fails, the next regular round serves them.
func (s *Cosigner) relay() {
	for s.pauseOr(retryPause, s.demand.relay) {
		size, waiting := s.wanted()
		leader := s.ledger.Leader()
		if !waiting || leader == "" || leader == s.node {
			continue
		}
		ctx, cancel := context.WithTimeout(s.ctx, roundPeriod)
		err := s.peers.Finalize(ctx, leader, size)
		cancel()
		if err != nil {
			s.pause(retryPause)
		}
	}
}
