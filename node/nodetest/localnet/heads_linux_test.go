package localnet_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/store"
)

// awaitAlarmAbout waits until one of the nodes has an alarm of a kind that mentions a text.
func (n *network) awaitAlarmAbout(kind, text string, nodes ...*localnet.Node) {
	n.t.Helper()
	matches := func(alarm string) bool { return strings.HasPrefix(alarm, kind+":") && strings.Contains(alarm, text) }
	n.await(fmt.Sprintf("no alarm %s mentions %q", kind, text), func() bool {
		return slices.ContainsFunc(nodes, func(node *localnet.Node) bool { return slices.ContainsFunc(n.status(node).GetAlarms(), matches) })
	})
}

// One node shows a head of another history. The runbook's "A head that blocks signing" must bring finality back.
func TestBlockingHeadIsSetAside(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := start(t, nil)
	faulty := n.followers()[0]
	honest := n.others(faulty)
	n.fork(faulty)
	stored, err := store.Open(faulty.LedgerDir(), store.Options{})
	n.must(err)
	size, root := stored.Head()
	_, err = stored.SignHead(size, root, 0)
	n.must(errors.Join(err, stored.Close(), faulty.Start()))
	n.await("the node does not start", func() bool { return n.status(faulty).GetLeaderNodeId() != "" })

	n.client = n.clientAt(honest[0], false)
	_, err = n.client.Append(n.ctx, n.stone())
	n.must(err)
	n.awaitAlarmAbout("head_blocks", "node "+faulty.Member.Node, honest...)
	if final := n.status(honest[0]).GetFinalSize(); final >= size {
		t.Fatalf("size %d is final beside another history of size %d", final, size)
	}

	order := filepath.Join(t.TempDir(), "order.txt")
	n.govern(honest[0], fmt.Sprintf("set-aside %s %s", order, faulty.Member.Node))
	n.govern(honest[1], "set-aside "+order)
	n.finalStone()
	n.endedSaying(faulty, "A node that disagrees")
	for _, node := range honest {
		n.await("the alarm stays", func() bool { return !strings.Contains(strings.Join(n.status(node).GetAlarms(), "\n"), "head_blocks") })
	}
}

// commitAlone has a leader commit a stone with one follower. That follower can call no node, and so signs nothing.
func (n *network) commitAlone(leader, follower *localnet.Node) ledger.ItemID {
	n.t.Helper()
	nobody, err := localnet.FreeAddress()
	n.must(err)
	configured, err := os.ReadFile(follower.ConfigPath())
	n.must(err)
	defer n.endWaits(leader, follower)()
	lines := "peer_addresses:\n"
	for _, other := range n.others(follower) {
		lines += fmt.Sprintf("  %s: %s\n", other.Member.Node, nobody)
	}
	n.must(errors.Join(follower.Configure(lines), follower.Start(), leader.Restart(n.ctx)))
	stone := n.stone()
	receipt, err := n.clientAt(leader, false).Append(n.ctx, stone)
	n.must(err)
	n.await("the follower lacks the stone", func() bool { return n.status(follower).GetSize() > receipt.Index })
	n.must(errors.Join(follower.Stop(n.ctx), leader.Stop(n.ctx), os.WriteFile(follower.ConfigPath(), configured, 0o600)))
	return client.RegisteredItem(stone)
}

// A leader gives each follower a history of its own, and goes away. The runbook's "Two committed histories" must
// lead back to a ledger that has every final entry, and convicts no honest node.
func TestTwoCommittedHistoriesAreSettled(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := start(t, nil)
	n.ctx = t.Context()
	liar, honest := n.Nodes()[0], n.Nodes()[1:]
	kept := n.finalStone()
	finalSize := uint64(len(n.verify()))
	for _, node := range n.Nodes() {
		n.await("a node lacks the last final checkpoint", func() bool { return n.status(node).GetFinalSize() == finalSize })
	}
	n.must(n.Stop(n.ctx))
	image := filepath.Join(t.TempDir(), "image")
	n.shell(fmt.Sprintf("cp -a %s %s", liar.Dir(), image))
	dropped := []ledger.ItemID{n.commitAlone(liar, honest[0])}
	n.shell(fmt.Sprintf("rm -r %[1]s && cp -a %[2]s %[1]s", liar.Dir(), image))
	dropped = append(dropped, n.commitAlone(liar, honest[1]))

	// The honest nodes notice, and make neither history final.
	n.restartWithout(liar, honest...)
	n.awaitAlarmAbout("head_differs", "", honest...)
	for _, node := range honest {
		if status := n.status(node); status.GetSize() != finalSize+1 || status.GetFinalSize() != finalSize {
			t.Fatalf("%s has %d entries, of which %d are final", node.Member.Node, status.GetSize(), status.GetFinalSize())
		}
	}

	// They go on from the last final checkpoint, without the liar.
	record := filepath.Join(t.TempDir(), "recovery.txt")
	n.must(errors.Join(honest[0].Stop(n.ctx), honest[1].Stop(n.ctx)))
	plan := n.shell(fmt.Sprintf("custodyd recover prepare --fork --config %s --keep %s -o %s", honest[0].ConfigPath(), honest[1].Member.Node, record))
	if !strings.Contains(plan, "Dropped: 1 ") {
		t.Errorf("the plan says:\n%s", plan)
	}
	for _, node := range honest {
		n.signRecovery(node, record)
	}
	for _, node := range honest {
		n.shell(fmt.Sprintf("custodyd recover begin %s --config %s", record, node.ConfigPath()))
		n.must(node.Start())
	}
	for _, node := range honest {
		n.must(node.WaitReady(n.ctx))
	}
	n.client = n.clientAt(honest[1], false)
	n.finalStone()
	_, err := n.client.GetItem(n.ctx, kept, client.Linearizable)
	n.must(err)
	for i, stone := range dropped {
		if _, err := n.client.GetItem(n.ctx, stone, client.Linearizable); !errors.Is(err, client.ErrRefused) {
			t.Errorf("the stone of history %d: %v", i, err)
		}
	}
	n.shell(fmt.Sprintf("custody audit --genesis %s --node %s --node %s %s",
		n.GenesisPath(), honest[0].ClientAddress, honest[1].ClientAddress, strings.Join(n.auditorFlags(), " ")))
}

// Nodes of the two releases compare their heads. Each follower in turn must fill the quorum alone.
func TestFinalityAmongTwoReleases(t *testing.T) {
	t.Parallel()
	withEitherLeader(t, func(t *testing.T, n mixedNetwork) {
		n.client = n.clientAt(n.leader, false)
		n.finalStones(3)
		for _, stopped := range []*localnet.Node{n.today, n.other} {
			n.must(stopped.Stop(n.ctx))
			n.finalStones(3)
			n.must(stopped.Restart(n.ctx))
		}
		n.verify()
	})
}
