package raftlog

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// cachedDisk is a disk behind a page cache. After a failed fsync the cache has what the
// disk has not, and nobody writes it by himself any more.
type cachedDisk struct {
	memDisk // the cache
	disk    memDisk
}

func (c cachedDisk) StoreLogs(logs []*raft.Log) error {
	return errors.Join(c.memDisk.StoreLogs(logs), c.disk.StoreLogs(logs))
}

func (c cachedDisk) DeleteRange(first, last uint64) error {
	return errors.Join(c.memDisk.DeleteRange(first, last), c.disk.DeleteRange(first, last))
}

// What the log shows after a start stays after a power cut, also what a failed fsync of
// the process before left in the page cache only.
func TestStartWritesAgainWhatTheCacheHas(t *testing.T) {
	for moved := range uint64(6) { // entries that raft.db seems to have
		ahead, store := cachedDisk{newMemDisk(), newMemDisk()}, cachedDisk{newMemDisk(), newMemDisk()}
		err := errors.Join(ahead.memDisk.StoreLogs(commands(1, 5)), ahead.disk.StoreLogs(commands(1, 4)))
		if moved > 0 {
			err = errors.Join(err, store.memDisk.StoreLogs(commands(1, moved)))
		}
		if err != nil {
			t.Fatal(err)
		}
		log, err := newTieredLog(ahead, store, walFileBytes, func(err error) { t.Error(err) })
		if err != nil {
			t.Fatal(err)
		}
		shown := contents(t, log)
		left, err := newTieredLog(ahead.disk, store.disk, walFileBytes, func(err error) { t.Error(err) })
		if err != nil {
			t.Fatal(err)
		}
		if got := contents(t, left); len(shown) != 5 || len(got) != 5 {
			t.Errorf("%d entries seemed to have moved: %d are shown, %d are left after a power cut", moved, len(shown), len(got))
		}
		if err := errors.Join(log.Close(), left.Close()); err != nil {
			t.Error(err)
		}
	}
}

// A start writes the newest root of each of raft's two databases before any other page.
func TestStartWritesTheRootsFirst(t *testing.T) {
	dir := t.TempDir()
	log, err := openForTest(t, dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(log.Logs.StoreLogs(commands(1, 300)), log.Stable.SetUint64([]byte("LastVoteTerm"), 7), log.Close()); err != nil {
		t.Fatal(err)
	}
	ahead := filepath.Join(dir, WALDir)
	for path, open := range map[string]func() error{
		filepath.Join(dir, StoreFile): func() error {
			store, err := openBolt(dir, false)
			if err != nil {
				return err
			}
			return store.Close()
		},
		filepath.Join(ahead, metadb.FileName): func() error {
			files := newWALFiles(ahead, false)
			_, err := files.Load(ahead)
			return errors.Join(err, files.Close())
		},
	} {
		before, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		long := time.Unix(1, 0)
		if err := errors.Join(os.Chtimes(path, long, long), open()); err != nil {
			t.Fatal(err)
		}
		after, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(path); err != nil || info.ModTime().Equal(long) {
			t.Errorf("%s was not written to: %v", filepath.Base(path), err)
		}
		roots := 2 * os.Getpagesize()
		if len(after) != len(before) || !bytes.Equal(after[roots:], before[roots:]) {
			t.Errorf("%s: more than the roots was written", filepath.Base(path))
		}
	}
}

// namedFiles knows of which files the name is on disk: the first Sync after their creation
// brings it there, a later process's does not.
type namedFiles struct {
	types.VFS
	named  map[string]bool
	opened int
	t      *testing.T
}

type namedFile struct {
	types.WritableFile
	sync func()
}

func (f namedFile) Sync() error {
	f.sync()
	return f.WritableFile.Sync()
}

func (n *namedFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	file, err := n.VFS.Create(dir, name, size)
	return namedFile{file, func() { n.named[name] = true }}, err
}

func (n *namedFiles) OpenWriter(dir, name string) (types.WritableFile, error) {
	if file := filepath.Join(dir, name); !n.named[name] {
		if _, err := os.Stat(file); err == nil {
			n.t.Errorf("%s takes entries, and a power cut may take its name", name)
		}
	}
	n.opened++
	return n.VFS.OpenWriter(dir, name)
}

// Whenever a process ends, the next one writes to no file whose name may be lost.
func TestNoEntryInAFileWithoutAName(t *testing.T) {
	dir, names := t.TempDir(), &namedFiles{VFS: fs.New(), named: map[string]bool{}, t: t}
	for next := uint64(1); next <= 40; {
		files := newWALFiles(dir, true)
		files.VFS = names
		ahead, err := wal.Open(dir, wal.WithSegmentSize(1<<10), wal.WithMetaStore(files), wal.WithSegmentFiler(segment.NewFiler(dir, files)))
		if err != nil {
			t.Fatal(err)
		}
		for stop := next + next%3; err == nil && next <= stop; next++ {
			err = ahead.StoreLogs([]*raft.Log{{Index: next, Data: make([]byte, 1<<10)}}) // fills a file
		}
		// The library waits for the next file before it removes anything, here nothing.
		if err := errors.Join(err, ahead.DeleteRange(1<<20, 1<<20), ahead.Close()); err != nil {
			t.Fatal(err)
		}
	}
	if names.opened < 40 {
		t.Errorf("%d files were opened for writing", names.opened)
	}
}
