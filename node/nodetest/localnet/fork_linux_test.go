package localnet_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/store"
)

// A machine image forks a ledger whose operators end the wait for a peer. Every node must learn of that, and the
// runbook's "Two final histories" must lead back to the history that was final first, whichever is longer.
func TestForkStopsEveryNodeAndIsSettled(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, stones := range []struct{ first, second int }{{4, 1}, {2, 2}, {1, 6}} {
		t.Run(fmt.Sprintf("%d stones against %d", stones.first, stones.second), func(t *testing.T) {
			t.Parallel()
			forkAndSettle(t, stones.first, stones.second)
		})
	}
}

func (n *network) finalStones(count int) (stones []ledger.ItemID) {
	for range count {
		stones = append(stones, n.finalStone())
	}
	return stones
}

// copyRaftLog copies the raft log of a running node. The node is frozen meanwhile, so the copy is what a crash would leave.
func (n *network) copyRaftLog(node *localnet.Node) (dir string) {
	dir = filepath.Join(n.t.TempDir(), "raft")
	n.must(node.Signal(syscall.SIGSTOP))
	n.must(errors.Join(os.CopyFS(dir, os.DirFS(filepath.Join(node.DataDir(), "raft"))), node.Signal(syscall.SIGCONT)))
	return dir
}

// applyRaftLog has a stopped node apply the commands in another node's raft log that come after its own.
// A returning node does that by itself, but only as far as it gets before it notices the fork.
func (n *network) applyRaftLog(dir string, node *localnet.Node) (size uint64) {
	s, err := store.Open(node.LedgerDir(), store.Options{})
	n.must(err)
	log, err := consensus.OpenSalvage(dir)
	n.must(err)
	n.must(log.Apply(heedless{replica.NewMachine(s)}, s.Position()))
	size, _ = s.Head()
	n.must(errors.Join(log.Close(), s.Close()))
	return size
}

// heedless passes over final checkpoints that contradict the ledger.
type heedless struct{ consensus.Machine }

func (m heedless) Apply(at ledger.Position, commands []consensus.Command) ([]any, error) {
	results, err := m.Machine.Apply(at, commands)
	if errors.Is(err, consensus.ErrDiverged) {
		return nil, nil
	}
	return results, err
}

// signRecovery signs a recovery record with the governance key of a node's association, and returns what the signer is told.
func (n *network) signRecovery(node *localnet.Node, record string) string {
	return n.govern(node, "sign "+record)
}

// govern runs `custody gov` with the governance key of a node's association, and returns what it prints.
func (n *network) govern(node *localnet.Node, arguments string) string {
	dir := n.t.TempDir()
	path, passphrase := filepath.Join(dir, "governance.key"), filepath.Join(dir, "passphrase")
	n.must(os.WriteFile(passphrase, []byte("made up"), 0o600))
	key := keyfile.Key{Private: node.Governance, Party: ledger.NewPartyID(node.Governance.Public().ID())}
	n.must(keyfile.Create(path, key, []byte("made up"), keyfile.Options{WorkFactor: 2}))
	return n.shell(fmt.Sprintf("custody gov %s --genesis %s --key %s --yes 2>&1", arguments, n.GenesisPath(), path), keyfile.PassphraseFileVariable+"="+passphrase)
}

