package localnet_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/localnet"
)

// A machine image forks a ledger whose nodes do not wait for their peers. Every node must learn of that, and the
// runbook's "Two final histories" must lead back to the history that was final first.
func TestForkStopsEveryNodeAndIsSettled(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := start(t, nil)
	n.ctx = t.Context()
	n.activateWhenReady(n.activation())
	restored, signer, laggard := n.Nodes()[0], n.Nodes()[1], n.Nodes()[2]
	n.finalStone()
	n.verify()

	// 1. Two nodes make a stone final. Then one goes back to its image, and makes another stone final with the third.
	image := filepath.Join(t.TempDir(), "image")
	n.must(errors.Join(laggard.Stop(n.ctx), restored.Stop(n.ctx)))
	n.shell(fmt.Sprintf("cp -a %s %s", restored.Dir(), image))
	n.must(restored.Restart(n.ctx))
	first := n.finalStone()
	n.finalStone() // the first history is the longer one, so that the others cannot compare its checkpoint with their ledgers
	n.must(errors.Join(signer.Stop(n.ctx), restored.Stop(n.ctx)))
	n.shell(fmt.Sprintf("rm -r %[1]s && cp -a %[2]s %[1]s", restored.Dir(), image))
	n.must(errors.Join(restored.Start(), laggard.Restart(n.ctx)))
	n.client = n.clientAt(laggard, false)
	second := n.finalStone()

	// 2. The node with the first history returns. All nodes stop, and each has evidence.
	n.must(signer.Start())
	for _, node := range n.Nodes() {
		n.endedSaying(node, "A node that disagrees")
		files, _ := filepath.Glob(filepath.Join(node.DataDir(), "evidence", "*"))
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

	// 3. The associations export both histories, and go on with the first.
	dir := t.TempDir()
	record, passphrase := dir+"/recovery.txt", dir+"/passphrase"
	n.must(os.WriteFile(passphrase, []byte("made up"), 0o600))
	for _, node := range []*localnet.Node{signer, laggard} {
		n.shell(fmt.Sprintf("custody export --genesis %s --data %s %s/%s", n.GenesisPath(), node.DataDir(), dir, node.Member.Node))
	}
	plan := n.shell(fmt.Sprintf("custodyd recover prepare --config %s --keep %s --keep %s -o %s",
		signer.ConfigPath(), restored.Member.Node, laggard.Member.Node, record))
	if !strings.Contains(plan, "FORKED") {
		t.Errorf("the plan does not mention the fork:\n%s", plan)
	}
	for _, node := range n.Nodes()[:2] {
		path := filepath.Join(dir, node.Member.Node+".key")
		key := keyfile.Key{Private: node.Governance, Party: ledger.NewPartyID(node.Governance.Public().ID())}
		n.must(keyfile.Create(path, key, []byte("made up"), keyfile.Options{WorkFactor: 2}))
		n.shell(fmt.Sprintf("custody gov sign %s --genesis %s --key %s --yes", record, n.GenesisPath(), path), keyfile.PassphraseFileVariable+"="+passphrase)
	}
	for _, node := range n.Nodes() {
		n.shell(fmt.Sprintf("custodyd recover begin %s --config %s", record, node.ConfigPath()))
		n.must(errors.Join(node.Configure("wait_for_all_peers: true\n"), node.Start()))
	}
	for _, node := range n.Nodes() {
		n.must(node.WaitReady(n.ctx))
	}
	n.client = n.clientAt(restored, false)
	n.finalStone()
	if _, err := n.client.GetItem(n.ctx, first, client.Linearizable); err != nil {
		t.Errorf("the stone of the first history: %v", err)
	}
	if _, err := n.client.GetItem(n.ctx, second, client.Linearizable); !errors.Is(err, client.ErrRefused) {
		t.Errorf("the stone of the second history: %v", err)
	}
}
