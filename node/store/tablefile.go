package store

import (
	"bufio"
	"errors"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const tableBufferBytes = 256 << 10

// bufferedFS writes table files in large pieces; Pebble makes a system call for each block.
// It only appends to such a file, and reads it after it has synced it.
type bufferedFS struct{ vfs.FS }

func (fs bufferedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := fs.FS.Create(name, category)
	if err != nil || !strings.HasSuffix(name, ".sst") {
		return f, err
	}
	return tableFile{f, bufio.NewWriterSize(f, tableBufferBytes)}, nil
}

// Unwrap implements vfs.FS.
func (fs bufferedFS) Unwrap() vfs.FS { return fs.FS }

type tableFile struct {
	vfs.File
	buffer *bufio.Writer
}

func (f tableFile) Write(p []byte) (int, error) { return f.buffer.Write(p) }

func (f tableFile) Sync() error     { return errors.Join(f.buffer.Flush(), f.File.Sync()) }
func (f tableFile) SyncData() error { return errors.Join(f.buffer.Flush(), f.File.SyncData()) }
func (f tableFile) Close() error    { return errors.Join(f.buffer.Flush(), f.File.Close()) }

func (f tableFile) SyncTo(length int64) (bool, error) {
	if err := f.buffer.Flush(); err != nil {
		return false, err
	}
	return f.File.SyncTo(length)
}
