package raftlog

import (
	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"
)

// Substitutes replace the WAL's folder.
type Substitutes struct {
	List      types.MetaStore
	Files     types.VFS
	FileBytes int
	// Delay wraps the log to make it slow. The files cannot be: they are
	// written under mutexes, where virtual time stands still.
	Delay func(raft.LogStore) raft.LogStore
}

// OpenOn is Open for tests, on stores in place of raft.db. A nil s leaves the WAL out.
func OpenOn(logs raft.LogStore, stable raft.StableStore, s *Substitutes, logger hclog.Logger, fatal func(error)) (*Disk, error) {
	store := &Disk{Logs: logs, Stable: stable, Close: func() error { return nil }}
	if s == nil {
		return store, nil
	}
	files := &walFiles{MetaStore: s.List, VFS: s.Files, dir: WALDir, ours: true}
	log, err := store.withWAL(files, s.FileBytes, logger, fatal)
	if err == nil {
		log.Logs = s.Delay(log.Logs)
	}
	return log, err
}
