package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"syscall"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// A bbolt file is a tree of pages. All numbers have the machine's byte order, and offsets count from their element.
//
//	page:           id u64 | kind u16 | count u16 | further pages u32 | elements
//	branch element: key offset u32 | key length u32 | child page u64
//	leaf element:   flags u32 | key offset u32 | key length u32 | value length u32; the value follows the key
//	bucket value:   root page u64 | sequence u64 | a leaf page, if the root is 0
//	free list:      page ids u64; with a count of 0xffff, the first number is the real count
const (
	pageHeaderBytes   = 16
	elementBytes      = 16
	bucketHeaderBytes = 16

	branchPage   = 0x01
	leafPage     = 0x02
	freeListPage = 0x10
	bucketFlag   = 0x01

	// The first two pages name the root and the free list in turn, at these offsets.
	metaPages      = 2
	rootOffset     = 32
	freeListOffset = 48
	noFreeList     = math.MaxUint64
)

// checkBolt returns ErrStateLost if the pages of a bbolt file do not form a tree. A missing or empty file passes.
//
// bbolt trusts its pages. It walks them in a goroutine of its own when it opens a file for writing, and a panic there
// cannot be recovered. Its own Tx.Check follows damaged offsets out of the mapped file.
func checkBolt(path string) error {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || info.Size() == 0 {
		return err
	}

	// Opened for reading, bbolt verifies only the first two pages, and keeps writers out.
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: raftLogLockWait})
	if err == nil {
		defer db.Close()
		err = db.View(func(tx *bbolt.Tx) error {
			pages := boltPages{file: file, pageBytes: int64(db.Info().PageSize), used: map[uint64]bool{}}
			pages.count = uint64(tx.Size() / pages.pageBytes)
			pages.stored = uint64(info.Size() / pages.pageBytes)
			return pages.checkAll(int64(tx.ID() % metaPages))
		})
	}
	_, isSystemError := errors.AsType[syscall.Errno](err)
	switch {
	case err == nil:
		return nil
	case isSystemError, errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("consensus: open %s: %w", path, err)
	}
	return fmt.Errorf("%w: %s is damaged: %v", ErrStateLost, path, err)
}

// boltPages is one walk through a file.
type boltPages struct {
	file      io.ReaderAt
	pageBytes int64
	count     uint64 // of the pages that the file should have
	stored    uint64 // how many pages it has
	used      map[uint64]bool
}

// page is a page with its further pages, or the page inside a bucket's value. Reading beyond its end fails.
type page struct{ *io.SectionReader }

func (p page) read(offset, length int64) ([]byte, error) {
	if offset+length > p.Size() {
		return nil, errors.New("an offset leads out of its page")
	}
	b := make([]byte, length)
	_, err := io.ReadFull(io.NewSectionReader(p, offset, length), b)
	return b, err
}

func (p page) header() (kind uint16, count int64, err error) {
	b, err := p.read(0, pageHeaderBytes)
	if err != nil {
		return 0, 0, err
	}
	return binary.NativeEndian.Uint16(b[8:]), int64(binary.NativeEndian.Uint16(b[10:])), nil
}

func (w boltPages) checkAll(metaPage int64) error {
	meta, err := page{io.NewSectionReader(w.file, metaPage*w.pageBytes, w.pageBytes)}.read(0, freeListOffset+8)
	if err != nil {
		return err
	}
	if err := w.checkTree(binary.NativeEndian.Uint64(meta[rootOffset:]), nil, nil); err != nil {
		return err
	}
	if id := binary.NativeEndian.Uint64(meta[freeListOffset:]); id != noFreeList {
		return w.checkFreeList(id)
	}
	return nil
}

// claim notes the one use that a page may have.
func (w boltPages) claim(id uint64) error {
	if id < metaPages || id >= w.count || w.used[id] {
		return fmt.Errorf("page %d does not exist, or is used twice", id)
	}
	w.used[id] = true
	return nil
}

