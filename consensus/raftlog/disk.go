package raftlog

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/custodyledger/custodyledger/ledger/durable"
)

const (
	StoreFile = "raft.db"
	WALDir    = "raft-journal"

	// raftLogLockWait bounds the wait for another process that holds the file.
	raftLogLockWait = time.Second

	// walFileBytes is the size of a file of the WAL, taken from the disk when
	// the file is begun. There are two while one of them is full and not moved yet.
	walFileBytes = 32 << 20
)

// keyWAL is set once the WAL of this raft.db exists. A WAL that is
// missing after that has taken entries with it that were acknowledged.
var keyWAL = []byte("custody/journal/v1")

// What keyWAL says. Older programs know only whether it is set, and so may go
// on with a folder after an orderly end.
var (
	walAtRest = []byte{1} // empty since an orderly end, or written by an older program
	walInUse  = []byte{2} // every file of it was made by walFiles
)

// Disk is raft's log, term and vote on this node's disk.
type Disk struct {
	Logs   raft.LogStore
	Stable raft.StableStore
	Close  func() error
}

// Open opens raft's log and votes in dir, each write fsynced. What is
// damaged comes back as ErrStateLost. fatal is told when entries cannot be moved
// from the WAL. fileBytes is the size of the WAL's new files; 0 means 32 MiB.
func Open(dir string, fileBytes int, logger hclog.Logger, fatal func(error)) (*Disk, error) {
	store, err := openBolt(dir, false)
	if err != nil {
		return nil, err
	}
	files, err := findWAL(dir, store, beginWAL)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	bolt := &Disk{Logs: store, Stable: store, Close: store.Close}
	return bolt.withWAL(files, cmp.Or(fileBytes, walFileBytes), logger, fatal)
}

// withWAL puts a WAL in front of d. It closes d if it fails.
func (d *Disk) withWAL(files *walFiles, fileBytes int, logger hclog.Logger, fatal func(error)) (_ *Disk, err error) {
	defer d.closeOnError(&err)
	defer RecoverDamage("the raft log", &err)
	ahead, err := d.openWAL(files, fileBytes, logger)
	if err != nil {
		return nil, err
	}
	log, err := newTieredLog(ahead, d.Logs, fileBytes, fatal)
	if err != nil {
		return nil, err
	}
	closeParts := d.Close
	d.Logs = log
	d.Close = func() error {
		err := log.Close()
		if err == nil && !log.ill.Load() {
			err = d.markWAL(walAtRest)
		}
		return errors.Join(err, closeParts())
	}
	return d, d.markWAL(walInUse)
}

// openWAL opens the WAL, and makes d.Close close the WAL too, even after an error.
func (d *Disk) openWAL(files *walFiles, fileBytes int, logger hclog.Logger) (*wal.WAL, error) {
	closeStore := d.Close
	d.Close = func() error { return errors.Join(files.Close(), closeStore()) }
	ahead, err := wal.Open(files.dir, wal.WithSegmentSize(fileBytes), wal.WithLogger(logger),
		wal.WithMetaStore(files), wal.WithSegmentFiler(segment.NewFiler(files.dir, files)))
	if errors.Is(err, wal.ErrCorrupt) {
		err = fmt.Errorf("%w: %w", ErrStateLost, err)
	}
	if err != nil {
		return nil, fmt.Errorf("consensus: open %s: %w", files.dir, err)
	}
	d.Close = func() error { return errors.Join(ahead.Close(), closeStore()) }
	return ahead, nil
}

func (d *Disk) markWAL(state []byte) (err error) {
	defer RecoverDamage("the raft log", &err)
	if err := d.Stable.Set(keyWAL, state); err != nil {
		return fmt.Errorf("consensus: mark the write-ahead log: %w", err)
	}
	return nil
}

// closeOnError, deferred, releases the files and their locks after a failure.
func (d *Disk) closeOnError(err *error) {
	if *err != nil {
		*err = errors.Join(*err, d.Close())
	}
}

// openBolt opens raft.db. The library makes an empty commit then, which writes bbolt's
// root and no other page, and waits for the disk. That is needed: when an fsync fails the
// process ends, but Linux takes the page for written, and the next process reads a root
// (a vote, say) that is not on disk. Any other first commit could write to pages that
// the root on disk still uses.
func openBolt(dir string, readOnly bool) (store *raftboltdb.BoltStore, err error) {
	path := filepath.Join(dir, StoreFile)
	if err := checkBolt(path); err != nil {
		return nil, err
	}
	defer RecoverDamage(path, &err)
	store, err = raftboltdb.New(raftboltdb.Options{
		Path: path,
		BoltOptions: &bbolt.Options{
			ReadOnly: readOnly,
			Timeout:  raftLogLockWait,
			// The free list is rebuilt when the file is opened instead of being
			// rewritten on every commit.
			NoFreelistSync: true,
			FreelistType:   bbolt.FreelistMapType,
		},
	})
	if errors.Is(err, bolterrors.ErrIncompatibleValue) {
		return nil, fmt.Errorf("%w: %s is damaged: %v", ErrStateLost, path, err)
	}
	if err != nil {
		return nil, fmt.Errorf("consensus: open %s: %w", path, err)
	}
	return store, nil
}

// findWAL finds the WAL that belongs to a store, or begins it.
func findWAL(dir string, store raft.StableStore, begin func(path string) error) (_ *walFiles, err error) {
	path := filepath.Join(dir, WALDir)
	defer RecoverDamage(path, &err)
	begun, err := store.Get(keyWAL)
	switch {
	case err != nil && !IsNotFound(err):
		return nil, fmt.Errorf("consensus: read the mark of the write-ahead log: %w", err)
	case len(begun) == 0:
		err = begin(path)
	default:
		// Without this file the library would begin anew.
		index := filepath.Join(path, metadb.FileName)
		if _, err = os.Stat(index); errors.Is(err, os.ErrNotExist) {
			err = fmt.Errorf("%w: %s is missing", ErrStateLost, index)
		}
	}
	if err != nil {
		return nil, err
	}
	return newWALFiles(path, bytes.Equal(begun, walInUse)), nil
}

// beginWAL makes an empty folder that stays after a power cut. What is there came
// from a start that did not get as far as the mark.
func beginWAL(path string) error {
	err := os.RemoveAll(path)
	if err == nil {
		err = os.Mkdir(path, 0o700)
	}
	if err == nil {
		err = durable.SyncDir(filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("consensus: begin the write-ahead log: %w", err)
	}
	return nil
}

// IsNotFound knows the answer of raft's stable stores to a missing key; raft
// itself compares the text too.
func IsNotFound(err error) bool { return err != nil && err.Error() == "not found" }
