package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"go.etcd.io/bbolt"
)

const (
	raftLogFile    = "raft.db"
	raftJournalDir = "raft-journal"

	// raftLogLockWait bounds the wait for another process that holds the file.
	raftLogLockWait = time.Second

	// journalFileBytes is the size of a file of the journal, taken from the disk when
	// the file is begun. There are two while one of them is full and not moved yet.
	journalFileBytes = 32 << 20
)

// keyJournal is set once the journal of this raft.db exists. A journal that is
// missing after that has taken entries with it that were acknowledged.
var keyJournal = []byte("custody/journal/v1")

// What keyJournal says. Programs made before know only whether it is set, and so may go
// on with a folder after an orderly end.
var (
	journalAtRest = []byte{1} // empty since an orderly end, or written by a program made before
	journalInUse  = []byte{2} // every file of it was made by journalFiles
)

// diskLog is raft's log, term and vote on this node's disk.
type diskLog struct {
	logs   raft.LogStore
	stable raft.StableStore
	close  func() error
}

// openDiskLog opens raft's log and votes in dir, each write fsynced. What is
// damaged comes back as ErrStateLost. fatal is told when entries cannot be moved
// from the journal.
func openDiskLog(dir string, logger *slog.Logger, fatal func(error)) (*diskLog, error) {
	store, err := openBolt(dir)
	if err != nil {
		return nil, err
	}
	files, err := findJournal(dir, store)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}
	bolt := &diskLog{logs: store, stable: store, close: store.Close}
	return bolt.withJournal(files, journalFileBytes, logger, fatal)
}

// withJournal puts a journal in front of d. It closes d if it fails.
func (d *diskLog) withJournal(files *journalFiles, fileBytes int, logger *slog.Logger, fatal func(error)) (_ *diskLog, err error) {
	defer damaged("the raft log", &err)
	journal, err := wal.Open(files.dir, wal.WithSegmentSize(fileBytes), wal.WithLogger(raftLogger(logger)),
		wal.WithMetaStore(files), wal.WithSegmentFiler(segment.NewFiler(files.dir, files)))
	if errors.Is(err, wal.ErrCorrupt) {
		err = fmt.Errorf("%w: %w", ErrStateLost, err)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("consensus: open %s: %w", files.dir, err), files.Close(), d.close())
	}
	log, err := newJournaledLog(journal, d.logs, fileBytes, fatal)
	if err != nil {
		return nil, errors.Join(err, journal.Close(), d.close())
	}
	closeAll := func() error {
		err := errors.Join(log.Close(), journal.Close())
		if err == nil && !log.ill.Load() {
			err = d.stable.Set(keyJournal, journalAtRest)
		}
		return errors.Join(err, d.close())
	}
	if err := d.stable.Set(keyJournal, journalInUse); err != nil {
		return nil, errors.Join(fmt.Errorf("consensus: mark the write-ahead log: %w", err), closeAll())
	}
	return &diskLog{logs: log, stable: d.stable, close: closeAll}, nil
}

// openBolt opens raft.db. The library makes an empty commit then, which writes bbolt's
// root and no other page, and waits for the disk. That is needed: when an fsync fails the
// process ends, but Linux takes the page for written, and the next process reads a root
// (a vote, say) that is not on disk. Any other first commit could write to pages that
// the root on disk still uses.
func openBolt(dir string) (store *raftboltdb.BoltStore, err error) {
	path := filepath.Join(dir, raftLogFile)
	defer damaged(path, &err)
	store, err = raftboltdb.New(raftboltdb.Options{
		Path: path,
		BoltOptions: &bbolt.Options{
			Timeout: raftLogLockWait,
			// The free list is rebuilt when the file is opened instead of being
			// rewritten on every commit.
			NoFreelistSync: true,
			FreelistType:   bbolt.FreelistMapType,
		},
	})
	if err != nil {
		return nil, fmt.Errorf("consensus: open %s: %w", path, err)
	}
	return store, nil
}

// damaged makes an error of a panic: bbolt, which the journal uses too, reports some
// damage that way.
func damaged(path string, err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("%w: %s is damaged: %v", ErrStateLost, path, p)
	}
}

// findJournal finds the journal that belongs to a store, or begins it.
func findJournal(dir string, store raft.StableStore) (_ *journalFiles, err error) {
	path := filepath.Join(dir, raftJournalDir)
	defer damaged(path, &err)
	begun, err := store.Get(keyJournal)
	switch {
	case err != nil && !isNotFound(err):
		return nil, fmt.Errorf("consensus: read the mark of the write-ahead log: %w", err)
	case len(begun) == 0:
		err = beginJournal(path)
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
	return newJournalFiles(path, bytes.Equal(begun, journalInUse)), nil
}

// beginJournal makes an empty folder that stays after a power cut. What is there came
// from a start that did not get as far as the mark.
func beginJournal(path string) error {
	err := os.RemoveAll(path)
	if err == nil {
		err = os.Mkdir(path, 0o700)
	}
	if err == nil {
		err = syncDir(filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("consensus: begin the write-ahead log: %w", err)
	}
	return nil
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
