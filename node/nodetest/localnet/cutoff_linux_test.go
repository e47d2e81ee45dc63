package localnet_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// route leads the connections that a node opens to some of its peers over a link, from the node's next start on.
func (n *network) route(from *localnet.Node, over *link, peers ...*localnet.Node) {
	lines := "peer_addresses:\n"
	for _, peer := range peers {
		address, err := proxy(n.t.Context(), peer.PeerAddress, over, over)
		n.must(err)
		lines += fmt.Sprintf("  %s: %s\n", peer.Member.Node, address)
	}
	n.must(from.Configure(lines))
}

// awaitNoLeader opens a plain gRPC watch at a node, calls cut once that works, and demands that it ends with NO_LEADER.
func (n *network) awaitNoLeader(node *localnet.Node, cut func()) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.ctx, recoveryTimeout/4)
	defer cancel()
	login, err := n.AuditorLogin(ctx)
	n.must(err)
	conn, err := dial(node.ClientAddress, login)
	n.must(err)
	defer conn.Close()
	stream, err := custodyv1.NewLedgerServiceClient(conn).Watch(ctx, &custodyv1.WatchRequest{})
	n.must(err)
	_, err = stream.Recv()
	n.must(err)
	cut()
	for err == nil {
		_, err = stream.Recv()
	}
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && info.Reason == string(contract.ReasonNoLeader) {
			return
		}
	}
	n.t.Fatalf("the watch at %s ended with %v", node.Member.Node, err)
}

func TestWatchLeavesANodeThatIsCutOff(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	var cable link
	n := &network{t: t}
	n = start(t, func(net *localnet.Net) {
		nodes := net.Nodes()
		n.route(nodes[0], &cable, nodes[1:]...)
		n.route(nodes[1], &cable, nodes[0])
		n.route(nodes[2], &cable, nodes[0])
	})
	watcher, err := n.NewClient(0)
	n.must(err)
	defer watcher.Close()
	n.client = n.clientAt(n.Nodes()[1], false)
	ctx, cancel := context.WithTimeout(n.ctx, recoveryTimeout/2)
	defer cancel()

	var next uint64
	stone := n.stone()
	for entry, err := range watcher.Watch(ctx, 0, nil) {
		n.must(err)
		if entry.Index != next {
			t.Fatalf("got entry %d, want %d", entry.Index, next)
		}
		if next++; entry.Index == 0 {
			n.awaitNoLeader(n.Nodes()[0], func() { cable.set(quality{cut: true}) })
			_, err := n.client.Append(n.ctx, stone)
			n.must(err)
		}
		if entry.Event != nil && entry.Event.ID == stone.ID() {
			return
		}
	}
}

func TestFollowerWithoutItsSourceEndsItsWatches(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := start(t, nil)
	var cable link
	source := n.Nodes()[0]
	address, err := proxy(t.Context(), source.ClientAddress, &cable, &cable)
	n.must(err)
	follower, err := n.AddFollower(n.ctx, "reader", source, address)
	n.must(err)
	n.awaitNoLeader(follower, func() { cable.set(quality{cut: true}) })
}

// A firewall blocks only the connections that a follower opens, so the leader still sends it entries.
func TestNodeThatCannotCallItsLeaderIsNotReady(t *testing.T) {
	t.Parallel()
	withEitherLeader(t, func(t *testing.T, n mixedNetwork) {
		var firewall link
		n.route(n.today, &firewall, n.leader, n.other)
		n.must(errors.Join(n.today.Stop(n.ctx), n.today.Restart(n.ctx)))

		firewall.set(quality{cut: true})
		n.await("the node stays ready", func() bool {
			_, ready := get(n.today, "/readyz")
			return !ready
		})
		if status, err := n.today.Status(n.ctx); err != nil || status.LeaderNodeId == "" {
			t.Errorf("the node should still know its leader: %v, %v", status, err)
		}
		firewall.set(quality{})
		n.must(n.today.WaitReady(n.ctx))
	})
}
