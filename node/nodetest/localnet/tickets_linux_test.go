package localnet_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// awaitHolders waits until a node has tickets from exactly these peers, and is bound to no others.
func (n *network) awaitHolders(node *localnet.Node, holders ...*localnet.Node) {
	n.t.Helper()
	var want []string
	for _, holder := range holders {
		want = append(want, holder.Member.Node)
	}
	n.await(fmt.Sprintf("the holders of node %s are not %q", node.Member.Node, want), func() bool {
		peers := n.status(node).GetPeers()
		return peers != nil && slices.Equal(peers.TicketHolders, want) && slices.Equal(peers.BoundTo, want)
	})
}

// startTogether starts nodes that may need each other, and waits until they serve.
func (n *network) startTogether(nodes ...*localnet.Node) {
	n.t.Helper()
	for _, node := range nodes {
		n.must(node.Start())
	}
	for _, node := range nodes {
		n.must(node.WaitReady(n.ctx))
	}
}

// finalStoneAt makes a write final through one node.
func (n *network) finalStoneAt(node *localnet.Node) {
	n.t.Helper()
	n.client = n.clientAt(node, false)
	n.finalStone()
}

// With default settings, two nodes restart beside a dead third one, and no operator acts.
func TestSurvivorsRestartWithoutAnOperator(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := start(t, nil)
	t.Cleanup(n.keepLogs)
	a, b, away := n.Nodes()[0], n.Nodes()[1], n.Nodes()[2]
	n.must(away.Stop(n.ctx))
	n.awaitHolders(a, b)
	n.awaitHolders(b, a)

	turns := [][]*localnet.Node{{a}, {b}, {a, b}}
	for restart := range 20 {
		killed := turns[restart%len(turns)]
		for _, node := range killed {
			node.Kill()
		}
		n.startTogether(killed...)
		n.finalStoneAt(killed[0])
	}

	// Once the third node is back, nobody is bound, and any one node can fail.
	n.must(away.Restart(n.ctx))
	for _, failing := range n.Nodes() {
		for _, node := range n.Nodes() {
			n.awaitHolders(node)
		}
		failing.Kill()
		n.finalStoneAt(n.others(failing)[0])
		n.must(failing.Restart(n.ctx))
	}
	n.verify()
}

// A node goes back to the previous release while its data folder has tickets, and is later upgraded again.
func TestReleasedNodeOpensAFolderWithTickets(t *testing.T) {
	released := releasedProgram(t)
	t.Parallel()
	n := start(t, nil)
	t.Cleanup(n.keepLogs)
	downgraded, holder, away := n.Nodes()[0], n.Nodes()[1], n.Nodes()[2]
	n.must(away.Stop(n.ctx))
	n.awaitHolders(downgraded, holder)
	n.awaitHolders(holder, downgraded)

	// The previous release knows no tickets. It confirms none, and its operator ends its wait.
	n.must(downgraded.Stop(n.ctx))
	downgraded.Program = released
	n.restartWithout(away, downgraded)
	n.finalStoneAt(downgraded)
	n.awaitHolders(holder)

	n.must(errors.Join(away.Restart(n.ctx), downgraded.Stop(n.ctx)))
	downgraded.Program = programtest.Path(t, "custodyd")
	n.must(downgraded.Restart(n.ctx))
	n.awaitHolders(downgraded)
	n.finalStoneAt(downgraded)
	n.verify()
}
