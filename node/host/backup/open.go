package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/store"
)

// HasManifest reports whether a folder has a manifest, readable or not.
func HasManifest(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, manifestFile))
	return err == nil
}

// Open opens the ledger of a backup for reading, if it holds all that the manifest names. The store
// alone cannot tell: it takes a truncated log for a crash. The caller closes the store. Errors are
// those of Verify.
func Open(dir string) (*store.Store, error) {
	m, err := Read(dir)
	if err != nil {
		return nil, err
	}
	s, err := store.Open(filepath.Join(dir, datadir.LedgerFolder), store.Options{ReadOnly: true})
	if errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrNotFounded) {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if err != nil {
		return nil, err
	}
	if err := m.check(dir, s); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (m *Manifest) check(dir string, s *store.Store) error {
	if has := describe(s, m.Node, m.Bytes); *has != *m {
		return fmt.Errorf("%w: the ledger in %s has %d entries with root %s, %d of them final; "+
			"its %s says %d with root %s, %d of them final",
			ErrDamaged, dir, has.Size, has.Root, has.FinalSize, manifestFile, m.Size, m.Root, m.FinalSize)
	}
	return nil
}

// CheckLength returns an error that wraps ErrDamaged if a backup's files are shorter than they were
// written, even if no entry is missing.
func CheckLength(dir string) error {
	m, err := Read(dir)
	if err != nil {
		return err
	}
	files, err := os.ReadDir(filepath.Join(dir, datadir.LedgerFolder))
	if err != nil {
		return err
	}
	var bytes int64
	for _, file := range files {
		info, err := os.Stat(filepath.Join(dir, datadir.LedgerFolder, file.Name()))
		if err != nil {
			return err
		}
		bytes += info.Size()
	}
	if bytes < m.Bytes {
		return fmt.Errorf("%w: the ledger in %s has %d bytes, its %s says %d", ErrDamaged, dir, bytes, manifestFile, m.Bytes)
	}
	return nil
}
