// Package advisories computes what speaks against an item, and traces goods forward.
//
// An [Index] follows the log outside apply. It records lineage, documents and numbers, and spreads a flag forward from
// each bad event. An item without the flag has no advisories, which takes one lookup. For the others, a [View] reads
// the flagged part of their lineage. Every record carries its entry, so a view of any earlier size is exact.
package advisories

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/store"
)

const (
	// format is the version of the keys and records. An index of another one is rebuilt.
	format = 10
	// chunkEntries is the number of entries that are indexed in one batch.
	chunkEntries = 1024
	// patience is how long a read helps an index that lags before it gives up.
	patience = 3 * time.Second
)

// ErrBehind means that the index has not reached the size asked for. It goes on catching up.
var ErrBehind = errors.New("the node is still indexing advisories; ask another node, or try again")

// Config is what an Index is made of.
type Config struct {
	Dir     string // empty: in memory
	Genesis *ledger.Genesis
	Ledger  ledger.LedgerID
	// Store holds the log, if a store does. The index then takes its results from apply.
	Store *store.Store
	// CheckSpace returns an error while nothing should be written. Default: it never does.
	CheckSpace func() error
	Logger     *slog.Logger // default: none
}

// Index is safe for concurrent use.
type Index struct {
	derived    *store.Derived
	checkSpace func() error
	writing    chan struct{} // held while a chunk is indexed
	traces     traceCache
	isSelfKept bool

	mu     sync.RWMutex // held for reading by every use of derived
	closed bool
}

// Open opens the index of a log, or begins a new one.
func Open(c Config, log store.Log) (*Index, error) {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.CheckSpace == nil {
		c.CheckSpace = func() error { return nil }
	}
	derived, err := store.OpenDerived(c.Dir, format, c.Genesis, c.Ledger, log, c.Logger)
	if err != nil {
		return nil, err
	}
	if c.Store != nil {
		derived.Subscribe(c.Store)
	}
	return &Index{
		derived: derived, checkSpace: c.CheckSpace, writing: make(chan struct{}, 1), isSelfKept: selfkept.Is(c.Genesis.Name),
	}, nil
}

// Close waits for running calls and writes the index out. A failure to write is only logged, because the next start
// computes what is missing from the ledger.
func (x *Index) Close() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.closed {
		return nil
	}
	x.closed = true
	if err := x.derived.Close(); !errors.Is(err, store.ErrFailed) {
		return err
	}
	return nil
}

// Size returns the number of entries that are indexed.
func (x *Index) Size() uint64 { return x.derived.Size() }

// Advance indexes the next few entries of the log, if there are any. It reports a failed index also if there are none.
func (x *Index) Advance(ctx context.Context, log store.Log) error {
	select {
	case x.writing <- struct{}{}:
		defer func() { <-x.writing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	return x.whileOpen(func() error {
		if x.Size() > log.Size() {
			return nil
		}
		if x.Size() < log.Size() {
			if err := x.checkSpace(); err != nil {
				return err
			}
		}
		return x.derived.Follow(log, min(log.Size(), x.Size()+chunkEntries), indexStep)
	})
}

func (x *Index) whileOpen(use func() error) error {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if x.closed {
		return store.ErrClosed
	}
	return use()
}

// Read calls use with a view of the first size entries of the log. It catches up for a moment if it must, and
// returns ErrBehind if that is not enough. If a read of the view failed, that error is returned in place of use's.
func (x *Index) Read(ctx context.Context, log store.Log, size uint64, use func(*View) error) error {
	for began := time.Now(); x.Size() < size; {
		if size > log.Size() || time.Since(began) > patience {
			return ErrBehind
		}
		if err := x.Advance(ctx, log); err != nil {
			return err
		}
	}
	return x.whileOpen(func() error {
		v := newView(ctx, x.derived, size, &x.traces)
		v.isSelfKept = x.isSelfKept
		err := use(v)
		if v.err != nil {
			return v.err
		}
		return err
	})
}
