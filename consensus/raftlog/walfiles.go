package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"

	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// walFiles stands between raft-wal v0.4.2 and its folder. The library recreates a missing file, and mistakes damage
// for a write that a crash cut off. Both would silently shorten the log. So walFiles creates and syncs each file
// before the list of files (wal-meta.db) names it, and checks the listed files before the library reads them.
//
// It wraps both the library's list and its file system, because creating a file involves both.
type walFiles struct {
	types.MetaStore
	types.VFS
	dir string
	// ours says that every file was made here, by a process that did not write to the
	// file of another one. What older programs have written may lack its newest
	// file, and have remains of an older write behind its last one.
	ours bool
	made uint64 // files with lower ids were made
}

func newWALFiles(dir string, ours bool) *walFiles {
	return &walFiles{MetaStore: &boltList{}, VFS: portableFS{fs.New()}, dir: dir, ours: ours}
}

// Load reads the list of files and checks them. What is damaged or missing is
// ErrStateLost.
func (f *walFiles) Load(dir string) (types.PersistentState, error) {
	state, err := f.MetaStore.Load(dir)
	if err != nil {
		return state, err
	}
	f.made = state.NextSegmentID
	for i, info := range state.Segments {
		if isOpenTooEarly := info.SealTime.IsZero() && i < len(state.Segments)-1; isOpenTooEarly || info.Codec != wal.CodecBinaryV1 {
			return state, fmt.Errorf("%w: %s is damaged", ErrStateLost, filepath.Join(f.dir, metadb.FileName))
		}
		if err := f.check(info); err != nil {
			return state, err
		}
	}
	return state, f.checkList(state.NextSegmentID)
}

// boltList is the list of files in wal-meta.db.
type boltList struct{ metadb.BoltMetaDB }

func (l *boltList) Load(dir string) (types.PersistentState, error) {
	state, err := l.load(dir)
	if err != nil {
		return state, err
	}
	if err := writeRootsAgain(filepath.Join(dir, metadb.FileName)); err != nil {
		return state, fmt.Errorf("consensus: write the write-ahead log's list of files again: %w", err)
	}
	return state, nil
}

func (l *boltList) load(dir string) (types.PersistentState, error) {
	if err := checkBolt(filepath.Join(dir, metadb.FileName)); err != nil {
		return types.PersistentState{}, err
	}
	state, err := l.BoltMetaDB.Load(dir)
	if isRefusedDirSync(err, dir) { // the last step of creating the list
		return l.BoltMetaDB.Load(dir)
	}
	return state, err
}

// writeRootsAgain does for an open bbolt file what openBolt says; this one's first commit
// would write to other pages too. The two roots are in the first two pages, of at most
// 64 KiB each, and a root is written as a whole or not at all.
func writeRootsAgain(path string) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	roots := make([]byte, 2*64<<10)
	n, err := file.ReadAt(roots, 0)
	if err == nil || errors.Is(err, io.EOF) {
		_, err = file.WriteAt(roots[:n], 0)
	}
	return errors.Join(err, file.Sync(), file.Close())
}

// check returns ErrStateLost if a listed file is missing, cut short or damaged in a way that a crash cannot
// explain.
func (f *walFiles) check(info types.SegmentInfo) error {
	path := filepath.Join(f.dir, segment.FileName(info))
	read, whole, err := f.scan(path, int64(info.SizeLimit))
	full := !info.SealTime.IsZero()
	switch {
	case errors.Is(err, os.ErrNotExist) && !f.ours && !full:
		return nil // a crash came before it was written to
	case errors.Is(err, os.ErrNotExist):
		return fmt.Errorf("%w: %s is missing", ErrStateLost, path)
	case err != nil:
		return fmt.Errorf("consensus: read the write-ahead log: %w", err)
	case f.ours && !whole:
		return fmt.Errorf("%w: %s is cut short", ErrStateLost, path)
	}
	if read.followed || full && read.end <= int(info.IndexStart) || f.ours && !full && read.damaged {
		return fmt.Errorf("%w: %s is damaged from raft entry %d on", ErrStateLost, path, info.BaseIndex+uint64(read.entries))
	}
	return nil
}

// scan reads a file as far as it was written, which is often a small part of it. whole reports whether it has size bytes.
func (f *walFiles) scan(path string, size int64) (read walRead, whole bool, err error) {
	file, err := f.OpenReader(filepath.Split(path))
	if err != nil {
		return read, false, err
	}
	defer file.Close()
	var start []byte
	for length := scanBytesMin; err == nil; length *= 4 {
		var n int
		start = slices.Grow(start, length-len(start))
		n, err = file.ReadAt(start[len(start):length], int64(len(start)))
		start = start[:len(start)+n]
		if read = readWALFile(start); !read.ranOut {
			break
		}
	}
	if err != nil && err != io.EOF {
		return read, false, err
	}
	n, err := file.ReadAt(make([]byte, 1), max(size-1, 0))
	if err == io.EOF {
		err = nil
	}
	return read, n == 1, err
}

