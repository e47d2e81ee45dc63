package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/web"
)

const (
	// callsPatience is how long calls that are being answered may take after
	// SIGTERM.
	callsPatience = 5 * time.Second
	webPatience   = time.Second

	readinessPause = 200 * time.Millisecond
	restPause      = 250 * time.Millisecond

	// joinCallTimeout bounds one request to be taken in; while the node catches
	// up it is asked for again and again.
	joinCallTimeout = time.Minute
	joinPause       = time.Second
)

// Close stops the node: clients first, so that what was accepted is answered;
// then consensus, which hands leadership on while it still reaches its peers;
// then the peer port; the store last, when nobody reads it any more. It must
// not be called after Fatal gave an error: a write may hang.
//
// If the data folder is gone, or goes meanwhile, Close gives up with an error that wraps ErrFatal.
func (n *Node) Close() error {
	n.closed.Do(func() { n.closeErr = closeUnlessGone(n.folder.Check, n.close) })
	return n.closeErr
}

// closeUnlessGone neither begins nor awaits closing without the data folder. The store would write into a
// replacement, or wait forever for its last flush.
func closeUnlessGone(checkFolder, closeNode func() error) error {
	closed := make(chan error, 1)
	beginClosing := sync.OnceFunc(func() { go func() { closed <- closeNode() }() })
	for tick := time.Tick(healthPause); ; {
		if err := checkFolder(); err != nil {
			return fmt.Errorf("%w: %w", ErrFatal, err)
		}
		beginClosing()
		select {
		case err := <-closed:
			return err
		case <-tick:
		}
	}
}

func (n *Node) close() error {
	n.condition.stopping.Store(true)
	n.cancel()
	for _, entrance := range n.entrances {
		entrance.close()
	}
	if server := n.api.Load(); server != nil {
		ctx, cancel := context.WithTimeout(context.Background(), callsPatience)
		server.Shutdown(ctx)
		cancel()
	}
	n.running.Wait()
	var errs []error
	if n.public != nil {
		ctx, cancel := context.WithTimeout(context.Background(), webPatience)
		errs = append(errs, n.public.Shutdown(ctx))
		cancel()
	}
	if n.source != nil {
		errs = append(errs, n.source.Close())
	}
	if n.backups != nil {
		errs = append(errs, n.backups.Close())
	}
	if cosigner := n.cosigner.Load(); cosigner != nil {
		errs = append(errs, cosigner.Close())
	}
	if r := n.Replica(); r != nil {
		errs = append(errs, r.Close())
	}
	if n.peers.server != nil {
		n.peers.server.Stop()
	}
	if n.peers.calls != nil {
		errs = append(errs, n.peers.calls.Close())
	}
	if n.peers.port != nil {
		errs = append(errs, n.peers.port.Close())
	}
	for _, server := range []*web.Server{n.http.web, n.http.metrics, n.http.profiles} {
		if server != nil {
			ctx, cancel := context.WithTimeout(context.Background(), webPatience)
			errs = append(errs, server.Shutdown(ctx))
			cancel()
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), callsPatience)
	defer cancel()
	n.tracer.Close(ctx)
	n.reads.Flush()
	n.flushActivity()
	if n.advisories != nil {
		errs = append(errs, n.advisories.Close())
	}
	if n.signed != nil {
		n.signed.save()
	}
	if n.store != nil {
		errs = append(errs, n.store.Close())
	}
	return errors.Join(errs...)
}

// followReadiness tells grpc.health.v1 what /readyz says, and the log what
// changes.
func (n *Node) followReadiness() {
	var last []string
	for first := true; n.ctx.Err() == nil; first = false {
		reasons := n.NotReady()
		if first || !slices.Equal(reasons, last) {
			n.api.Load().SetServing(len(reasons) == 0)
			n.logger.Info("readiness", "ready", len(reasons) == 0, "reasons", reasons, "leader", n.leader())
			last = reasons
		}
		n.sleep(readinessPause)
	}
}

func (n *Node) leader() string {
	if n.follower != nil {
		return n.follower.LeaderElsewhere()
	}
	return n.Replica().Leader()
}

// every calls do in the background, now and after each pause, until the node stops.
func (n *Node) every(pause time.Duration, do func()) {
	n.running.Go(func() {
		for n.ctx.Err() == nil {
			do()
			n.sleep(pause)
		}
	})
}

// sleep returns early when the node stops.
func (n *Node) sleep(pause time.Duration) {
	select {
	case <-time.After(pause):
	case <-n.ctx.Done():
	}
}

// fillRights finds out who had what in a ledger that an older version wrote. Until then
// the node does not know it; it serves everything else.
func (n *Node) fillRights() {
	if n.store.HasRights() {
		return
	}
	size, _ := n.store.Head()
	n.logger.Info("rebuilding access index after upgrade", "entries", size)
	switch err := n.store.FillRights(n.ctx); {
	case err == nil:
		n.logger.Info("access index rebuilt")
	case n.ctx.Err() == nil:
		n.logger.Error("failed to rebuild access index; restart the node to retry", "error", err)
	}
}

// join asks the leader, whichever node that is, to put this new server in the
// place of the old one, until it has its vote. The answer that it has is noted
// in the data folder.
func (n *Node) join(folder datadir.Server) {
	logger := countRepeats(n.logger)
	for n.ctx.Err() == nil {
		for _, other := range n.roster.State().InForce.Nodes {
			if other.ID == n.server.Node || n.ctx.Err() != nil {
				continue
			}
			// Only a voter is elected: then the answer was lost, and nobody else can repeat it.
			hasVote := n.Replica().Leader() == n.server.Node || n.joinAt(other.ID, logger)
			if hasVote && n.isCaughtUp() {
				folder.Joined = true
				if err := folder.Write(n.config.DataDir, keyfile.Write); err != nil {
					n.logger.Error("joined the cluster but failed to save that; will retry at the next start", "error", err)
				}
				n.condition.joining.Store(false)
				return
			}
		}
		n.sleep(joinPause)
	}
}

func (n *Node) joinAt(other string, logger *slog.Logger) bool {
	ctx, cancel := context.WithTimeout(n.ctx, joinCallTimeout)
	defer cancel()
	err := n.peers.calls.Rejoin(ctx, other, n.server)
	switch {
	case err == nil:
		n.logger.Info("joined the cluster", "server", n.server.String(), "leader", other)
		return true
	case errors.Is(err, replica.ErrOtherServer):
		logger.Info("waiting to join; stop this node's former server if it still runs. If this is another machine, "+
			"set peer_address and client_address, and check the firewall", "asked", other, "error", err)
	case n.ctx.Err() == nil:
		logger.Info("waiting to join; that needs a leader and a majority of the nodes without this one, so bring back any that are down. "+
			"If no majority still has its data, see `custodyd recover --help`", "asked", other, "error", err)
	}
	return false
}

// isCaughtUp reports whether the node has applied all that the cluster has acknowledged, which includes the last
// final checkpoint. The leader compares only entries before it gives the vote.
func (n *Node) isCaughtUp() bool {
	ctx, cancel := context.WithTimeout(n.ctx, joinCallTimeout)
	defer cancel()
	snapshot, err := n.Replica().Read(ctx, nil)
	return err == nil && snapshot.Close() == nil
}
