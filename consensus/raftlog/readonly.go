package raftlog

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/types"
	bolterrors "go.etcd.io/bbolt/errors"
)

// ErrReadOnly is the answer to a write after OpenReadOnly. OpenReadOnly itself returns it for files that it could
// open only by completing what a crash has interrupted.
var ErrReadOnly = bolterrors.ErrDatabaseReadOnly

// OpenReadOnly is Open for a diagnosis. It finds the same damage, and changes no file.
func OpenReadOnly(dir string) (_ *Disk, err error) {
	info, err := os.Stat(filepath.Join(dir, StoreFile))
	if errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 { // Open would begin an empty log
		empty := raft.NewInmemStore()
		return &Disk{Logs: empty, Stable: empty, Close: func() error { return nil }}, nil
	}
	store, err := openBolt(dir, true)
	if err != nil {
		return nil, err
	}
	d := &Disk{Logs: store, Stable: store, Close: store.Close}
	defer d.closeOnError(&err)
	defer RecoverDamage("the raft log", &err)
	files, err := findWAL(dir, store, func(string) error { return ErrReadOnly })
	if errors.Is(err, ErrReadOnly) { // the first start did not get as far as the WAL
		return d, nil
	}
	if err != nil {
		return nil, err
	}
	files.MetaStore = &readOnlyList{}
	files.VFS = readOnlyFS{files.VFS}
	ahead, err := d.openWAL(files, wal.DefaultSegmentSize, hclog.NewNullLogger())
	if err != nil {
		return nil, err
	}
	log := &tieredLog{ahead: ahead, store: store}
	first, err := checkJoined(ahead, store)
	log.from.Store(first)
	d.Logs = log
	return d, err
}

type readOnlyList struct{ boltList }

func (l *readOnlyList) Load(dir string) (types.PersistentState, error) { return l.load(dir) }
func (*readOnlyList) CommitState(types.PersistentState) error          { return ErrReadOnly }

type readOnlyFS struct{ types.VFS }

func (readOnlyFS) Create(_, _ string, _ uint64) (types.WritableFile, error) { return nil, ErrReadOnly }
func (readOnlyFS) Delete(_, _ string) error                                 { return ErrReadOnly }

func (r readOnlyFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	file, err := r.OpenReader(dir, name)
	return readOnlyFile{file}, err
}

type readOnlyFile struct{ types.ReadableFile }

func (readOnlyFile) WriteAt([]byte, int64) (int, error) { return 0, ErrReadOnly }
func (readOnlyFile) Sync() error                        { return ErrReadOnly }
