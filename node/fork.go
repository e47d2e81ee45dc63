package node

import (
	"context"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/datadir"
)

// ForkNoticeDefault is the default of Options.ForkNotice. Peers compare final checkpoints every five seconds.
const ForkNoticeDefault = 15 * time.Second

// hasPeers reports whether there are other nodes, and this one answers them.
func (n *Node) hasPeers() bool { return n.cosigner.Load() != nil && len(n.roster.IDs()) > 1 }

// endAfterFork ends the process, after giving the peers time to see the fork. A node that exited at once would take
// its history with it, and the others would go on with theirs as if it had merely crashed.
// Meanwhile the node neither signs, votes nor serves clients.
func (n *Node) endAfterFork(err error) {
	n.logger.Error("this ledger contradicts another node's; answering only peers until the node exits", "exits_in", n.options.ForkNotice, "error", err)
	n.cosigner.Load().StopSigning(err)
	n.condition.forked.Store(true)
	go func() {
		<-n.opened
		if r := n.Replica(); r != nil {
			r.Withdraw(err)
		}
		if server := n.api.Load(); server != nil {
			ctx, cancel := context.WithTimeout(context.Background(), webPatience)
			defer cancel()
			server.Shutdown(ctx)
			n.serveNotice()
		}
	}()
	n.sleep(n.options.ForkNotice)
	n.fatal <- datadir.WithNextStep(n.config, err)
}

// rememberStop writes datadir.StopFile, if the node must not run again for this reason.
func (n *Node) rememberStop(reason error) {
	stop := datadir.Stop{Text: reason.Error()}
	switch {
	case errors.Is(reason, cosign.ErrForked):
		stop.Code = datadir.StopForked
	case errors.Is(reason, consensus.ErrDiverged):
		stop.Code = datadir.StopDiverged
	case errors.Is(reason, cosign.ErrRolledBack):
		stop.Code = datadir.StopOldCopy
	default:
		return
	}
	if n.folder.Check() != nil {
		return // the folder that is there is not the one that has failed
	}
	if err := stop.Write(n.config.DataDir); err != nil {
		n.logger.Error("failed to note why the node must not run again; do not start it", "error", err)
	}
}
