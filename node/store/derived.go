package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

const (
	derivedMemTableBytes = 8 << 20
	derivedCacheBytes    = 16<<20 + 2*derivedMemTableBytes
)

// Log is a ledger's entries; *Snapshot is one.
type Log interface {
	Size() uint64
	Entries(from, to uint64, use func(index uint64, entry []byte) error) error
}

// Table is the part of a Derived that its user fills. Keys begin with a capital letter.
type Table interface {
	// Get returns nil for a key that is absent.
	Get(key []byte) ([]byte, error)
	// Scan visits the keys with a prefix in order, until use returns false. use must not keep the bytes.
	Scan(prefix []byte, use func(key, value []byte) (more bool, err error)) error
}

// Derived is a database beside the store for an index that is computed from the entries, outside apply. It keeps
// a state of its own, so its user sees the state at each entry however late it runs. It has no
// write-ahead log: after a crash it continues from an earlier entry. Reads are safe for concurrent use.
type Derived struct {
	guardedTable
	db      *pebble.DB
	genesis *ledger.Genesis
	id      ledger.LedgerID
	size    atomic.Uint64
	feed    *feed
	filter  *subjectFilter // of Follow
}

// OpenDerived opens or creates a Derived in a folder, or in memory if dir is empty. It starts again from nothing if
// the folder cannot be opened, is of another version, or was not made from a prefix of the log.
// Once the database has failed for good, every call returns an error that wraps ErrFailed.
func OpenDerived(dir string, version uint8, genesis *ledger.Genesis, id ledger.LedgerID, log Log, logger *slog.Logger) (*Derived, error) {
	fs := vfs.Default
	if dir == "" {
		fs = vfs.NewMem()
	}
	return openDerived(fs, dir, version, genesis, id, log, logger)
}

func openDerived(fs vfs.FS, dir string, version uint8, genesis *ledger.Genesis, id ledger.LedgerID, log Log, logger *slog.Logger) (*Derived, error) {
	d := &Derived{genesis: genesis, id: id, feed: &feed{}, filter: &subjectFilter{}}
	err := d.open(fs, dir, logger)
	if err == nil {
		if err = d.resume(version, log); err == nil {
			return d, nil
		}
		err = errors.Join(err, d.db.Close())
	}
	// A database that stands still keeps its folder locked, and a lack of open files is no fault of the folder.
	if d.failure.isHalted() || errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		return nil, fmt.Errorf("store: open the index in %s: %w", dir, err)
	}
	logger.Info("rebuilding index", "folder", dir, "cause", err)
	if err := errors.Join(fs.RemoveAll(dir), d.open(fs, dir, logger)); err != nil {
		return nil, fmt.Errorf("store: open the index in %s: %w", dir, err)
	}
	if err := d.resume(version, log); err != nil {
		return nil, errors.Join(err, d.db.Close())
	}
	return d, nil
}

func (d *Derived) open(fs vfs.FS, dir string, logger *slog.Logger) error {
	failure := newFailure(Options{Fatal: func(err error) { logger.Error("index failed", "folder", dir, "error", err) }})
	d.failure = failure
	disk := &failStopFS{FS: fs, failure: failure}
	cache := pebble.NewCache(derivedCacheBytes)
	defer cache.Unref()
	options := &pebble.Options{
		FS: bufferedFS{disk}, Cache: cache, DisableWAL: true, FormatMajorVersion: pebbleFormat, MemTableSize: derivedMemTableBytes,
		MemTableStopWritesThreshold: 4, L0CompactionThreshold: 24, L0StopWritesThreshold: 64, MaxOpenFiles: 256,
		Logger: derivedLogger{logger, failure},
		EventListener: &pebble.EventListener{
			// The read that found it fails, which is enough for data that can be rebuilt.
			DataCorruption: func(info pebble.DataCorruptionInfo) {
				logger.Error("index is damaged; stop the node and delete the folder", "folder", dir, "error", info.Details)
			},
			// Pebble would retry a failed flush or compaction at once, and forever.
			BackgroundError: func(err error) {
				if pebble.IsCorruptionError(err) { // the database can still be closed, so OpenDerived can rebuild it
					failure.set(fmt.Errorf("the index is damaged; delete %s, and it is rebuilt: %w", dir, err))
					return
				}
				failure.giveUp(fmt.Errorf("the index: %w", err))
			},
		},
	}
	for i := range options.Levels {
		options.Levels[i].FilterPolicy = bloom.FilterPolicy(bloomBitsPerKey)
		options.Levels[i].Compression = func() *sstable.CompressionProfile { return block.FastestCompression }
	}
	return d.failure.guard(func() (err error) {
		d.db, err = pebble.Open(dir, options)
		d.table = table{d.db}
		disk.armed.Store(err == nil)
		return err
	})
}

