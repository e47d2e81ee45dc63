// Package booksync keeps the private book equal on a business's computers, and backed up, through a store of
// encrypted objects at its association's node.
//
// Changed rows travel as small books, which the receiver merges. Merging is idempotent and commutative, so a store that
// replays or reorders objects does no harm. The book knows which object has each row: when an object disappears,
// its rows are sent again, and an object is deleted only after all its rows are in later ones.
package booksync

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
)

// Store keeps a party's named, immutable objects. It encrypts and authenticates them.
type Store interface {
	List(ctx context.Context) ([]string, error)
	// Get fails with ErrMissing or ErrUnreadable if the fault is the object's.
	Get(ctx context.Context, name string) ([]byte, error)
	Put(ctx context.Context, name string, content []byte) error
	// Delete succeeds if the object is not there.
	Delete(ctx context.Context, name string) error
	// Readers identifies, without spaces, all who can decrypt what Put writes now.
	Readers(ctx context.Context) ([]string, error)
}

// Errors of a Store.
var (
	ErrMissing    = errors.New("the node does not have it")
	ErrUnreadable = errors.New("it was not written for this computer, or not by your business")
)

// ErrOff is returned by Sync while syncing is switched off.
var ErrOff = errors.New("sync and backup of the private book are switched off on this computer")

const (
	// Quick starts no further transfer after quickBudget, and gives up after quickTimeout.
	quickBudget  = 2 * time.Second
	quickTimeout = 8 * time.Second

	off book.Setting = "sync off"
)

// Syncer syncs one book. Several goroutines and processes may do so at once.
type Syncer struct {
	Book  *book.Book
	Store Store
	Now   func() time.Time

	objectBytes int // overrides objectBytesUsual in tests
}

// Sync merges what other computers have stored, stores what is new here, and deletes what is outdated. It also tries
// again the objects that it could not read before. An interrupted Sync loses no finished transfer.
func (s *Syncer) Sync(ctx context.Context) error { return s.sync(ctx, &run{Syncer: s, retry: true}) }

// Background is Sync for a caller that repeats it. It does nothing while syncing is off.
func (s *Syncer) Background(ctx context.Context) error {
	if err := s.sync(ctx, &run{Syncer: s}); !errors.Is(err, ErrOff) {
		return err
	}
	return nil
}

// Quick is Background for a person who waits: it leaves long transfers to later calls, and failures to Status.
// If mayYield is set, it leaves all to a sync that is running already.
func (s *Syncer) Quick(ctx context.Context, mayYield bool) {
	ctx, cancel := context.WithTimeout(ctx, quickTimeout)
	defer cancel()
	_ = s.sync(ctx, &run{Syncer: s, until: time.Now().Add(quickBudget), mayYield: mayYield})
}

func (s *Syncer) sync(ctx context.Context, r *run) error {
	if isOff, err := s.Book.Setting(off); isOff != "" || err != nil {
		return cmp.Or(err, ErrOff)
	}
	lock := flock.New(s.Book.Path + ".sync.lock")
	defer lock.Unlock()
	locked, err := lock.TryLock()
	for ; err == nil && !locked; locked, err = lock.TryLock() {
		if r.mayYield || r.late() { // the running sync sends whatever changes meanwhile
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
	if err == nil {
		err = r.do(ctx)
	}
	s.record(r.complete, err)
	return err
}

// SetOff switches syncing off or on, for this computer. What the store has stays there.
func (s *Syncer) SetOff(isOff bool) error {
	return s.Book.Update(func(t *book.Tx) error {
		if t.ClearSetting(off, "yes"); isOff {
			t.SetSetting(off, "yes")
		}
		return nil
	})
}