// checkList refuses a list that is older than the files: bbolt falls back to the list
// before when the newest one is damaged.
func (f *walFiles) checkList(next uint64) error {
	files, err := segment.NewFiler(f.dir, f).List()
	if err != nil {
		return err
	}
	for id, base := range files {
		if id < next {
			continue
		}
		path := filepath.Join(f.dir, segment.FileName(types.SegmentInfo{ID: id, BaseIndex: base}))
		read, _, err := f.scan(path, 0)
		if err != nil {
			return fmt.Errorf("consensus: read the write-ahead log: %w", err)
		}
		if read.entries > 0 {
			return fmt.Errorf("%w: %s does not name the newest file", ErrStateLost, filepath.Join(f.dir, metadb.FileName))
		}
	}
	return nil
}

// CommitState makes the file that a new list begins with, and then stores the list.
func (f *walFiles) CommitState(state types.PersistentState) error {
	if n := len(state.Segments); n > 0 && state.Segments[n-1].ID >= f.made {
		info := state.Segments[n-1]
		file, err := f.VFS.Create(f.dir, segment.FileName(info), uint64(info.SizeLimit))
		if err != nil {
			return err
		}
		// The first Sync of a file that the library has created makes its name durable
		// too. The library leaves that to the first write, and a process that opens the
		// file after a kill does not know that it is still to be done.
		if err := errors.Join(file.Sync(), file.Close()); err != nil {
			return err
		}
		f.made = info.ID + 1
	}
	return f.MetaStore.CommitState(state)
}

// Create opens the file that CommitState has made.
func (f *walFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	file, err := f.VFS.OpenWriter(dir, name)
	if errors.Is(err, os.ErrNotExist) {
		return f.VFS.Create(dir, name, size)
	}
	return file, err
}

// A WAL file has a header and then frames, each of a header and, padded to 8 bytes,
// its bytes. Every write ends with a frame that has the checksum of the whole write; the
// first write begins with the file's header. What was never written to is zeros.
//
//	frame header: kind u8 | 0 u24 | length or checksum u32, little-endian
const (
	walHeaderBytes   = 32
	frameHeaderBytes = 8

	frameEntry  = 1
	frameIndex  = 2 // of a full file
	frameCommit = 3

	// EntryBytesMax bounds an entry with what raft notes beside it; a larger length is damage.
	EntryBytesMax = 1 << 20

	// tornBytes is what a disk writes as a whole, or not at all. Disks promise 512
	// bytes, persistent memory less.
	tornBytes = 64

	scanBytesMin = 64 << 10
)

// walRead is how far the writes of a WAL file are whole.
type walRead struct {
	end      int  // of the last whole write
	entries  int  // in whole writes
	damaged  bool // what comes next is no write that a crash cut off
	followed bool // what comes next is damaged, as another write came after it
	ranOut   bool // more bytes could change the result
}

// readWALFile tells damage from the last write before a crash, of which any part may
// be missing. Missing parts are zeros, in units of tornBytes. So a header that is there
// is right, and a write with a wrong checksum that lacks no such unit was whole once.
//
// What it cannot tell: whether the last write was cut off or damaged when its bytes have
// tornBytes zeros in a row, or when a length in it is wrong and leads to zeros.
func readWALFile(file []byte) (read walRead) {
	entries := 0
	for at := walHeaderBytes; at+frameHeaderBytes <= len(file); {
		header := binary.LittleEndian.Uint64(file[at:])
		kind, value := uint32(header), int(header>>32)
		next := at + frameHeaderBytes
		switch {
		case header == 0:
			return read
		case kind == frameEntry && value <= EntryBytesMax:
			entries++
			at = next + (value+7)&^7
		case kind == frameIndex:
			at = next + (value+7)&^7
		case kind != frameCommit:
			read.damaged = true
			return read
		case crc32.Checksum(file[read.end:at], crc32.MakeTable(crc32.Castagnoli)) != uint32(value):
			read.ranOut = next+frameHeaderBytes > len(file)
			read.followed = !read.ranOut && binary.LittleEndian.Uint64(file[next:]) != 0
			read.damaged = read.followed || !torn(file, read.end, at)
			return read
		default:
			at, read.end, read.entries = next, next, entries
		}
	}
	read.ranOut = true
	return read
}

// torn reports whether a part of a write is missing that a disk writes as a whole.
func torn(file []byte, from, to int) bool {
	var missing [tornBytes]byte
	for at := (from + tornBytes - 1) / tornBytes * tornBytes; at+tornBytes <= to; at += tornBytes {
		if [tornBytes]byte(file[at:]) == missing {
			return true
		}
	}
	return false
}
