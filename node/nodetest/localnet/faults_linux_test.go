package localnet_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// The quick faults of TestChaos, each once, on three nodes. They mostly wait, so they run in parallel.
func TestFaults(t *testing.T) {
	suitetest.NeedLong(t)
	for _, f := range chooseFaults(t, "pause-all,pause-leader,low-memory,slow-processor,low-disk,io-error,flipped-byte") {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t.Context(), t, setup{seed: 1, nodes: 3, smallDisks: true})
			if missing := f.lacks(c); missing != "" {
				suitetest.Missing(t, "needs %s", missing)
			}
			f.inject(c)
			c.check()
		})
	}
}

// Under load every node is upgraded and downgraded, and each build leads the other. Each build
// also arrives at the same ledger from the first entry on.
func TestUpgradeAndDowngrade(t *testing.T) {
	t.Parallel()
	c := startCluster(t.Context(), t, setup{seed: 1, nodes: 3, mixed: true})
	for range 2 {
		c.swapBuilds()
		// The first node is the only one of its build.
		alone := c.Nodes()[0]
		c.kill(alone)
		c.replaceDisk(alone)
		c.settle()
	}
	c.check()
}

var rejoinEvents = flag.Int("rejoin", 0, "how many events TestRejoinTime records before a node loses its disk")

// A measurement: how long a node that lost its disk takes to get its vote back.
func TestRejoinTime(t *testing.T) {
	if *rejoinEvents == 0 {
		t.Skip("runs with -rejoin EVENTS")
	}
	c := startCluster(t.Context(), t, setup{nodes: 3})
	c.stopLoad() // beside other writers a bulk load gets only its share
	for c.count() < *rejoinEvents {
		c.finish(c.trade(1000))
	}
	c.startLoad()
	node := c.follower()
	c.kill(node)
	lost := time.Now()
	c.replaceDisk(node)
	promised, cancel := context.WithTimeout(c.ctx, 5*time.Minute)
	defer cancel()
	c.must(node.WaitSize(promised, uint64(*rejoinEvents)))
	c.settle()
	t.Logf("%d entries and the vote are back after %v", c.status(node).GetSize(), time.Since(lost).Round(time.Second))
	c.check()
}

// Damage to any kind of file of the ledger ends with the command to run. Damage that no start
// and no client reads is found too, and counts until a verification has cleared the ledger.
func TestDamagedLedger(t *testing.T) {
	suitetest.NeedLong(t)
	n := start(t, nil)
	n.finish(n.trade(150))
	node := n.followers()[0]
	run := []string{"run", "--config", node.ConfigPath()}
	keep := []string{"rejoin", "--keep-ledger", "--config", node.ConfigPath()}
	n.must(node.WaitSize(n.ctx, uint64(n.count())))
	n.must(node.Stop(n.ctx))

	for _, pattern := range []string{"MANIFEST-*", "marker.manifest.*", "*.sst"} {
		restore := n.copyData(node)
		for _, path := range n.ledgerFiles(node, pattern) {
			n.must(os.Remove(path))
		}
		n.refused(node, "custodyd rejoin", run...)
		restore()
	}
	for pattern, at := range map[string]float64{"MANIFEST-*": 0.05, "OPTIONS-*": 0} {
		restore := n.copyData(node)
		for _, path := range n.ledgerFiles(node, pattern) {
			n.flip(path, at)
		}
		n.refused(node, "custodyd rejoin", run...)
		restore()
	}

	tables := n.ledgerFiles(node, "*.sst")
	table := tables[len(tables)-1]
	n.flip(table, 0.3)
	n.refused(node, filepath.Base(table), run...)
	n.refused(node, "cannot be kept", keep...)
	n.flip(table, 0.3)
	n.refused(node, "as an earlier run found", run...)
	_, err := node.Custodyd(n.ctx, keep...)
	n.must(err)
	n.must(node.Restart(n.ctx))
	n.verify()
}

