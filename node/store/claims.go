package store

import (
	"bytes"
	"crypto/sha256"
	"sync"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger/rules"
)

const (
	// claimsExpected take 4 MiB. With ten times as many the filter is of little use, and still never wrong.
	claimsExpected = 2 << 20
	// sharedClaimsExpected is how many of them may be of an outside id that was claimed before.
	sharedClaimsExpected = claimsExpected / 16
	// claimsStep is how many stored claims one call of LearnClaims reads.
	claimsStep = 1 << 15
)

// claimFilter tells of most outside ids that no two items claim them, which Pebble could
// only by a seek in every level. It forgets no claim. Safe for concurrent use.
type claimFilter struct {
	mu          sync.RWMutex
	once, again blockedBloom // outside ids with a claim, and with a further one; nil before the first

	complete atomic.Bool // it has all claims that are stored
	step     int
	next     []byte // every stored key below this one is in the filter; LearnClaims alone uses it
}

// put must be told of every key of the index of claims before that is written.
func (c *claimFilter) put(key []byte) {
	id := sha256.Sum256(key[:len(key)-itemBytes])
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.once == nil {
		c.once, c.again = newBlockedBloom(claimsExpected), newBlockedBloom(sharedClaimsExpected)
	}
	if c.once.may(id) {
		c.again.put(id)
	}
	c.once.put(id)
}

func (c *claimFilter) mayBeShared(prefix []byte) bool {
	id := sha256.Sum256(prefix)
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.again != nil && c.again.may(id)
}

// LearnClaims reads some more of the claims that were stored before Open, so that opening a
// ledger takes no longer as it grows. Once it has all, MayBeShared can say no. Its owner calls
// it a few times a second, one call at a time. What cannot be read is tried again by the next call.
func (s *Store) LearnClaims() {
	c := &s.claims
	if c.complete.Load() {
		return
	}
	snapshot := s.Snapshot()
	defer snapshot.Close()
	end := []byte{prefixOutsideClaim + 1}
	next, err := snapshot.scanKeys(c.next, end, c.step, "claims of outside ids", c.put)
	if err == nil {
		c.next = next
		c.complete.Store(bytes.Equal(next, end))
	}
}

// MayBeShared is false only if at most one live item claims an outside id; true says nothing.
// It costs far less than OutsideClaims.
func (s *Snapshot) MayBeShared(id rules.OutsideID) bool {
	prefix, err := outsideIDPrefix(id)
	return err != nil || !s.claimsKnown || s.store.claims.mayBeShared(prefix)
}
