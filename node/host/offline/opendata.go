package offline

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/store"
)

// OpenData opens for reading a stopped node's data folder, a backup, or the ledger folder of either.
// For a backup that is not as it was written, the error wraps backup.ErrDamaged, backup.ErrNotBackup
// or store.ErrCorrupt. The caller closes the store.
func OpenData(ctx context.Context, dir string) (*store.Store, error) {
	if backup.HasManifest(dir) {
		return openBackup(ctx, dir)
	}
	if full, err := filepath.Abs(dir); err == nil && filepath.Base(full) == datadir.LedgerFolder && backup.HasManifest(filepath.Dir(full)) {
		return openBackup(ctx, filepath.Dir(full))
	}
	ledgerDir := filepath.Join(dir, datadir.LedgerFolder)
	if info, err := os.Stat(ledgerDir); err != nil || !info.IsDir() {
		s, err := store.Open(dir, store.Options{ReadOnly: true})
		if errors.Is(err, store.ErrNotFounded) {
			err = fmt.Errorf("%w; name a node's data folder, or the folder of a single backup", err)
		}
		return s, err
	}
	s, err := store.Open(ledgerDir, store.Options{ReadOnly: true})
	if err != nil || nodefile.Exists(filepath.Join(dir, datadir.ServerFile)) || nodefile.Exists(filepath.Join(dir, datadir.RaftFolder)) {
		return s, err
	}
	if size, _ := s.Head(); size > 1 && s.Position().IsZero() { // a follower's: it has entries without raft
		return s, nil
	}
	err = fmt.Errorf("%w: it has no backup.json, so entries may be missing. To read what is there, name %s",
		backup.ErrNotBackup, ledgerDir)
	return nil, errors.Join(err, s.Close())
}

// openBackup also checks what a replay of the entries does not read, and a restore needs.
func openBackup(ctx context.Context, dir string) (*store.Store, error) {
	s, err := backup.Open(dir)
	if err != nil {
		return nil, err
	}
	if err = backup.CheckLength(dir); err == nil {
		err = s.Scrub(ctx, 0)
	}
	if err == nil {
		err = backup.CheckFiles(ctx, dir)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}
