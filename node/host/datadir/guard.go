package datadir

import (
	"errors"
	"fmt"
	"path/filepath"
	"runtime"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
	"github.com/custodyledger/custodyledger/ledger/durable/filepin"
)

// storeLockFile is the only file of a store that keeps its name for life, and stays open.
const storeLockFile = "LOCK"

// ErrGone is wrapped by the error of a running node whose open files are no longer those in its data folder.
var ErrGone = errors.New("the data folder was deleted, emptied or replaced while the node ran")

// Guard notices that a running node has lost its data folder. It looks at files, because an emptied mount point is
// still the same folder. The zero value guards nothing, and a Guard is safe for concurrent use.
type Guard struct{ files filepin.Set }

// AddLedger guards the store, which must be open.
func (g *Guard) AddLedger(dataDir string) error {
	return g.files.Pin(filepath.Join(dataDir, LedgerFolder, storeLockFile))
}

// AddRaft guards a member's Raft log, which must be open.
func (g *Guard) AddRaft(dataDir string) error {
	if runtime.GOOS == "windows" { // open files stay behind there when a folder is emptied; elsewhere, each write saves this look
		g.files.Require(filepath.Join(dataDir, ServerFile))
	}
	return g.files.Pin(filepath.Join(dataDir, RaftFolder, raftlog.StoreFile))
}

// Check returns an error that wraps ErrGone if a restart would not find what the node writes.
func (g *Guard) Check() error {
	if err := g.files.Check(); err != nil {
		return fmt.Errorf("%w: %w", ErrGone, err)
	}
	return nil
}
