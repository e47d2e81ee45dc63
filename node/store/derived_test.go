package store_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// TestDerivedWithTooFewOpenFiles refuses every further file from each point of an opening on, for a new index and for
// one that exists. The error must name the cause, and the index must keep its content.
func TestDerivedWithTooFewOpenFiles(t *testing.T) {
	trade := storetest.NewTrade(picks(3))
	s := found(t, trade, storetest.NewCrashable().Options())
	defer closeStore(t, s)
	log := s.Snapshot()
	defer log.Close()
	genesis, file := s.Genesis()
	open := func(fs vfs.FS) (*store.Derived, error) {
		return store.OpenDerivedOn(fs, "index", 1, genesis, ledger.GenesisID(file), log, slog.New(slog.DiscardHandler))
	}
	opensFile := func(op errorfs.Op) bool {
		return op.Kind == errorfs.OpCreate || op.Kind == errorfs.OpOpen || op.Kind == errorfs.OpOpenDir || op.Kind == errorfs.OpList
	}
	for _, exists := range []bool{false, true} {
		for allowed := int64(0); ; allowed++ {
			disk := vfs.NewCrashableMem()
			if exists {
				d, err := open(disk)
				if err != nil {
					t.Fatal(err)
				}
				if err := d.Follow(log, log.Size(), func(*store.Step) error { return nil }); err != nil {
					t.Fatal(err)
				}
				if err := d.Close(); err != nil {
					t.Fatal(err)
				}
			}
			limit := &fault{fits: opensFile, err: syscall.EMFILE}
			limit.left.Store(allowed)
			limit.on.Store(true)
			d, err := open(errorfs.Wrap(disk, limit))
			limit.on.Store(false)
			if err == nil {
				if err := d.Close(); err != nil || allowed == 0 {
					t.Fatalf("with %d files, the index opens, and closes with: %v", allowed, err)
				}
				break
			}
			if !strings.Contains(err.Error(), syscall.EMFILE.Error()) { // the node chooses its advice by this text
				t.Fatalf("with %d files: %v", allowed, err)
			}

			// The next process has enough files.
			d, err = open(disk.CrashClone(vfs.CrashCloneCfg{}))
			if err != nil {
				t.Fatalf("after a start with %d files: %v", allowed, err)
			}
			if exists && d.Size() != log.Size() {
				t.Errorf("a start with %d files has thrown the index away", allowed)
			}
			if err := d.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// errorCounter is a log that counts its errors, and closes flooded at the hundredth.
type errorCounter struct {
	slog.Handler
	count   *atomic.Int64
	flooded chan struct{}
}

func (c errorCounter) Enabled(_ context.Context, level slog.Level) bool {
	return level >= slog.LevelError
}

func (c errorCounter) Handle(context.Context, slog.Record) error {
	if c.count.Add(1) == 100 {
		close(c.flooded)
	}
	return nil
}

// TestDerivedClosesOnAFullDisk fills the disk at each write of Close in turn. Close must give up at the first error,
// and the next process must get a working index.
func TestDerivedClosesOnAFullDisk(t *testing.T) {
	s := found(t, storetest.NewTrade(picks(3)), storetest.NewCrashable().Options())
	defer closeStore(t, s)
	log := s.Snapshot()
	defer log.Close()
	genesis, file := s.Genesis()
	openAndFollow := func(fs vfs.FS, handler slog.Handler) *store.Derived {
		d, err := store.OpenDerivedOn(fs, "index", 1, genesis, ledger.GenesisID(file), log, slog.New(handler))
		succeed(t, err)
		succeed(t, d.Follow(log, log.Size(), func(*store.Step) error { return nil }))
		return d
	}
	for allowed := int64(0); ; allowed++ {
		disk := vfs.NewCrashableMem()
		full := &fault{fits: writes, err: syscall.ENOSPC}
		full.left.Store(allowed)
		logged := errorCounter{slog.DiscardHandler, new(atomic.Int64), make(chan struct{})}
		d := openAndFollow(errorfs.Wrap(disk, full), logged)
		full.on.Store(true)
		closed := make(chan error, 1)
		go func() { closed <- d.Close() }()
		var err error
		select {
		case err = <-closed:
		case <-logged.flooded:
			t.Fatalf("with room for %d writes, Close retries without end", allowed)
		}
		if err == nil && allowed > 0 {
			return
		}
		if !errors.Is(err, store.ErrFailed) || !errors.Is(err, syscall.ENOSPC) || logged.count.Load() > 1 {
			t.Fatalf("with room for %d writes, Close logged %d errors and returned: %v", allowed, logged.count.Load(), err)
		}
		if err := d.Follow(log, log.Size(), nil); !errors.Is(err, store.ErrFailed) {
			t.Errorf("without a new entry, Follow hides the failure: %v", err)
		}
		succeed(t, openAndFollow(disk.CrashClone(vfs.CrashCloneCfg{}), slog.DiscardHandler).Close())
	}
}
