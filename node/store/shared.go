package store

import (
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// sharedEvents is enough for the calls that are answered at one time.
const sharedEvents = 16

// sharedSnapshot is a snapshot of Pebble's that all Snapshots between two batches read: to take and
// close one costs as much as a lookup, and holds the lock that flushes and compactions need.
type sharedSnapshot struct {
	*pebble.Snapshot
	confidentialFrom atomic.Pointer[uint64] // nil until it is read
	known            *state                 // what it holds; nil where that must be read
	users            atomic.Int64
	// events are those that were read last, by their index: one call asks for the same several times.
	events [sharedEvents]atomic.Pointer[storedEvent]
}

// release ends one use. If it was the last, the caller must close the snapshot.
func (s *sharedSnapshot) release() (last bool) { return s.users.Add(-1) == 0 }

// sharing keeps the snapshot of the last batch, of which it is one of the users. Safe for concurrent use.
type sharing struct {
	mu      sync.Mutex
	settled *state          // that of the last batch; nil while one goes in, and before the first
	kept    *sharedSnapshot // of settled; nil until one is asked for
}

// take gives a snapshot with one more user. It has every batch that was in before the call.
func (s *sharing) take(db *pebble.DB) *sharedSnapshot {
	s.mu.Lock()
	kept, settled := s.kept, s.settled
	if kept != nil {
		kept.users.Add(1)
	}
	s.mu.Unlock()
	if kept != nil {
		return kept
	}
	taken := &sharedSnapshot{Snapshot: db.NewSnapshot()} // may wait for Pebble, so not under mu
	taken.users.Add(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	if settled == nil || s.settled != settled { // a batch came between
		return taken
	}
	if taken.known = settled; s.kept == nil {
		taken.users.Add(1)
		s.kept = taken
	}
	return taken
}

// end must be called before a batch goes in, and before the database is closed. It may wait for Pebble.
func (s *sharing) end() error {
	s.mu.Lock()
	kept := s.kept
	s.kept, s.settled = nil, nil
	s.mu.Unlock()
	if kept != nil && kept.release() {
		return kept.Close()
	}
	return nil
}

// begin takes the state of the batch that is in now.
func (s *sharing) begin(settled *state) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.settled = settled
}
