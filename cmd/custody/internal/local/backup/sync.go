package backup

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// A Syncer keeps the private book equal on a business's computers, and backed up, through a store of
// encrypted objects at its association's node.
//
// Changed rows travel as small books, which the receiver merges. Merging is idempotent and commutative, so a store that
// replays or reorders objects does no harm. The book knows which object has each row: when an object disappears,
// its rows are sent again, and an object is deleted only after all its rows are in later ones.

// Store keeps a party's named, immutable objects. It encrypts and authenticates them.
type Store interface {
	// List may return a name twice. With retry it also asks the nodes that were silent lately.
	List(ctx context.Context, retry bool) ([]string, error)
	// Damaged reports whether the last List said that an object was lost to damage. Delete ends that.
	Damaged(name string) bool
	// Get fails with ErrMissing, ErrUnreadable or ErrRefused if the fault is the object's.
	Get(ctx context.Context, name string) ([]byte, error)
	Put(ctx context.Context, name string, content []byte) error
	// Delete succeeds if the object is not there.
	Delete(ctx context.Context, name string) error
	// Replicate moves objects to the nodes that should have them, until late returns true. It returns those that
	// must be written anew instead.
	Replicate(ctx context.Context, names []string, late func() bool) (unfit []string, err error)
	// Readers identifies, without spaces, all who can decrypt what Put writes now.
	Readers(ctx context.Context) ([]string, error)
	// Crowded reports whether the last List found so little room that it should be kept for new changes.
	Crowded() bool
	// ReadOnly reports whether this computer may neither Put nor Delete.
	ReadOnly() bool
}

// Errors of a Store.
var (
	ErrMissing    = errors.New("the node does not have it")
	ErrUnreadable = errors.New("it was not written for this computer, or not by your business")
	ErrRefused    = errors.New("it was written by a computer that may only read, or was removed")
)

var errPostponed = errors.New("the node that has it does not answer")

// ErrOff is returned by Sync while syncing is switched off.
var ErrOff = errors.New("sync and backup of the private book are switched off on this computer")

const (
	// While a person waits, no further transfer starts after quickBudget, and all end after quickTimeout.
	quickBudget  = 2 * time.Second
	quickTimeout = 8 * time.Second
	refreshPause = 2 * time.Second
	failurePause = 30 * time.Second // so that a node that is down delays a person once

	off book.Setting = "sync off"
)

// Syncer syncs one book. Several goroutines and processes may do so at once.
type Syncer struct {
	Book  *book.Book
	Store Store
	Now   func() time.Time

	objectBytes int // overrides objectBytesUsual in tests
	last        atomic.Pointer[attempt]
}

// attempt is the outcome of a sync in this process.
type attempt struct {
	ended  time.Time
	failed bool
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

// BackUp is Background for a person who waits, if there is anything to send. It leaves long transfers to later
// calls, and failures to Status.
func (s *Syncer) BackUp(ctx context.Context) {
	if unsent, _ := s.Book.Unsent(); unsent && !s.Store.ReadOnly() {
		s.quick(ctx, &run{Syncer: s})
	}
}

// Refresh is like BackUp before a read. It leaves the work to a sync that is running or has just run, and reports
// whether it merged anything.
func (s *Syncer) Refresh(ctx context.Context) bool {
	r := &run{Syncer: s, mayYield: true}
	if !s.triedWithin(refreshPause) {
		s.quick(ctx, r)
	}
	return r.merged
}

// RefreshNow is Refresh without the pause, for a caller that is about to choose a number.
func (s *Syncer) RefreshNow(ctx context.Context) { s.quick(ctx, &run{Syncer: s}) }

func (s *Syncer) triedWithin(pause time.Duration) bool {
	last := s.last.Load()
	return last != nil && time.Since(last.ended) < pause
}

func (s *Syncer) quick(ctx context.Context, r *run) {
	if s.triedWithin(failurePause) && s.last.Load().failed {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, quickTimeout)
	defer cancel()
	r.until = time.Now().Add(quickBudget)
	_ = s.sync(ctx, r)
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
	s.last.Store(&attempt{time.Now(), err != nil})
	s.record(r.complete, err)
	return err
}

// SetOff switches syncing off or on, for this computer. What the store has stays there.
func (s *Syncer) SetOff(isOff bool) error { return setFlag(s.Book, off, isOff) }

func setFlag(b *book.Book, name book.Setting, set bool) error {
	return b.Derive(func(t *book.Tx) error {
		if t.ClearSetting(name, "yes"); set {
			t.SetSetting(name, "yes")
		}
		return nil
	})
}