// A node with a damaged journal does not start. While another node is down its rejoin has to wait,
// and it says for what.
func TestDamagedJournalWhileANodeIsDown(t *testing.T) {
	suitetest.NeedLong(t)
	n := start(t, nil)
	damaged, down := n.leader(), n.followers()[0]
	down.Kill()
	n.endWaits(damaged) // a start opens the journal only after its wait
	event := n.newStone()
	_, err := n.client.Append(n.ctx, event)
	n.must(err)
	n.finish(n.trade(1))
	n.must(damaged.WaitSize(n.ctx, uint64(n.count())+2))
	damaged.Kill()
	journals, err := filepath.Glob(filepath.Join(damaged.DataDir(), "raft", "raft-journal", "*.wal"))
	n.must(err)
	journal := journals[len(journals)-1]
	content, err := os.ReadFile(journal)
	n.must(err)
	content[bytes.Index(content, event.Event)] ^= 0x10
	n.must(os.WriteFile(journal, content, 0o600))

	for _, word := range []string{"entry", "--keep-ledger"} {
		n.refused(damaged, word, "run", "--config", damaged.ConfigPath())
	}
	_, err = damaged.Custodyd(n.ctx, "rejoin", "--keep-ledger", "--config", damaged.ConfigPath())
	n.must(err)
	n.must(damaged.Start())
	n.waitForLog(damaged, "bring back any that are down")
	n.must(n.Start(n.ctx))
	n.verify()
}

// copyData copies the data folder of a stopped node.
func (n *network) copyData(node *localnet.Node) (restore func()) {
	dir := dataFolder(n.t)
	n.must(os.CopyFS(dir, os.DirFS(node.DataDir())))
	return func() {
		n.must(node.Wipe())
		n.must(os.CopyFS(node.DataDir(), os.DirFS(dir)))
	}
}

// When all data folders are put back from old copies, no node starts, not even one that has
// rejoined since the copy was made.
func TestRollbackOfAllIsNotSilent(t *testing.T) {
	suitetest.NeedLong(t)
	n := start(t, nil)
	n.must(n.Stop(n.ctx))
	var restores []func()
	for _, node := range n.Nodes() {
		restores = append(restores, n.copyData(node))
	}
	n.must(n.Start(n.ctx))
	awaitSignature := func(node *localnet.Node) {
		n.await("a node signs nothing new", func() bool {
			receipt, _, err := n.client.AppendFinal(n.ctx, n.newStone())
			n.must(err)
			_, own, err := n.clientOf(node).SignedHeads(n.ctx)
			n.must(err)
			head, err := checkpoint.ParseNote(own)
			return err == nil && head.Size >= receipt.Index
		})
	}
	rejoined := n.followers()[0]
	awaitSignature(rejoined) // the identity folder remembers only a former server that has signed
	n.must(rejoined.Stop(n.ctx))
	n.must(rejoined.Wipe())
	n.must(rejoined.Rejoin(n.ctx))
	n.finish(n.trade(1))
	for _, node := range n.Nodes() {
		awaitSignature(node)
	}
	n.must(n.Stop(n.ctx))
	for _, restore := range restores {
		restore()
	}
	for range 2 {
		for _, node := range n.Nodes() {
			n.refused(node, "custodyd recover", "run", "--config", node.ConfigPath())
		}
	}
}

// The ledger's disk fails just when a node takes over the leader's pointer.
func TestFailedRestoreEndsTheProcess(t *testing.T) {
	suitetest.NeedLong(t)
	n := start(t, nil)
	t.Cleanup(n.keepLogs)
	node := n.Nodes()[0]
	if missing := needsStrace(&cluster{network: n}); missing != "" {
		suitetest.Missing(t, "needs %s", missing)
	}
	node.Kill()
	n.writePastTruncation()
	for _, other := range n.Nodes()[1:] {
		n.must(other.Stop(n.ctx))
	}
	n.endWaits(node) // the fault is injected before the peers return
	n.must(node.Wipe())
	_, err := node.Custodyd(n.ctx, "rejoin", "--config", node.ConfigPath())
	n.must(errors.Join(err, os.Remove(node.LogPath()), node.Start()))
	n.waitForLog(node, "msg=listening")
	options := []string{"-etrace=fsync,fdatasync", "-einject=fsync,fdatasync:error=EIO"}
	for _, path := range n.ledgerFiles(node, "*.log") {
		options = append(options, "-P", path)
	}
	detach, err := strace(node, options...)
	n.must(err)
	defer detach()
	for _, other := range n.Nodes()[1:] {
		n.must(other.Start())
	}
	n.endedSaying(node, "Check the disk")
	if err := node.WaitReady(n.ctx); !strings.Contains(fmt.Sprint(err), "exit status 1") || n.logHas(node, "ready=true") || !n.logHas(node, "copied to local snapshot") {
		t.Errorf("expected a node that got a pointer, was never ready and ended with status 1: %v", err)
	}
	n.must(n.Start(n.ctx))
	n.verify()
}
