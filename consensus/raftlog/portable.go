package raftlog

import (
	"errors"
	"io/fs"

	"github.com/hashicorp/raft-wal/types"

	"github.com/custodyledger/custodyledger/ledger/durable"
)

// portableFS wraps raft-wal's file system, which syncs directories even on Windows.
type portableFS struct{ types.VFS }

func (p portableFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	file, err := p.VFS.Create(dir, name, size)
	if err != nil || durable.CanSyncDir {
		return file, err
	}
	// Only a file from Create syncs its directory, so reopen it.
	if err := file.Close(); err != nil {
		return nil, err
	}
	return p.OpenWriter(dir, name)
}

func (p portableFS) Delete(dir, name string) error {
	if err := p.VFS.Delete(dir, name); !isRefusedDirSync(err, dir) {
		return err
	}
	return nil
}

// isRefusedDirSync reports whether err comes from syncing dir on a system that cannot.
func isRefusedDirSync(err error, dir string) bool {
	failed, ok := errors.AsType[*fs.PathError](err)
	return !durable.CanSyncDir && ok && failed.Op == "sync" && failed.Path == dir
}