// resume finds out how far the database is, and checks that it belongs to the log.
func (d *Derived) resume(version uint8, log Log) error {
	format, err := d.Get(metaFormat)
	switch {
	case err != nil:
		return err
	case format == nil:
		return d.db.Set(metaFormat, []byte{version}, pebble.NoSync)
	case !bytes.Equal(format, []byte{version}):
		return errors.New("it is of another version")
	}
	head, err := d.Get(metaHead)
	if err != nil || head == nil {
		return err
	}
	size, n := binary.Uvarint(head)
	if n <= 0 || size == 0 || size > log.Size() {
		return errors.New("it is ahead of the ledger")
	}
	return log.Entries(size-1, size, func(_ uint64, entry []byte) error {
		if leaf := merkle.LeafHash(entry); !bytes.Equal(leaf[:], head[n:]) {
			return errors.New("it was made from other entries")
		}
		d.size.Store(size)
		return nil
	})
}

// Size returns the number of entries that were taken in.
func (d *Derived) Size() uint64 { return d.size.Load() }

// Close writes everything out, and gives up at the first write that fails. No other call may be running.
func (d *Derived) Close() error {
	return d.failure.guard(func() error { return errors.Join(d.db.Flush(), d.db.Close()) })
}

// guardedTable reads the database until it has failed for good.
type guardedTable struct {
	table
	failure *failure
}

// Get implements Table.
func (t guardedTable) Get(key []byte) ([]byte, error) {
	if err := t.failure.err(); err != nil {
		return nil, err
	}
	return t.table.Get(key)
}

// Scan implements Table.
func (t guardedTable) Scan(prefix []byte, use func(key, value []byte) (bool, error)) error {
	if err := t.failure.err(); err != nil {
		return err
	}
	return t.table.Scan(prefix, use)
}

// table reads the database, or a batch on top of it.
type table struct{ from pebble.Reader }

func (t table) Get(key []byte) ([]byte, error) {
	value, closer, err := t.from.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("store: read the index: %w", err)
	}
	return append([]byte{}, value...), closer.Close()
}

func (t table) Scan(prefix []byte, use func(key, value []byte) (bool, error)) error {
	iter, err := t.from.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: after(prefix)})
	if err != nil {
		return fmt.Errorf("store: read the index: %w", err)
	}
	for more := iter.First(); more; more = more && err == nil && iter.Next() {
		more, err = use(iter.Key(), iter.Value())
	}
	return errors.Join(err, iter.Close())
}

type derivedLogger struct {
	*slog.Logger
	failure *failure
}

func (l derivedLogger) Infof(format string, args ...any) { l.Debug(fmt.Sprintf(format, args...)) }
func (l derivedLogger) Errorf(format string, args ...any) {
	l.Error("index failed", "error", fmt.Sprintf(format, args...))
}

// Fatalf never returns. Whoever waits for Pebble gets the failure as an error.
func (l derivedLogger) Fatalf(format string, args ...any) {
	l.failure.stop(fmt.Errorf("the index: "+format, args...))
}
