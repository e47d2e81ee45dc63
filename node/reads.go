package node

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/node/web"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// warnOfOpenReads says who sees more than its own trade without showing a login.
func (n *Node) warnOfOpenReads() {
	if n.config.OpenReads {
		n.logger.Warn("open_reads: everybody who reaches this node sees the trade of all members, of the other associations too")
	}
	if n.config.LocalReads && !n.config.localReadsSaid {
		n.logger.Warn("every caller on this machine sees the trade of all members, and through a proxy on it everybody; set local_reads: false, and use logins or the socket, or local_reads: true if that is what you want")
	}
}

// newcomer serves no reads until it has something from the cluster. An auditor would take its
// empty ledger for one that has shrunk.
type newcomer struct{ diskAware }

// Read implements api.Backend.
func (b newcomer) Read(ctx context.Context, consistency *custodyv1.Consistency) (*store.Snapshot, error) {
	if b.Applied().Index == 0 {
		return nil, consensus.ErrCatchingUp
	}
	return b.diskAware.Read(ctx, consistency)
}

// socket is where the operator's socket is.
func (c Config) socket() string {
	if c.ClientSocket != "" {
		return c.ClientSocket
	}
	return filepath.Join(c.DataDir, "client.sock")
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
		NotReady: n.NotReady, Logger: n.logger, Log: n.store, OpenReads: n.config.OpenReads, LocalReads: n.config.LocalReads,
		Links: n.answerLink, Ledger: n.id, Recovered: n.wasRecovered, Reads: n.reads,
	}
	if n.config.MetricsListen == "" {
		public.Metrics = n.Metrics()
	} else {
		n.metrics = web.Serve(listeners.take("metrics"), web.Config{Metrics: n.Metrics(), NotReady: n.NotReady, Logger: n.logger})
	}
	if n.config.PprofListen != "" {
		n.profiles = web.ServeProfiles(n.ctx, listeners.take("pprof"), n.logger)
	}
	n.web = web.Serve(listeners.take("http"), public)
}
