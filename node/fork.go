package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// ForkNoticeDefault is the default of Options.ForkNotice. Peers compare final checkpoints every five seconds.
const ForkNoticeDefault = 15 * time.Second

// isFork reports whether an error says that this node's ledger contradicts that of the others.
func isFork(err error) bool {
	return errors.Is(err, cosign.ErrForked) || errors.Is(err, consensus.ErrDiverged)
}

// hasPeers reports whether there are other nodes, and this one answers them.
func (n *Node) hasPeers() bool { return n.recalling.Load() != nil && len(n.roster.IDs()) > 1 }

// stopFile lies in the data folder of a node whose peers have shown that it is forked, or an old copy. It keeps the
// node from running again when those peers are down, and can no longer show it.
const stopFile = "stopped.txt"

// rememberStop writes stopFile, if err is such a reason.
func (n *Node) rememberStop(err error) {
	if !errors.Is(err, cosign.ErrForked) && !errors.Is(err, cosign.ErrRolledBack) {
		return
	}
	path := filepath.Join(n.config.DataDir, stopFile)
	if err := keyfile.WriteNew(path, fmt.Appendf(nil, "%.2000s\n", err), 0o600); err != nil && !exists(path) {
		n.logger.Error("failed to note why the node must not run again", "error", err)
	}
}

// knownStop returns the reason in stopFile, or nil.
func knownStop(dataDir string) error {
	found, err := keyfile.ReadLimited(filepath.Join(dataDir, stopFile), smallFileBytesMax)
	if err != nil {
		return nil
	}
	reason := cosign.ErrForked
	if strings.HasPrefix(string(found), cosign.ErrRolledBack.Error()) {
		reason = cosign.ErrRolledBack
	}
	details := strings.TrimPrefix(strings.TrimSpace(string(found)), reason.Error())
	return fmt.Errorf("%w%s (as an earlier run found, and noted in %s)", reason, details, stopFile)
}

// endAfterFork ends the process, after giving the peers time to see the fork. A node that exited at once would take
// its history with it, and the others would go on with theirs as if it had merely crashed.
// Meanwhile the node neither signs, votes nor serves clients.
func (n *Node) endAfterFork(err error) {
	n.logger.Error("this ledger contradicts another node's; answering only peers until the node exits", "exits_in", n.forkNotice, "error", err)
	n.recalling.Load().StopSigning(err)
	go func() {
		<-n.opened
		if r := n.Replica(); r != nil {
			r.Withdraw(err)
		}
		if n.api != nil {
			ctx, cancel := context.WithTimeout(context.Background(), webPatience)
			defer cancel()
			n.api.Shutdown(ctx)
		}
	}()
	n.sleep(n.forkNotice)
	n.fatal <- n.config.withNextStep(err)
}
