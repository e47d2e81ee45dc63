package store

import (
	"bytes"
	"crypto/sha256"
)

const (
	// referencesExpected take 4 MiB. With ten times as many the filter is of little use, and still never wrong.
	referencesExpected = 2 << 20
	// referencesStep is how many stored references one apply takes into the filter.
	referencesStep = 4096
)

// usedReferences tells of most new references that they are new without asking Pebble. It
// learns the stored ones step by step, so that opening a ledger takes no longer as it grows.
// The zero value knows nothing. It is guarded by Store.writing.
type usedReferences struct {
	filter blockedBloom
	next   []byte // every stored key below this one is in the filter
}

// put must be told of every key that is written.
func (u *usedReferences) put(key []byte) {
	if u.filter == nil {
		u.filter = newBlockedBloom(referencesExpected)
	}
	u.filter.put(sha256.Sum256(key))
}

// isNew tells whether a key is surely not stored; false says nothing.
func (u *usedReferences) isNew(key []byte) bool {
	return bytes.Compare(key, u.next) < 0 && (u.filter == nil || !u.filter.may(sha256.Sum256(key)))
}

// learn reads so many more of the stored keys.
func (u *usedReferences) learn(r reading, count int) error {
	if u.next == nil {
		u.next = []byte{prefixReference}
	}
	if u.next[0] != prefixReference {
		return nil
	}
	next, err := r.scanKeys(u.next, []byte{prefixReference + 1}, count, "references", u.put)
	if err == nil {
		u.next = next
	}
	return err
}