// open claims a page and its further pages.
func (w boltPages) open(id uint64) (page, error) {
	if id >= w.stored {
		return page{}, fmt.Errorf("it ends before page %d", id)
	}
	start := int64(id) * w.pageBytes
	header := make([]byte, pageHeaderBytes)
	if _, err := w.file.ReadAt(header, start); err != nil {
		return page{}, err
	}
	length := 1 + uint64(binary.NativeEndian.Uint32(header[12:]))
	if binary.NativeEndian.Uint64(header) != id || id+length > w.stored {
		return page{}, fmt.Errorf("page %d has a wrong header, or is cut short", id)
	}
	for i := range length {
		if err := w.claim(id + i); err != nil {
			return page{}, err
		}
	}
	return page{io.NewSectionReader(w.file, start, int64(length)*w.pageBytes)}, nil
}

func (w boltPages) checkTree(id uint64, low, high []byte) error {
	p, err := w.open(id)
	if err != nil {
		return err
	}
	return w.checkElements(p, low, high)
}

// checkElements checks a page and all below it. Its keys must ascend from low to below high; nil is no bound.
func (w boltPages) checkElements(p page, low, high []byte) error {
	kind, count, err := p.header()
	if err != nil {
		return err
	}
	if isValid := kind == leafPage || kind == branchPage && count > 0; !isValid {
		return fmt.Errorf("a page has kind %d and %d elements", kind, count)
	}
	elements, err := p.read(pageHeaderBytes, count*elementBytes)
	if err != nil {
		return err
	}

	// The elements are taken from the last to the first, so that each key is the bound of the element before it.
	for i := count - 1; i >= 0; i-- {
		element := elements[i*elementBytes:]
		field := func(number int) int64 { return int64(binary.NativeEndian.Uint32(element[4*number:])) }
		keyOffset, keyLength := field(0), field(1)
		if kind == leafPage {
			keyOffset, keyLength = field(1), field(2)
		}
		keyOffset += pageHeaderBytes + i*elementBytes
		key, err := p.read(keyOffset, keyLength)
		if err != nil {
			return err
		}
		if len(key) == 0 || bytes.Compare(key, low) < 0 || high != nil && bytes.Compare(key, high) >= 0 {
			return errors.New("its keys are out of order")
		}
		valueOffset := keyOffset + keyLength
		switch {
		case kind == branchPage:
			err = w.checkTree(binary.NativeEndian.Uint64(element[8:]), key, high)
		case valueOffset+field(3) > p.Size():
			err = errors.New("a value is longer than its page")
		case field(0)&bucketFlag != 0:
			err = w.checkBucket(page{io.NewSectionReader(p, valueOffset, field(3))})
		}
		if err != nil {
			return err
		}
		high = key
	}
	return nil
}

func (w boltPages) checkBucket(value page) error {
	header, err := value.read(0, bucketHeaderBytes)
	if err != nil {
		return err
	}
	if root := binary.NativeEndian.Uint64(header); root != 0 {
		return w.checkTree(root, nil, nil)
	}
	return w.checkElements(page{io.NewSectionReader(value, bucketHeaderBytes, value.Size()-bucketHeaderBytes)}, nil, nil)
}

// checkFreeList refuses a list that would have bbolt overwrite a page of the tree.
func (w boltPages) checkFreeList(id uint64) error {
	p, err := w.open(id)
	if err != nil {
		return err
	}
	kind, count, err := p.header()
	if err != nil {
		return err
	}
	if kind != freeListPage {
		return fmt.Errorf("its free list has kind %d", kind)
	}
	offset := int64(pageHeaderBytes)
	if count == math.MaxUint16 {
		b, err := p.read(offset, 8)
		if err != nil {
			return err
		}
		count = int64(min(binary.NativeEndian.Uint64(b), w.count))
		offset += 8
	}
	ids, err := p.read(offset, 8*count)
	for ; err == nil && len(ids) > 0; ids = ids[8:] {
		err = w.claim(binary.NativeEndian.Uint64(ids))
	}
	return err
}
