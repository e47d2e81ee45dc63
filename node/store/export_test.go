package store

import (
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
)

// BeOlder makes an open store write as a program does that knows nothing of rights, up to
// the next FillRights.
func BeOlder(s *Store) {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.rights.complete.Store(false)
	s.rights.scanned = ledger.ItemID{}
}

// FillBy sets how many items or entries one step of FillRights looks at.
func FillBy(s *Store, step int) { s.rights.step = step }

// LearnBy sets how many keys one call of LearnClaims or LearnItemKeys reads.
func LearnBy(s *Store, step int) { s.claims.step, s.itemKeys.step = step, step }

// LacksMatter tells whether the store knows without Pebble that an item's matter has no key.
func LacksMatter(s *Store, id ledger.ItemID) bool { return s.itemKeys.lacks(matterKey(id)) }

// IsCached tells whether a read of an item is answered without Pebble.
func IsCached(s *Store, id ledger.ItemID) bool {
	size, _ := s.Head()
	return s.items.get(id, size, new([unpackedBytesMax]byte)) != nil
}

// KeepLeewaysUpTo leaves a store as a fill that was killed at a size does, or an earlier release that wrote from there on.
func KeepLeewaysUpTo(s *Store, size uint64) error {
	return errors.Join(
		s.db.DeleteRange([]byte{prefixLeeway}, []byte{prefixLeeway + 1}, nil),
		s.fill(func(w *writer) (bool, error) { return false, w.leeways(0, size) }),
	)
}

// FillLeewaysBy does what Open does, in smaller batches.
func FillLeewaysBy(s *Store, step uint64) error { return s.fillLeeways(nil, step) }

// OpenDerivedOn is OpenDerived on another file system.
var OpenDerivedOn = openDerived
