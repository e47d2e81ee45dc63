package raftlog

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"
)

// cutIndex is the WAL library's own list of files, until the power goes: then it
// stays as it is, while the files have what was written to them before.
type cutIndex struct {
	metadb.BoltMetaDB
	cut bool
}

func (c *cutIndex) CommitState(state types.PersistentState) error {
	if c.cut {
		return errPower
	}
	return c.BoltMetaDB.CommitState(state)
}

// cutBeforeRotation brings a WAL to the moment at which a file is marked as full and
// no other one has begun, and gives the index of the last entry that it took.
func cutBeforeRotation(t *testing.T, dir string, fileBytes, entryBytes int, cut func(*wal.WAL, uint64) error) uint64 {
	t.Helper()
	index := &cutIndex{}
	ahead, err := wal.Open(dir, wal.WithSegmentSize(fileBytes), wal.WithMetaStore(index), wal.WithLogger(hclog.NewNullLogger()))
	if err != nil {
		t.Fatal(err)
	}
	_, last, err := Span(ahead)
	if err != nil {
		t.Fatal(err)
	}
	store := func() error {
		err := ahead.StoreLogs([]*raft.Log{{Index: last + 1, Term: 1, Data: make([]byte, entryBytes)}})
		if err == nil {
			last++
		}
		return err
	}
	for range 3 {
		if err := store(); err != nil {
			t.Fatal(err)
		}
	}
	index.cut = true
	if err := cut(ahead, last); err != nil && !errors.Is(err, errPower) {
		t.Fatal(err)
	}
	for err == nil { // until the file is full, or at once
		err = store()
	}
	if !errors.Is(err, wal.ErrSealed) {
		t.Fatal(err)
	}
	if err := ahead.Close(); err != nil {
		t.Fatal(err)
	}
	return last
}

// fillUp has the file become full by itself.
func fillUp(*wal.WAL, uint64) error { return nil }

// removeNewest is what raft does when a leader has other entries.
func removeNewest(ahead *wal.WAL, last uint64) error { return ahead.DeleteRange(last, last) }

// A crash at any moment of a rotation leaves a WAL that takes entries again, after
// this start and after each later one.
func TestPowerCutBetweenSealAndRotation(t *testing.T) {
	for name, cut := range map[string]func(*wal.WAL, uint64) error{"full": fillUp, "newest removed": removeNewest} {
		t.Run(name, func(t *testing.T) {
			dir, store := t.TempDir(), newMemDisk()
			last := cutBeforeRotation(t, dir, 64<<10, 4<<10, cut)
			for range 3 {
				ahead, err := wal.Open(dir, wal.WithSegmentSize(64<<10), wal.WithLogger(hclog.NewNullLogger()))
				if err != nil {
					t.Fatal(err)
				}
				log, err := newTieredLog(ahead, store, walFileBytes, func(err error) { t.Error(err) })
				if err != nil {
					t.Fatal(err)
				}
				if got := len(contents(t, log)); got != int(last) {
					t.Errorf("%d entries are left of %d", got, last)
				}
				if err := log.StoreLogs(commands(last+1, last+1)); err != nil {
					t.Errorf("the next entry: %v", err)
				}
				last++
				if err := errors.Join(log.Close(), ahead.Close()); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// The write that fills a file marks it as full. Where a power cut takes a part of that
// write, the library takes back its entries, and the mark stays.
func TestPowerCutInTheWriteThatFillsAFile(t *testing.T) {
	dir := t.TempDir()
	open := func() *wal.WAL {
		ahead, err := wal.Open(dir, wal.WithSegmentSize(64<<10), wal.WithLogger(hclog.NewNullLogger()))
		if err != nil {
			t.Fatal(err)
		}
		return ahead
	}
	ahead := open()
	large := []*raft.Log{{Index: 1, Term: 1, Data: bytes.Repeat([]byte("lost"), 16<<10)}}
	if err := errors.Join(ahead.StoreLogs(large), ahead.Close()); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	file, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	clear(file[4096:8192])
	if err := os.WriteFile(files[0], file, 0o600); err != nil {
		t.Fatal(err)
	}
	ahead = open()
	log, err := newTieredLog(ahead, newMemDisk(), walFileBytes, func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	if err := log.StoreLogs(commands(1, 1)); err != nil {
		t.Error(err)
	}
	if err := errors.Join(log.Close(), ahead.Close()); err != nil {
		t.Fatal(err)
	}
}
