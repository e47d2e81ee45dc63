package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/store"
)

const (
	scrubBytesPerSecond = 4 << 20
	scrubPause          = 6 * time.Hour
)

// scrub looks for damage that nobody has read yet, while the other nodes still have a
// good copy.
func (n *Node) scrub() {
	switch err := n.store.Scrub(n.ctx, scrubBytesPerSecond); {
	case err == nil:
		n.scrubbed.SetToCurrentTime()
	case errors.Is(err, store.ErrCorrupt):
		n.stopProcess(err)
	case n.ctx.Err() == nil:
		n.logger.Warn("store scrub failed; retrying", "error", err, "again_in", scrubPause)
	}
}

// openStore refuses a ledger in which an earlier run found damage: the node would
// otherwise vote and lead until it reads that block again.
func (n *Node) openStore() (err error) {
	if err := datadir.KnownDamage(n.config.DataDir); err != nil {
		return err
	}
	n.store, err = datadir.OpenLedger(n.config.DataDir, store.Options{
		CacheBytes: n.config.Limits.CacheBytes, ItemCacheBytes: n.config.Limits.ItemCacheBytes, Fatal: n.stopProcess, Log: n.logger,
		MemTableBytes: uint64(n.options.logFileBytes()),
	})
	return err
}

// checkFolder stops a node that has lost its data folder, even if the node writes nothing.
func (n *Node) checkFolder() {
	if err := n.folder.Check(); err != nil {
		n.stopProcess(err)
	}
}

// lostFolder returns an error that wraps datadir.ErrGone if the loss of the data folder explains a failure.
func (n *Node) lostFolder(failure error) error {
	if errors.Is(failure, consensus.ErrHung) || errors.Is(failure, consensus.ErrLoopHung) {
		return nil // a look at the disk might hang too
	}
	return n.folder.Check()
}

// rememberDamage notes in the data folder that the ledger is damaged, if err says so.
// It must not wait for the disk; if the note is lost, the next scrub finds the damage again.
func (n *Node) rememberDamage(err error) {
	if !datadir.IsDamage(err) {
		return
	}
	found := strings.ReplaceAll(err.Error(), store.ErrCorrupt.Error()+": ", "")
	if err := os.WriteFile(filepath.Join(n.config.DataDir, datadir.DamageFile), fmt.Appendf(nil, "%.2000s\n", found), 0o600); err != nil {
		n.logger.Error("failed to write corruption marker", "error", err)
	}
}
