// Package mailbox keeps encrypted messages and books in a folder, within quotas. It trusts its caller to have
// authenticated the parties and validated field lengths. See DESIGN.md.
package mailbox

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// Errors of a Store. Any other is the disk's or the context's.
var (
	ErrFull     = errors.New("no room")
	ErrTooLarge = errors.New("too large")
	ErrNotFound = errors.New("it is no longer there")
	ErrInvalid  = errors.New("invalid request")
)

// Limits are the quotas that an operator sets.
type Limits struct {
	MailboxBytes int64         // waiting messages for one party
	SenderBytes  int64         // one sender's share of that
	BookBytes    int64         // one party's book, including deleted objects
	TotalBytes   int64         // everything on this node
	TotalObjects int           // likewise
	KeepMessages time.Duration // also for receipts
	KeepDeleted  time.Duration // book objects
}

// DefaultLimits returns the default quotas.
func DefaultLimits() Limits {
	const day = 24 * time.Hour
	return Limits{
		MailboxBytes: 1 << 30, SenderBytes: 512 << 20, BookBytes: 4 << 30, TotalBytes: 64 << 30,
		TotalObjects: 2_500_000, KeepMessages: 90 * day, KeepDeleted: 7 * day,
	}
}

// counts bound the objects of one party.
type counts struct{ sender, messages, receipts, book, certificates int }

var defaultCounts = counts{sender: 1000, messages: 10_000, receipts: 20_000, book: 50_000, certificates: 64}

// uploadIdleMax is how long an upload keeps its reservation without progress.
const uploadIdleMax = 15 * time.Minute

// Config describes a Store.
type Config struct {
	Dir    string // created when needed
	Limits Limits
	// Room reports whether the disk can spare that many bytes. Default: it can.
	Room   func(bytes int64) bool
	Clock  func() time.Time // default: time.Now
	Logger *slog.Logger     // default: none
}

// Store is safe for concurrent use. Each party's box has its own lock, so one party's fsync delays no other.
type Store struct {
	config  Config
	counts  counts
	metrics metrics
	scratch scratch

	openObjectsMax int

	loading lock
	loaded  atomic.Bool
	making  sync.Mutex // held while the folder is created

	mu      sync.Mutex
	boxes   map[ledger.PartyID]*box // guarded by mu
	bytes   int64                   // guarded by mu: of objects and uploads
	objects int                     // guarded by mu: likewise

	recent      []*box // guarded by mu: the open boxes, the least recently used first
	openObjects int    // guarded by mu: the sum of their openCount
}

// box is what the node keeps for one party.
type box struct {
	lock
	party   ledger.PartyID
	objects map[string]*object // by handle; nil while the box is closed
	uploads map[string]*upload // by handle
	damaged map[string]bool    // handles of book objects that were set aside

	journal   journal  // an open box may have none
	outline   *outline // nil before the first use, and after a change to the open box
	count     int      // of the objects
	bytes     int64    // their charge, once their heads are read
	openCount int      // guarded by Store.mu: the objects in memory after the last use
}

// lock is a mutex that callers can stop waiting for, as they must when the disk hangs.
type lock chan struct{}

