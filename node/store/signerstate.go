package store

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// SignerState returns what SaveSignerState saved last, or nil.
func (s *Store) SignerState() ([]byte, error) {
	s.lifecycle.RLock()
	defer s.lifecycle.RUnlock()
	if err := s.mayWrite(); err != nil {
		return nil, err
	}
	state, _, err := reading{from: s.db}.bytes(metaSigner, "the state of the signer")
	return state, err
}

// SaveSignerState saves what the node must remember about its signing, beside its last signed head. The store does not
// interpret the bytes. On return they are on disk, and with them everything that was applied before.
func (s *Store) SaveSignerState(state []byte) error {
	s.lifecycle.RLock()
	defer s.lifecycle.RUnlock()
	if err := s.mayWrite(); err != nil {
		return err
	}
	if err := s.failure.guard(func() error { return s.db.Set(metaSigner, state, pebble.Sync) }); err != nil {
		return s.failure.set(fmt.Errorf("store: save the state of the signer: %w", err))
	}
	return nil
}
