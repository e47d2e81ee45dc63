package localnet_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// Nodes list torchwood's litewitness, an independent implementation of the protocol, and a dealer demands its cosignature.
func TestLitewitness(t *testing.T) {
	needOperations(t)
	t.Parallel()
	programs := t.TempDir()
	build := exec.Command("go", "build", "-trimpath", "-o", programs, "tool")
	build.Dir = filepath.Join(repository, "scripts", "litewitness")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building litewitness: %v\n%s", err, output)
	}

	var witness checkpoint.Key
	n := launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: program})
	}, func(founded *localnet.Net) {
		witness = startLitewitness(&network{Net: founded, t: t, ctx: t.Context()}, programs)
	})
	n.admit()

	wantWitnessedReceipt := func(node *localnet.Node) {
		t.Helper()
		dealer, err := client.New(client.Config{
			Genesis: n.Genesis(), Addresses: []string{node.ClientAddress}, Witnesses: []checkpoint.Key{witness}, Patience: testTimeout,
		})
		n.must(err)
		defer dealer.Close()
		_, proof, err := dealer.AppendFinal(n.ctx, n.stone())
		if proof == nil {
			t.Fatalf("a registration is not witnessed: %v", err)
		}
		if !bytes.Contains(proof.Text, []byte("\n— "+witness.Name+" ")) {
			t.Fatalf("the receipt lacks the cosignature:\n%s", proof.Text)
		}
	}
	leader, err := n.Leader(n.ctx)
	n.must(err)
	wantWitnessedReceipt(leader)

	// The old leader stays down. Its successor signs with another log key, and must learn the witness's size.
	leader.Kill()
	successor, err := n.Leader(n.ctx)
	n.must(err)
	wantWitnessedReceipt(successor)
}

// startLitewitness starts a witness that knows the log keys of all nodes, and lists it in their configurations.
func startLitewitness(n *network, programs string) checkpoint.Key {
	const name = "litewitness.example.org"
	dir := dataFolder(n.t)
	database := filepath.Join(dir, "witness.db")

	// The witness's operator enters what 'custody policy' prints.
	genesis, err := ledger.DecodeGenesis(n.Genesis())
	n.must(err)
	policy := genesis.Policy().Checkpoint()
	control := func(command string, more ...string) {
		arguments := append([]string{command, "-db", database, "-origin", policy.Origin()}, more...)
		if output, err := exec.Command(filepath.Join(programs, "witnessctl"), arguments...).CombinedOutput(); err != nil {
			n.t.Fatalf("witnessctl %s: %v\n%s", command, err, output)
		}
	}
	control("add-log")
	for _, log := range policy.Logs {
		control("add-key", "-key", log.Key.String())
	}

	// The witness signs through an agent.
	private, err := sign.NewPrivateKey(bytes.Repeat([]byte{7}, sign.SeedSize))
	n.must(err)
	key, err := checkpoint.NewKey(name, checkpoint.CosignerKey, private.Public())
	n.must(err)
	agent := programtest.StartSSHAgent(n.t)
	fingerprint := ssh.FingerprintSHA256(agent.Hold(private.Seed(), false))

	address, err := localnet.FreeAddress()
	n.must(err)
	output, err := os.Create(filepath.Join(dir, "output"))
	n.must(err)
	defer output.Close()
	process := exec.Command(filepath.Join(programs, "litewitness"),
		"-name", name, "-db", database, "-ssh-agent", agent.Socket, "-key", fingerprint, "-listen", address)
	process.Stdout, process.Stderr = output, output
	n.must(process.Start())
	n.t.Cleanup(func() {
		_ = process.Process.Kill()
		_ = process.Wait() // it reports the kill
		if n.t.Failed() {
			printed, _ := os.ReadFile(output.Name())
			n.t.Logf("litewitness:\n%s", printed)
		}
	})
	n.await("litewitness does not listen", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	for _, node := range n.Nodes() {
		n.must(node.Configure(fmt.Sprintf("witnesses: [{name: lite, vkey: %q, url: 'http://%s'}]\nwitness_wait: 5s\n", key, address)))
	}
	return key
}
