package node

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/datadir"
)

// waitingReminder is how often the log repeats which peers a node is waiting for.
const waitingReminder = time.Minute

// recall asks the others, before raft starts, what this node has signed. It gives up when stop ends.
func (n *Node) recall(stop context.Context) error {
	ctx, cancel := context.WithCancelCause(n.ctx)
	var attending sync.WaitGroup
	defer attending.Wait()
	defer cancel(nil)
	defer context.AfterFunc(stop, func() { cancel(errStartEnded) })()
	attending.Go(func() { cancel(n.attendWait(ctx, n.options.Clock)) })

	// A node that an earlier run has stopped still asks its peers once, so that it can tell them of a fork.
	marked, err := datadir.ReadStop(n.config.DataDir)
	if err != nil {
		return err
	}
	cosigner, earlier := n.cosigner.Load(), marked.Err()
	if earlier != nil {
		cosigner.StopSigning(earlier)
	}
	switch err := cmp.Or(cosigner.Recall(ctx), earlier); {
	case errors.Is(err, cosign.ErrRolledBack):
		n.rememberStop(err)
		return err
	case datadir.IsFork(err):
		context.AfterFunc(stop, n.cancel) // a signal ends the time in which the node tells its peers
		n.stopProcess(err)
		return err
	case err != nil:
		return context.Cause(ctx)
	}
	return nil
}

// waitsFor returns the peers that the start is waiting for.
func (n *Node) waitsFor() []string {
	if cosigner := n.cosigner.Load(); cosigner != nil {
		return cosigner.WaitsFor()
	}
	return nil
}

func waitingReason(missing []string) string {
	return "waiting for " + strings.Join(missing, ", ") + " to say what this node has signed; " +
		"if a peer stays away, `custodyd stop-waiting` ends the wait"
}

// stopWaiting is the node's api.StopWaitingFunc. It ends the wait of the start or of the signing.
func (n *Node) stopWaiting(peer string) (ended bool, waitsFor []string) {
	cosigner := n.cosigner.Load()
	if cosigner == nil {
		return false, nil
	}
	ended, err := cosigner.StopWaiting(peer)
	if err != nil {
		n.stopProcess(err) // the store has failed
	}
	if ended {
		n.logger.Warn("the operator has ended the wait for a peer", "peer", peer)
	}
	if waitsFor = cosigner.WaitsFor(); len(waitsFor) == 0 {
		waitsFor = cosigner.SigningWaitsFor()
	}
	return ended, waitsFor
}

// attendWait runs until ctx ends, while the start may be waiting for peers. It tells the operator whom the node waits
// for. It also follows changes of members and addresses, since a missing peer may have been replaced or have moved.
// An error means that the node cannot start.
func (n *Node) attendWait(ctx context.Context, clock func() time.Time) error {
	gauge := prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Namespace: "custody", Name: "waiting_for_peer", Help: "1 for each peer that a starting node waits for.",
	}, []string{"peer"})
	n.registry.MustRegister(gauge)
	defer gauge.Reset()

	var told []string
	var toldAt time.Time
	admitted := n.roster.Nodes(clock())
	for {
		select {
		case <-time.After(fetchPause):
		case <-ctx.Done():
			return nil
		}
		missing := n.waitsFor()
		if len(missing) == 0 {
			continue
		}
		n.condition.waitsLong.Store(true)
		if !slices.Equal(missing, told) || time.Since(toldAt) >= waitingReminder {
			told, toldAt = missing, time.Now()
			gauge.Reset()
			for _, peer := range missing {
				gauge.WithLabelValues(peer).Set(1)
			}
			n.logger.Warn("waiting for peers before voting or signing; start them, or end the wait with `custodyd stop-waiting PEER` "+
				"after reading \"A node that waits for a peer\" in docs/association/runbook.md", "peers", missing)
		}
		admitted = n.findPeers(ctx, admitted, clock())
		if n.roster.State().Revision().Cluster > n.cluster {
			return n.newerCluster()
		}
	}
}

// findPeers asks the other nodes who the members are today and where they are, and returns those members.
func (n *Node) findPeers(ctx context.Context, admitted []ledger.PolicyNode, now time.Time) []ledger.PolicyNode {
	if n.roster.State().Council == nil {
		n.fetchKeys(ctx)
	} else {
		n.fetchMembers(ctx)
	}
	nodes := n.roster.Nodes(now)
	if !slices.Equal(nodes, admitted) {
		n.admitPeers(nodes)
	}
	n.peers.book.Exchange(ctx, n.peers.calls)
	return nodes
}
