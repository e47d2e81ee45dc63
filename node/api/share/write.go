package share

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

const (
	// openMax is how many writes one client may have open: enough to keep a cluster busy.
	openMax = 1024
	// WaitingMax is how many of a client's calls may wait for their turn.
	WaitingMax = 256
	// holdMin lets held writes go several at a time. One by one they would keep a raft entry
	// on its way at all times, for which everybody else has to wait.
	holdMin = 20 * time.Millisecond
)

// writer is a client that writes. The numbers are under Shares.mu.
type writer struct {
	turn  chan struct{} // capacity 1: held by the write that is next; the rest queue for it
	freed chan struct{} // capacity 1: a write has ended

	open, waiting int
	due           time.Time // until when its share is used up
}

// Write returns when a client may write some events; done must be called once when the
// write has its outcome. The error is that of ctx, or ErrExceeded. A stream is never
// refused: it waits with one write, and flow control holds back the rest.
func (s *Shares) Write(ctx context.Context, c Client, events int) (done func(), err error) {
	w, err := s.take(ctx, c, events, func() {})
	if err != nil {
		return nil, err
	}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.end(w)
	}, nil
}

// take opens a write when it is the client's turn. It calls held before and after a wait.
func (s *Shares) take(ctx context.Context, c Client, events int, held func()) (*writer, error) {
	w, begun, err := s.arrive(c, events)
	if err == nil && !begun {
		held()
		err = s.wait(ctx, c, w, events)
		held()
	}
	return w, err
}

// arrive begins a write, or counts it as waiting.
func (s *Shares) arrive(c Client, events int) (w *writer, begun bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	s.sweep(now)
	if w = s.writers[c]; w == nil {
		w = &writer{turn: make(chan struct{}, 1), freed: make(chan struct{}, 1)}
		s.writers[c] = w
	}
	if !c.Stream && w.open+w.waiting == 0 && c.Party != (ledger.PartyID{}) {
		s.activity.called = now
	}
	switch {
	case w.waiting == 0 && s.begin(c, w, events, now) == 0:
		return w, true, nil
	case w.waiting >= WaitingMax && !c.Stream:
		return nil, false, ErrExceeded
	}
	w.waiting++
	return w, false, nil
}

// begin opens a write, or says how long to wait at most before the next try. The caller
// holds mu.
func (s *Shares) begin(c Client, w *writer, events int, now time.Time) time.Duration {
	if s.full(w) {
		return burst
	}
	// One event after the other is no bulk work, however fast the answers come.
	single := !c.Stream && events == 1 && w.open+w.waiting == 0
	if !single && s.activity.competes(c, now) {
		debt := owed(w.due, now)
		if debt > burst {
			return min(max(debt-burst, holdMin), burst)
		}
		w.due = now.Add(debt + s.cost(float64(events), now))
	}
	if w.open == 0 {
		s.busy++
	}
	w.open++
	s.open++
	return 0
}

// full tells whether a writer has all the open writes that it may have. The caller holds mu.
func (s *Shares) full(w *writer) bool {
	return w.open >= openMax || w.open > 0 && s.open >= s.crowded && w.open >= s.crowded/s.busy
}

func (s *Shares) wait(ctx context.Context, c Client, w *writer, events int) error {
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		w.waiting--
	}()
	select {
	case w.turn <- struct{}{}:
		defer func() { <-w.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for {
		s.mu.Lock()
		// Who waits for its share is not woken when a write ends: each would let the next one go, singly.
		var freed <-chan struct{}
		if s.full(w) {
			freed = w.freed
		}
		pause := s.begin(c, w, events, time.Now())
		s.mu.Unlock()
		if pause == 0 {
			return nil
		}
		select {
		case <-time.After(pause):
		case <-freed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// end closes a write. The caller holds mu.
func (s *Shares) end(w *writer) {
	s.open--
	if w.open--; w.open == 0 {
		s.busy--
	}
	select {
	case w.freed <- struct{}{}:
	default:
	}
}
