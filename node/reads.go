package node

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/web"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// warnOfOpenReads logs that everybody sees all trade without a login.
func (n *Node) warnOfOpenReads() {
	if n.config.OpenReads {
		n.logger.Warn("open_reads: everybody who reaches this node sees the trade of all members, of the other associations too")
	}
}

// upToDate keeps clients from taking a ledger that stands still for the current one.
type upToDate struct {
	diskAware
	node *Node
}

// Read implements api.Backend. A node serves no reads until it has joined: an auditor would take its empty or restored
// ledger for one that has shrunk.
func (b upToDate) Read(ctx context.Context, consistency *custodyv1.Consistency) (*store.Snapshot, error) {
	if b.node.condition.joining.Load() {
		return nil, consensus.ErrCatchingUp
	}
	return b.diskAware.Read(ctx, consistency)
}

// Status implements api.Backend.
func (b upToDate) Status() *custodyv1.GetStatusResponse {
	status := b.diskAware.Status()
	if b.node.condition.joining.Load() && status.State != custodyv1.NodeState_NODE_STATE_LEADER {
		status.State = custodyv1.NodeState_NODE_STATE_CATCHING_UP
	}
	return status
}

const (
	// stallPause is how often a watch without news checks that news can still reach its node.
	stallPause = time.Second
	// cutOffSeconds is for how long a node has no leader before it ends its watches. An election takes less.
	cutOffSeconds = 5
)

// WaitSize implements api.Backend. It fails when the node is cut off, so that a watch moves to another node.
func (b upToDate) WaitSize(ctx context.Context, size uint64) error {
	for b.Size() < size {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := b.stalled(); err != nil {
			return err
		}
		pause, cancel := context.WithTimeout(ctx, stallPause)
		_ = b.diskAware.WaitSize(pause, size) // it fails only when the pause or ctx ends
		cancel()
	}
	return nil
}

// stalled says why the node's ledger has stopped following the cluster's, and is nil while it follows.
func (b upToDate) stalled() error {
	switch {
	case b.node.leaderless() >= cutOffSeconds:
		return &consensus.NotLeaderError{}
	case b.Stuck() != "":
		return consensus.ErrCatchingUp
	}
	return b.Live()
}

// listenSocket listens on a Unix socket that its owner alone can connect to.
func listenSocket(path string) (net.Listener, error) {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	listener, err := net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	return listener, nil
}

// serveHTTP serves the metrics on a port of their own if the configuration has one.
func (n *Node) serveHTTP(listeners listeners) {
	public := web.Config{
		NotReady: n.NotReady, Logger: countRepeats(n.logger), Log: n.store, OpenReads: n.config.OpenReads, LocalReads: n.config.LocalReads,
		Links: n.answerLink, Ledger: n.id, Recovered: n.wasRecovered, Reads: n.reads, Joining: n.condition.joining.Load,
	}
	if n.config.MetricsListen == "" {
		public.Metrics = n.Metrics()
	} else {
		n.http.metrics = web.Serve(listeners.take("metrics"), web.Config{Metrics: n.Metrics(), NotReady: n.NotReady, Logger: n.logger})
	}
	if n.config.PprofListen != "" {
		n.http.profiles = web.ServeProfiles(n.ctx, listeners.take("pprof"), n.logger)
	}
	n.http.web = web.Serve(listeners.take("http"), public)
}