func (l lock) acquire(ctx context.Context) error {
	select {
	case l <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (l lock) tryAcquire() bool {
	select {
	case l <- struct{}{}:
		return true
	default:
		return false
	}
}

func (l lock) release() { <-l }

// New returns a Store. The first call reads the folder, so a broken one never stops a node from starting.
func New(config Config) *Store {
	if config.Room == nil {
		config.Room = func(int64) bool { return true }
	}
	if config.Clock == nil {
		config.Clock = time.Now
	}
	if config.Logger == nil {
		config.Logger = slog.New(slog.DiscardHandler)
	}
	return &Store{
		config: config, counts: defaultCounts, metrics: newMetrics(), scratch: scratch{dir: config.Dir},
		openObjectsMax: openObjectsDefault, loading: make(lock, 1), boxes: map[ledger.PartyID]*box{},
	}
}

func (s *Store) box(party ledger.PartyID, create bool) *box {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.boxes[party]
	if b == nil {
		b = &box{lock: make(lock, 1), party: party, uploads: map[string]*upload{}, damaged: map[string]bool{}}
		if create {
			s.boxes[party] = b
		}
	}
	return b
}

// with calls do with a party's box locked and open. Only a write creates the box, since a sender may ask about any id.
func (s *Store) with(ctx context.Context, party ledger.PartyID, write bool, do func(*box) error) error {
	return s.locked(ctx, party, write, func(b *box) error { return s.opened(ctx, b, do) })
}

// withIf is like with for a read, but does nothing if the box's outline shows that there is no need.
func (s *Store) withIf(ctx context.Context, party ledger.PartyID, isNeeded func(*outline) bool, do func(*box) error) error {
	return s.locked(ctx, party, false, func(b *box) error {
		if b.outline != nil && !isNeeded(b.outline) {
			return nil
		}
		return s.opened(ctx, b, do)
	})
}

// opened calls do with a locked box open, and then closes other boxes if too many objects are in memory.
func (s *Store) opened(ctx context.Context, b *box, do func(*box) error) error {
	if err := s.open(ctx, b); err != nil {
		return err
	}
	err := do(b)
	for _, idle := range s.noteUse(b) {
		s.close(idle)
		idle.release()
	}
	return err
}

// locked is like with, but the box may be closed.
func (s *Store) locked(ctx context.Context, party ledger.PartyID, write bool, do func(*box) error) (err error) {
	defer func() { s.observe(ctx, err) }()
	if err := s.load(ctx); err != nil {
		return err
	}
	b := s.box(party, write)
	if err := b.acquire(ctx); err != nil {
		return err
	}
	defer b.release()
	return do(b)
}

// charge is what an object counts against the node's total.
func charge(size int64) int64 { return size + headBytes }

func (s *Store) account(sign int, size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bytes += int64(sign) * charge(size)
	s.objects += sign
}

// reserve accounts for a new object if the node has room for it.
func (s *Store) reserve(size int64) error {
	if !s.config.Room(charge(size)) || !HasRoomForFiles(s.config.Dir, 1) {
		return errDisk
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bytes+charge(size) > s.config.Limits.TotalBytes || s.objects >= s.config.Limits.TotalObjects {
		return errTotal
	}
	s.bytes += charge(size)
	s.objects++
	return nil
}

var (
	errDisk  = fmt.Errorf("%w: the node's disk has no room for mail or backups; tell its association", ErrFull)
	errTotal = fmt.Errorf("%w: the node keeps as much mail and as many backups as it may; tell its association", ErrFull)
)

func (s *Store) nowMs() int64 { return s.config.Clock().UnixMilli() }

func (s *Store) expired(o *object) bool {
	end := s.expiresMs(o)
	return end != math.MaxInt64 && s.nowMs() > end
}

// expiresMs returns the last moment of an object, or math.MaxInt64 if it is kept for good.
func (s *Store) expiresMs(o *object) int64 {
	switch o.kind() {
	case message, receipt:
		return o.storedMs + s.config.Limits.KeepMessages.Milliseconds()
	case draft:
		return o.storedMs + keepDrafts.Milliseconds()
	case deleted:
		return o.deletedMs() + s.config.Limits.KeepDeleted.Milliseconds()
	}
	return math.MaxInt64
}

// Sweep removes what has expired, and abandoned uploads. The first sweep reads the heads of all objects, which completes
// the total of bytes. Errors are logged and counted.
func (s *Store) Sweep(ctx context.Context) {
	for _, party := range s.parties(ctx) {
		_ = s.locked(ctx, party, false, s.abandonIdle)
		_ = s.withIf(ctx, party, func(o *outline) bool { return s.nowMs() > o.expiresMs }, s.removeExpired)
	}
}

// parties returns those that have a box, or none if the folder cannot be read.
func (s *Store) parties(ctx context.Context) []ledger.PartyID {
	if err := s.load(ctx); err != nil {
		s.observe(ctx, err)
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Keys(s.boxes))
}

func (s *Store) abandonIdle(b *box) error {
	for _, u := range b.uploads {
		if s.nowMs()-u.storedMs > uploadIdleMax.Milliseconds() {
			s.abandon(b, u)
		}
	}
	return nil
}

func (s *Store) removeExpired(b *box) (err error) {
	for _, o := range b.objects {
		if s.expired(o) {
			err = errors.Join(err, s.remove(b, o))
		}
	}
	return err
}
