package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Scrub reads every table file, bypassing the store's cache, and checks the checksum of
// every block. It reads at most bytesPerSecond, or at full speed with 0, and holds up
// neither writes nor Close. The error is a CorruptError that names the file, ErrClosed,
// ErrFailed, or one of ctx or the file system; none of them stops the store.
func (s *Store) Scrub(ctx context.Context, bytesPerSecond int64) error {
	paths, err := s.tables()
	if err != nil {
		return err
	}
	for _, path := range paths {
		var errno syscall.Errno
		switch err := s.scrubTable(ctx, path, bytesPerSecond); {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
		case errors.As(err, &errno) && errno != syscall.EIO && !errors.Is(err, os.ErrNotExist):
			return fmt.Errorf("store: check %s: %w", path, err)
		default:
			// A compaction may have replaced the file meanwhile.
			live, listErr := s.tables()
			if listErr != nil {
				return listErr
			}
			if slices.Contains(live, path) {
				return corrupt(err, "file %s", path)
			}
		}
	}
	return nil
}

// tables lists the table files that the ledger consists of now.
func (s *Store) tables() ([]string, error) {
	s.lifecycle.RLock()
	defer s.lifecycle.RUnlock()
	if s.closed {
		return nil, ErrClosed
	}
	var levels [][]pebble.SSTableInfo
	if err := s.failure.guard(func() (err error) { levels, err = s.db.SSTables(); return err }); err != nil {
		return nil, err
	}
	var paths []string
	for _, table := range slices.Concat(levels...) {
		paths = append(paths, s.disk.PathJoin(s.dir, table.BackingSSTNum.String()+".sst"))
	}
	return paths, nil
}

func (s *Store) scrubTable(ctx context.Context, path string, bytesPerSecond int64) error {
	file, err := s.disk.Open(path)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	readable, err := sstable.NewSimpleReadable(&pacedFile{File: file, ctx: ctx, bytesPerSecond: bytesPerSecond, left: info.Size()})
	if err != nil {
		return errors.Join(err, file.Close())
	}
	options := Options{FS: s.disk}.pebbleOptions(s.failure)
	options.EnsureDefaults()
	reader, err := sstable.NewReader(ctx, readable, options.MakeReaderOptions())
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(reader.ValidateBlockChecksums(), reader.Close())
}

// paceBytes is how much is read between two pauses: waking up costs more than a block.
const paceBytes = 256 << 10

// pacedFile waits before it reads for as long as the bytes take at the given rate.
type pacedFile struct {
	vfs.File
	ctx            context.Context
	bytesPerSecond int64
	left           int64 // bytes of the file that were not waited for
	paid           int64 // bytes that were waited for and not read
}

func (f *pacedFile) ReadAt(p []byte, offset int64) (int, error) {
	if f.paid -= int64(len(p)); f.paid < 0 && f.bytesPerSecond > 0 {
		step := max(-f.paid, min(paceBytes, f.left))
		f.paid, f.left = f.paid+step, f.left-step
		select {
		case <-time.After(time.Duration(step) * time.Second / time.Duration(f.bytesPerSecond)):
		case <-f.ctx.Done():
			return 0, f.ctx.Err()
		}
	}
	return f.File.ReadAt(p, offset)
}
