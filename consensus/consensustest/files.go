package consensustest

import (
	"bytes"
	"cmp"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"syscall"

	"github.com/hashicorp/raft-wal/types"
)

// sectorBytes is what a disk writes as a whole.
const sectorBytes = 512

// file is a write-ahead log file. Its fields are guarded by the drive's lock.
type file struct {
	drive          *Drive
	cached, synced []byte
	dirty          []int // offsets of the sectors that the next sync writes
	named          bool  // its directory entry is on disk
	created        bool  // by this process, whose first sync then also syncs the directory
}

func (f *file) clone(on *Drive) *file {
	return &file{drive: on, cached: bytes.Clone(f.cached), synced: bytes.Clone(f.synced), dirty: slices.Clone(f.dirty), named: f.named}
}

func (f *file) afterPowerCut(on *Drive, random *rand.Rand) *file {
	left, lostPercent := f.clone(on), 50*random.IntN(3)
	left.dirty = slices.DeleteFunc(left.dirty, func(int) bool { return random.IntN(100) < lostPercent })
	left.writeBack()
	left.cached, left.named = bytes.Clone(left.synced), true
	return left
}

func (f *file) writeBack() {
	f.synced = extend(f.synced, len(f.cached))
	for _, at := range f.dirty {
		copy(f.synced[at:], f.cached[at:min(at+sectorBytes, len(f.cached))])
	}
	f.dirty = nil
}

func extend(b []byte, size int) []byte { return append(b, make([]byte, max(0, size-len(b)))...) }

func (f *file) WriteAt(b []byte, offset int64) (int, error) {
	from, to := int(offset), int(offset)+len(b)
	return len(b), f.drive.db.write(LogStored, func() {
		f.cached = extend(f.cached, to)
		copy(f.cached[from:], b)
		for at := from - from%sectorBytes; at < to; at += sectorBytes {
			f.dirty = append(f.dirty, at)
		}
	})
}

func (f *file) Sync() error {
	var failure error
	err := f.drive.db.write(LogStored, func() {
		switch SyncMode(f.drive.syncs.Load()) {
		case SyncWorks:
			f.writeBack()
			f.named = f.named || f.created
		case SyncFails:
			f.dirty, failure = nil, syscall.EIO
		case SyncLies:
			f.drive.lied = true
		}
	})
	return cmp.Or(err, failure)
}

func (f *file) ReadAt(b []byte, offset int64) (int, error) {
	f.drive.db.mu.Lock()
	defer f.drive.db.mu.Unlock()
	return bytes.NewReader(f.cached).ReadAt(b, offset)
}

func (f *file) Close() error { return nil }

// folder is the write-ahead log's folder.
type folder struct{ *Drive }

func (d folder) ListDir(string) ([]string, error) {
	d.db.mu.Lock()
	defer d.db.mu.Unlock()
	return slices.Sorted(maps.Keys(d.files)), nil
}

func (d folder) Create(dir, name string, size uint64) (types.WritableFile, error) {
	if _, err := d.OpenWriter(dir, name); err == nil {
		return nil, &os.PathError{Op: "create", Path: name, Err: os.ErrExist}
	}
	f := &file{drive: d.Drive, cached: make([]byte, size), created: true}
	return f, d.db.write(LogStored, func() { d.files[name] = f })
}

func (d folder) Delete(_, name string) error {
	return d.db.write(LogTruncated, func() { delete(d.files, name) })
}

func (d folder) OpenReader(dir, name string) (types.ReadableFile, error) {
	return d.OpenWriter(dir, name)
}

func (d folder) OpenWriter(_, name string) (types.WritableFile, error) {
	d.db.mu.Lock()
	defer d.db.mu.Unlock()
	if f, ok := d.files[name]; ok {
		return f, nil
	}
	return nil, os.ErrNotExist
}

// fileList is wal-meta.db.
type fileList struct {
	types.MetaStore // nil: votes are not kept here
	drive           *Drive
}

// Load empties a folder without a list, as the product does before it begins a write-ahead log.
func (l fileList) Load(string) (types.PersistentState, error) {
	if l.drive.list.NextSegmentID == 0 {
		l.drive.db.changed(func() { clear(l.drive.files) })
	}
	return l.drive.list, nil
}

func (l fileList) Close() error { return nil }

func (l fileList) CommitState(state types.PersistentState) error {
	return l.drive.db.write(LogStored, func() { l.drive.list = state })
}