func forkAndSettle(t *testing.T, firstStones, secondStones int) {
	n := start(t, nil)
	n.ctx = t.Context()
	restored, signer, laggard := n.Nodes()[0], n.Nodes()[1], n.Nodes()[2]
	n.finalStone()
	n.verify()

	// 1. Two nodes make stones final. Then one goes back to its image, and makes other stones final with the third.
	image := filepath.Join(t.TempDir(), "image")
	n.must(errors.Join(laggard.Stop(n.ctx), restored.Stop(n.ctx)))
	n.shell(fmt.Sprintf("cp -a %s %s", restored.Dir(), image))
	n.restartWithout(laggard, restored)
	first := n.finalStones(firstStones)
	firstHead, err := n.client.TreeHead(n.ctx, 0, client.Linearizable)
	n.must(err)
	n.await("the signer lacks the last final checkpoint", func() bool { return n.status(signer).GetFinalSize() == firstHead.Size })
	n.must(errors.Join(signer.Stop(n.ctx), restored.Stop(n.ctx)))
	n.shell(fmt.Sprintf("rm -r %[1]s && cp -a %[2]s %[1]s", restored.Dir(), image))
	n.restartWithout(signer, restored, laggard) // against the runbook's advice
	n.client = n.clientAt(laggard, false)
	second := n.finalStones(secondStones)
	// If the first history ended in a later term, the returning node can win an election and overwrite this log.
	secondLog := n.copyRaftLog(laggard)

	// 2. The node with the first history returns. All nodes stop, and each has evidence.
	n.must(signer.Start())
	for _, node := range n.Nodes() {
		n.endedSaying(node, "A node that disagrees")
		if stop, err := datadir.ReadStop(node.DataDir()); !stop.IsFork() {
			t.Errorf("%s has no marker: %+v, %v", node.Member.Node, stop, err)
		}
		// A node that refuses to sign a mixture of both histories also keeps its unsigned head, in a text file.
		files, _ := filepath.Glob(filepath.Join(node.DataDir(), "evidence", "*"))
		files = slices.DeleteFunc(files, func(file string) bool { return filepath.Ext(file) == ".txt" })
		if len(files) == 0 {
			t.Errorf("%s has no evidence", node.Member.Node)
		}
		for _, file := range files {
			n.shell(fmt.Sprintf("custody verify %s --genesis %s", file, n.GenesisPath()))
		}
	}

	// Without the node that knows better, the others still do not go on with their history.
	n.must(errors.Join(restored.Start(), laggard.Start()))
	for _, node := range []*localnet.Node{restored, laggard} {
		n.endedSaying(node, "stopped.txt")
		if output, err := node.Custodyd(n.ctx, "doctor", "--config", node.ConfigPath()); err == nil || !strings.Contains(output, "stopped.txt") {
			t.Errorf("the doctor of %s says:\n%s", node.Member.Node, output)
		}
	}

	mixedSize := n.applyRaftLog(secondLog, signer)
	if secondStones > firstStones && mixedSize == firstHead.Size {
		t.Fatal("the returning node has applied nothing of the longer history")
	}

	// 3. The associations export both histories, and go on with the first.
	dir := t.TempDir()
	record := dir + "/recovery.txt"
	for _, node := range []*localnet.Node{signer, laggard} {
		n.shell(fmt.Sprintf("custody export --genesis %s --data %s %s/%s", n.GenesisPath(), node.DataDir(), dir, node.Member.Node))
	}
	n.shell(fmt.Sprintf("! custody audit --genesis %s --dir %[2]s/%s --dir %[2]s/%[4]s --evidence %[2]s/found",
		n.GenesisPath(), dir, signer.Member.Node, laggard.Member.Node))
	if verdict := n.shell(fmt.Sprintf("custody verify %s/found/forked-*.json --genesis %s", dir, n.GenesisPath())); !strings.Contains(verdict, restored.Member.Node) {
		t.Errorf("the evidence does not name the node that signed both histories:\n%s", verdict)
	}
	prepare := []string{"recover", "prepare", "--config", signer.ConfigPath(), "--keep", restored.Member.Node, "--keep", laggard.Member.Node, "-o", record}
	n.refused(signer, "--fork", prepare...)
	plan := n.shell("custodyd " + strings.Join(prepare, " ") + " --fork")
	if !strings.Contains(plan, fmt.Sprintf("Dropped: %d ", mixedSize-firstHead.Size)) {
		t.Errorf("the folder has %d entries, of which %d are final, and the plan says:\n%s", mixedSize, firstHead.Size, plan)
	}
	for _, node := range n.Nodes()[:2] {
		told := n.signRecovery(node, record)
		if !strings.Contains(told, "a fork") {
			t.Errorf("the signer is not told what a fork loses:\n%s", told)
		}
	}
	for _, node := range n.Nodes() {
		n.shell(fmt.Sprintf("custodyd recover begin %s --config %s", record, node.ConfigPath()))
		n.must(node.Start())
	}
	for _, node := range n.Nodes() {
		n.must(node.WaitReady(n.ctx))
	}
	n.client = n.clientAt(restored, false)
	n.finalStone()
	for i, stone := range first {
		if _, err := n.client.GetItem(n.ctx, stone, client.Linearizable); err != nil {
			t.Errorf("stone %d of the first history: %v", i, err)
		}
	}
	for i, stone := range second {
		if _, err := n.client.GetItem(n.ctx, stone, client.Linearizable); !errors.Is(err, client.ErrRefused) {
			t.Errorf("stone %d of the second history: %v", i, err)
		}
	}

	// 4. A dealer hands over a checkpoint of the other history. That is no new loss.
	dropped, err := os.ReadFile(filepath.Join(dir, laggard.Member.Node, "checkpoint"))
	n.must(err)
	_, err = n.client.ReportLoss(n.ctx, dropped)
	n.must(err)
	if alarms := strings.Join(n.status(restored).GetAlarms(), "\n"); !strings.Contains(alarms, "entries_dropped:") || strings.Contains(alarms, "entries_lost:") {
		t.Errorf("the alarms after a report of the other history: %q", alarms)
	}
	shown := n.shell(fmt.Sprintf("custody gov show --genesis %s --node %s 2>&1", n.GenesisPath(), restored.ClientAddress))
	if !strings.Contains(shown, "may be lost") {
		t.Errorf("a recovery that declares no loss reads as one without a loss:\n%s", shown)
	}

	// The export of the chosen history is the beginning of the recovered ledger.
	n.shell(fmt.Sprintf("custody export --genesis %s --node %s %s/%s %s", n.GenesisPath(), restored.ClientAddress, dir, signer.Member.Node, strings.Join(n.auditorFlags(), " ")))
}
