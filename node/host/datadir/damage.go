package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/store"
)

// KnownDamage returns the damage that an earlier run has noted, or nil if the folder is certainly not marked.
func KnownDamage(dataDir string) error {
	found, isThere, err := nodefile.ReadMarker(filepath.Join(dataDir, DamageFile))
	if err != nil || !isThere {
		return err
	}
	return fmt.Errorf("%w, as an earlier run found: %s", store.ErrCorrupt, strings.TrimSpace(string(found)))
}

// ForgetDamage is for a ledger that has been verified in full.
func ForgetDamage(dataDir string) error {
	if err := os.Remove(filepath.Join(dataDir, DamageFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// IsDamage tells wrong or missing bytes from a read that failed and may work next time.
func IsDamage(err error) bool {
	var errno syscall.Errno
	return errors.Is(err, store.ErrCorrupt) && (!errors.As(err, &errno) || errors.Is(errno, fs.ErrNotExist))
}
