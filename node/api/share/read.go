package share

import (
	"context"
	"time"
)

// What reading costs a node, counted in events that are written.
const (
	EntryCost = 1.0 / 100 // an entry as it is stored
	ItemCost  = 1.0 / 20  // an item in a list
)

// readWaitMax is below the time after which a client gives a node up.
const readWaitMax = 3 * time.Second

// Read returns when a client may go on with a long read, by a step of some cost. All long
// reads together have one share, of which each client gets an equal part. The error is
// that of ctx, or ErrExceeded; a stream is never refused.
func (s *Shares) Read(ctx context.Context, c Client, cost float64) error {
	pause, err := s.reserve(c, cost)
	if err != nil || pause <= 0 {
		return err
	}
	select {
	case <-time.After(pause):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *Shares) reserve(c Client, cost float64) (pause time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	s.sweep(now)
	if !s.activity.competes(c, now) {
		return 0, nil
	}
	debt := owed(s.readers[c], now)
	if debt > readWaitMax && !c.Stream {
		return 0, ErrExceeded
	}
	s.readers[c] = now.Add(debt + s.cost(cost*float64(max(1, len(s.readers))), now))
	return debt - burst, nil
}

// Charge adds finished work to a client's debt, which its next reads wait for. A millisecond counts as one event.
func (s *Shares) Charge(c Client, work time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now(); s.activity.competes(c, now) {
		cost := float64(work.Milliseconds()) * float64(max(1, len(s.readers)))
		s.readers[c] = now.Add(owed(s.readers[c], now) + s.cost(cost, now))
	}
}
