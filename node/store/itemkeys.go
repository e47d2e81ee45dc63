package store

import (
	"sync"
	"sync/atomic"
)

const (
	// itemKeysExpected items take 4 MiB. With ten times as many the filter is of little use, and still never wrong.
	itemKeysExpected = 2 << 20
	// itemKeysStep is how many stored keys one call of LearnItemKeys reads.
	itemKeysStep = 1 << 14
)

// itemKeyFilter knows the keys of items' matter, marks and outside ids. Most registered items have
// none, which Pebble could tell only by a look at every table of L0. It forgets no key,
// and none is ever deleted, so it holds for snapshots of any age. Safe for concurrent use.
type itemKeyFilter struct {
	mu   sync.RWMutex
	keys blockedBloom // nil before the first

	complete atomic.Bool // it has all such keys that are stored
	step     int
	next     []byte // every stored one below this key is in the filter; LearnItemKeys alone uses it
}

// itemKeyHash is the item's id, which is a hash. An item with one of the keys mostly has both.
func itemKeyHash(key []byte) (hash [32]byte) {
	copy(hash[:], key[1:])
	return hash
}

// put must be told of every such key before that is written.
func (f *itemKeyFilter) put(key []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.keys == nil {
		f.keys = newBlockedBloom(itemKeysExpected)
	}
	f.keys.put(itemKeyHash(key))
}

// lacks tells whether such a key is surely not stored; false says nothing. f may be nil.
func (f *itemKeyFilter) lacks(key []byte) bool {
	if f == nil || !f.complete.Load() {
		return false
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.keys == nil || !f.keys.may(itemKeyHash(key))
}

// LearnItemKeys is to the keys of items' matter and outside ids what LearnClaims is to claims,
// and is called alike. Once it has all, reads of items are faster.
func (s *Store) LearnItemKeys() {
	f := &s.itemKeys
	if f.complete.Load() {
		return
	}
	snapshot := s.Snapshot()
	defer snapshot.Close()
	for _, prefix := range []byte{prefixMatter, prefixDecided, prefixOutsideIDs} { // in the order of keys
		if f.next[0] < prefix {
			f.next = []byte{prefix}
		}
		if f.next[0] > prefix {
			continue
		}
		next, err := snapshot.scanKeys(f.next, []byte{prefix + 1}, f.step, "keys of items", f.put)
		if err != nil {
			return
		}
		if f.next = next; next[0] == prefix {
			return
		}
	}
	f.complete.Store(true)
}
