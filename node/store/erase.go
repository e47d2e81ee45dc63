package store

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
)

// OpenedAbout returns the indexes of the entries with openings about a party; see ledger.Event.Subject.
func (s *Snapshot) OpenedAbout(party ledger.PartyID) (indexes []uint64, err error) {
	prefix := []byte{prefixOpenings}
	err = s.scan(prefix, after(prefix), "openings", func(key, _ []byte) (bool, error) {
		if len(key) != len(openingsKey(0)) {
			return false, corrupt(nil, "a key of openings has %d bytes", len(key))
		}
		index := binary.BigEndian.Uint64(key[1:])
		_, _, event, err := s.Event(index)
		if event != nil && event.Subject() == party {
			indexes = append(indexes, index)
		}
		return true, err
	})
	return indexes, err
}

// EraseOpenings deletes the openings beside entries, and rewrites the tables that had them. Entries, state and
// position stay as they are. If no snapshot is open, no file of the folder has the openings once the store is closed.
// A call without indexes completes one that was interrupted.
func (s *Store) EraseOpenings(ctx context.Context, indexes []uint64) error {
	if err := s.record(func(_ *state, w *writer) error {
		for _, index := range indexes {
			w.remove(openingsKey(index))
		}
		return nil
	}); err != nil {
		return err
	}
	prefix := []byte{prefixOpenings}
	return s.failure.guard(func() error {
		err := s.db.Flush()
		if err == nil {
			err = s.db.Compact(ctx, prefix, after(prefix), false)
		}
		if err != nil {
			return fmt.Errorf("store: rewrite the tables with openings: %w", err)
		}
		return nil
	})
}
