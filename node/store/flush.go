package store

import "fmt"

// flushPart is the part of a table in memory that is worth a file of its own: a ledger
// with few events an hour must not collect small ones.
const flushPart = 8

// FlushIdle begins to write the table in memory out if no entry has come since the last call:
// lookups are then spared its skip list, and a restart the log behind it. Its owner
// calls it a few times a second, one call at a time. A write that fails is a failure of
// the store.
func (s *Store) FlushIdle() {
	s.lifecycle.RLock()
	defer s.lifecycle.RUnlock()
	size, _ := s.Head()
	idle := size == s.idleAt
	s.idleAt = size
	if !idle || s.closed || s.readOnly || s.isWriting() {
		return
	}
	begun := make(chan (<-chan struct{}), 1)
	err := s.failure.guard(func() error {
		if !s.isWorthFlushing() {
			return nil
		}
		out, err := s.db.AsyncFlush()
		begun <- out
		return err
	})
	switch {
	case err != nil:
		s.failure.set(fmt.Errorf("store: write the table in memory out: %w", err))
	case len(begun) > 0:
		s.flushed = <-begun
	}
}

// isWorthFlushing asks for more with each table that lies in L0 already, up to a full one. Pebble counts
// those, however small, to start a compaction that rewrites the whole base level: pauses alone
// must not bring that about.
func (s *Store) isWorthFlushing() bool {
	m := s.db.Metrics()
	return m.WAL.Size >= s.flushBytes+s.flushBytes*flushPart*uint64(m.Levels[0].Sublevels)/l0Tables
}

// isWriting tells that no entry comes because one waits for the disk, or that what FlushIdle
// wrote last is not out yet. Another table would then take one of the few places that
// there are, and appends would wait for it.
func (s *Store) isWriting() bool {
	if s.flushed != nil {
		select {
		case <-s.flushed:
		default:
			return true
		}
	}
	if !s.writing.TryLock() {
		return true
	}
	s.writing.Unlock()
	return false
}
