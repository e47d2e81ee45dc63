package localnet_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// auditorWitness is 'custody-audit watch --witness' in a process of its own.
type auditorWitness struct {
	*network
	key     checkpoint.Key
	dir     string
	address string
	sources []string // its flags --node
	process *exec.Cmd
}

// witnessed founds a ledger on the newest rules whose nodes all list a witness. The witness audits the nodes at some
// positions, or else today's members.
func witnessed(t *testing.T, audited ...int) (*network, *auditorWitness) {
	suitetest.NeedLong(t)
	t.Parallel()
	w := &auditorWitness{dir: t.TempDir()}
	n := launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: program})
	}, func(net *localnet.Net) {
		w.network = &network{Net: net, t: t, ctx: t.Context()}
		w.prepare(audited...)
	})
	w.network = n
	n.admit()
	n.wantFinal(n.demanding(w, n.Nodes()[0]), true)
	return n, w
}

// prepare starts the witness for the first time, and lists it in the configuration of every node.
func (w *auditorWitness) prepare(audited ...int) {
	var err error
	w.address, err = localnet.FreeAddress()
	w.must(err)
	for _, i := range audited {
		w.sources = append(w.sources, "--node", w.Nodes()[i].ClientAddress)
	}
	w.t.Cleanup(func() {
		w.kill()
		if w.t.Failed() {
			w.t.Logf("the witness:\n%s", lastLines([]byte(w.printed()), 15))
		}
	})
	w.start()
	w.await("the witness publishes no key", func() bool {
		published, _ := os.ReadFile(filepath.Join(w.dir, "state.witness", "public-key.txt"))
		w.key, err = checkpoint.ParseKey(strings.TrimSpace(string(published)))
		return err == nil
	})
	for _, node := range w.Nodes() {
		w.must(node.Configure(fmt.Sprintf("witnesses: [{name: auditor, vkey: %q, url: 'http://%s'}]\n", w.key, w.address)))
	}
}

func (w *auditorWitness) start(more ...string) {
	log, err := os.OpenFile(filepath.Join(w.dir, "output"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	w.must(err)
	defer log.Close()
	arguments := []string{
		"watch", "--genesis", w.GenesisPath(), "--state", "state", "--evidence", "evidence", "--timeout", "2s",
		"--witness", "audit.example.org", "--witness-listen", w.address,
	}
	w.process = exec.Command(programtest.Path(w.t, "custody-audit"), slices.Concat(arguments, w.auditorFlags(), w.sources, more)...)
	w.process.Dir, w.process.Stdout, w.process.Stderr = w.dir, log, log
	w.must(w.process.Start())
}

func (w *auditorWitness) kill() {
	if w.process != nil {
		_ = w.process.Process.Kill() // it may have ended at a finding
		_ = w.process.Wait()
		w.process = nil
	}
}

func (w *auditorWitness) printed() string {
	output, _ := os.ReadFile(filepath.Join(w.dir, "output"))
	return string(output)
}

// awaitWitnessed waits, without writing, until the whole ledger of a node is final with the witness's signature.
func (w *auditorWitness) awaitWitnessed(node *localnet.Node, after string) {
	w.t.Helper()
	began := time.Now()
	w.await("the ledger is not witnessed after "+after, func() bool {
		status := w.status(node)
		return status.GetFinalSize() == status.GetSize() && len(status.GetWitnesses()) == 1 && status.Witnesses[0].Cosigned
	})
	w.t.Logf("witnessed %v after %s", time.Since(began).Round(time.Millisecond), after)
}

// demanding returns the client of a dealer at a node, who demands the witness.
func (n *network) demanding(w *auditorWitness, node *localnet.Node) *client.Client {
	dealer := n.dealers[0]
	shown, err := login.New(n.LedgerID(), dealer.Party(), dealer.Key, time.Now().Add(time.Hour), rand.Reader)
	n.must(err)
	c, err := client.New(client.Config{
		Genesis: n.Genesis(), Addresses: []string{node.ClientAddress}, Witnesses: []checkpoint.Key{w.key}, Patience: testTimeout,
		Login: func(context.Context) (*tls.Certificate, error) { return &shown, nil },
	})
	n.must(err)
	n.t.Cleanup(func() { c.Close() })
	return c
}

// wantFinal registers a stone. It waits until the associations have made the stone final, and demands that the
// dealer's client either gets a proof, or waits for the witness and accuses nobody.
func (n *network) wantFinal(dealer *client.Client, want bool) ledger.SignedEvent {
	n.t.Helper()
	stone := n.stone()
	if want {
		if _, proof, err := dealer.AppendFinal(n.ctx, stone); proof == nil {
			n.t.Fatalf("a registration is not witnessed: %v", err)
		}
		return stone
	}
	_, err := dealer.Append(n.ctx, stone)
	n.must(err)
	n.await("the associations do not make a registration final", func() bool {
		state, err := dealer.ReceiptState(n.ctx, client.ReceiptQuery{Event: stone.ID(), Signed: &stone})
		n.must(err)
		if state.Proof != nil {
			n.t.Fatalf("a dealer who demands the witness accepts entry %d", state.Proof.Index)
		}
		return state.AwaitsWitness
	})
	return stone
}

// proofAt returns the proof of an event that a dealer gets who does not demand the witness.
func (n *network) proofAt(node *localnet.Node, event ledger.SignedEvent) *client.Proof {
	n.t.Helper()
	state, err := n.clientAt(node, false).ReceiptState(n.ctx, client.ReceiptQuery{Event: event.ID(), Signed: &event, WaitFinal: true})
	if err != nil || state.Proof == nil {
		n.t.Fatalf("not final at %s: %+v, %v", node.Member.Node, state, err)
	}
	return state.Proof
}

// wantFork demands that two events are final at the same index, and that only the first has the witness.
func (n *network) wantFork(demanding *client.Client, first *client.Proof, second *client.Proof, secondEvent ledger.SignedEvent) {
	n.t.Helper()
	if first.Index != second.Index || first.Leaf == second.Leaf {
		n.t.Fatalf("dealers without the demand have entries %d and %d, and so not two histories", first.Index, second.Index)
	}
	if _, err := demanding.VerifyProof(second.Text, secondEvent); !errors.Is(err, bundle.ErrNotWitnessed) {
		n.t.Errorf("the proof of the second history: %v", err)
	}
}

// A dishonest association runs its node twice. One copy leads the second node, and the other copy leads the third.
func TestWitnessAgainstADishonestLeader(t *testing.T) {
	n, w := witnessed(t, 1)
	n.verify()
	n.must(n.Stop(n.ctx))
	for _, honest := range n.Nodes()[1:] {
		n.must(honest.Configure("raft: {heartbeat_timeout: 5s}\n")) // the liar is quicker to stand for election
	}
	copied := filepath.Join(dataFolder(t), "copy")
	n.shell(fmt.Sprintf("cp -a %s %s", filepath.Dir(n.GenesisPath()), copied))
	twin, err := localnet.Open(localnet.Options{Dir: copied, Program: programtest.Path(t, "custodyd")})
	n.must(err)
	t.Cleanup(twin.Close)
	second, third := n.Nodes()[1], twin.Nodes()[2]
	n.endWaits(n.Nodes()[0], second, twin.Nodes()[0], third)           // each half lacks one node
	n.must(errors.Join(twin.Nodes()[0].Start(), third.Restart(n.ctx))) // a copy refuses to start while its original runs
	n.must(errors.Join(n.Nodes()[0].Start(), second.Restart(n.ctx)))

	atSecond, atThird := n.demanding(w, second), n.demanding(w, third)
	told := n.wantFinal(atSecond, true)
	toldOtherwise := n.wantFinal(atThird, false)
	n.wantFork(atThird, n.proofAt(second, told), n.proofAt(third, toldOtherwise), toldOtherwise)

	// The witness has evidence, and goes on with the first history only.
	n.await("the witness keeps no evidence", func() bool { return strings.Contains(w.printed(), "  evidence: ") })
	files, _ := filepath.Glob(filepath.Join(w.dir, "evidence", "*"))
	n.shell(fmt.Sprintf("custody-audit verify %s --genesis %s", files[0], n.GenesisPath()))
	n.wantFinal(atThird, false)
	n.wantFinal(atSecond, true)
	if convicted, liar := w.convictedInReport(), n.Nodes()[0].Member.Association; !slices.Equal(convicted, []string{liar}) {
		t.Errorf("the report convicts %q, want %q", convicted, liar)
	}
}

// convictedInReport returns the associations that a report on the witness's journal convicts.
func (w *auditorWitness) convictedInReport() (convicted []string) {
	arguments := []string{"report", "--genesis", w.GenesisPath(), "--auditor", "Example Audit", "--state", "state", "-o", "json"}
	report := exec.Command(programtest.Path(w.t, "custody-audit"), slices.Concat(arguments, w.auditorFlags(), w.sources)...)
	report.Dir = w.dir
	output, _ := report.Output() // a fork gives exit code 5
	var facts struct {
		Forks []struct{ Convicted []string }
	}
	w.must(json.Unmarshal(output, &facts))
	for _, fork := range facts.Forks {
		convicted = append(convicted, fork.Convicted...)
	}
	return convicted
}

// A machine image forks a ledger whose operators end every wait for a peer. The witness is killed in between.
func TestWitnessAgainstARestoredNode(t *testing.T) {
	n, w := witnessed(t, 1)
	restored, signer, laggard := n.Nodes()[0], n.Nodes()[1], n.Nodes()[2]
	n.verify()
	n.endWaits(restored, laggard)
	image := filepath.Join(t.TempDir(), "image")
	n.must(errors.Join(laggard.Stop(n.ctx), restored.Stop(n.ctx)))
	n.shell(fmt.Sprintf("cp -a %s %s", restored.Dir(), image))
	n.must(restored.Restart(n.ctx))
	first := n.proofAt(signer, n.wantFinal(n.demanding(w, signer), true))

	w.kill()
	n.must(errors.Join(signer.Stop(n.ctx), restored.Stop(n.ctx)))
	n.shell(fmt.Sprintf("rm -r %[1]s && cp -a %[2]s %[1]s", restored.Dir(), image))
	n.must(errors.Join(restored.Start(), laggard.Restart(n.ctx)))
	dealer := n.demanding(w, laggard)
	second := n.wantFinal(dealer, false)

	// The witness returns, and now audits only the second history. It ends with a finding, or waits for its operator.
	w.sources = []string{"--node", laggard.ClientAddress}
	w.start()
	n.await("the witness does not notice the second history", func() bool {
		return strings.Contains(w.printed(), "does not hold") || strings.Contains(w.printed(), "alarm: witness-blocked")
	})
	n.wantFinal(dealer, false)
	n.wantFork(dealer, first, n.proofAt(laggard, second), second)
}

// Trade goes on without the witness, and an idle ledger gets the witness's signature after every change.
func TestWitnessReturns(t *testing.T) {
	n, w := witnessed(t)
	nodes := n.Nodes()
	dealer := n.demanding(w, nodes[0])
	shop := n.shopOf(n.dealers[0])
	atDesk := func(command string) string {
		return shop.custody(append(strings.Fields(command), "--node", nodes[0].ClientAddress, "-o", "json")...)
	}
	wantCosigned := func(want bool, event ledger.SignedEvent) {
		t.Helper()
		status := n.shell(fmt.Sprintf("custodyd status --config %s -o json", nodes[0].ConfigPath()))
		for _, output := range []string{status, atDesk("status"), atDesk("witness list")} {
			if !strings.Contains(output, fmt.Sprintf(`"cosigned": %t`, want)) {
				t.Errorf("want cosigned to be %t in\n%s", want, output)
			}
		}
		if receipt := atDesk("receipt " + event.ID().String()); strings.Contains(receipt, `"state": "final"`) != want {
			t.Errorf("want final to be %t in\n%s", want, receipt)
		}
	}
	atDesk("witness demand " + w.key.String())
	w.kill()
	waiting := n.wantFinal(dealer, false)
	wantCosigned(false, waiting)
	w.start()
	w.awaitWitnessed(nodes[0], "its return")
	wantCosigned(true, waiting)
	if state, err := dealer.ReceiptState(n.ctx, client.ReceiptQuery{Event: waiting.ID(), WaitFinal: true}); err != nil || state.Proof == nil {
		t.Fatalf("the receipt that waited: %+v, %v", state, err)
	}

	// The leader changes while the witness is down.
	w.kill()
	n.wantFinal(dealer, false)
	leader, err := n.Leader(n.ctx)
	n.must(err)
	leader.Kill()
	leader, err = n.Leader(n.ctx)
	n.must(errors.Join(err, n.Start(n.ctx)))
	w.start()
	w.awaitWitnessed(leader, "a change of leader")

	// Every node gets new keys, so that whoever leads signs with keys that the witness has learned from its audit.
	passphrase := filepath.Join(w.dir, "passphrase")
	n.must(os.WriteFile(passphrase, []byte("made up"), 0o600))
	govern := func(node *localnet.Node, command string) string {
		path := filepath.Join(w.dir, node.Member.Node+".key")
		key := keyfile.Key{Private: node.Governance, Party: ledger.NewPartyID(node.Governance.Public().ID())}
		n.must(keyfile.Replace(path, key, []byte("made up"), keyfile.Options{WorkFactor: 2}))
		return n.shell(fmt.Sprintf("custody gov %s --genesis %s --key %s --passphrase-file %s --wait final --yes -o json", command, n.GenesisPath(), path, passphrase))
	}
	carry := func(proposer, approver *localnet.Node, command string) {
		before, err := n.client.GetPolicy(n.ctx, client.Linearizable)
		n.must(err)
		proposal := regexp.MustCompile(`"event(?:_id)?": "([0-9a-f]{64})"`).FindStringSubmatch(govern(proposer, command))
		govern(approver, "approve "+proposal[1])
		n.await("the change does not come into force", func() bool {
			now, err := n.client.GetPolicy(n.ctx, client.Linearizable)
			return err == nil && !bytes.Equal(now.Id, before.Id)
		})
	}
	for i, node := range nodes {
		n.shell("custodyd init keys --dir " + node.IdentityDir())
		n.must(errors.Join(node.Stop(n.ctx), node.Restart(n.ctx)))
		carry(node, nodes[(i+1)%len(nodes)], "propose --identity "+node.IdentityDir())
		w.awaitWitnessed(node, "a change of keys")
	}
	carry(nodes[2], nodes[1], "leave")
	w.awaitWitnessed(nodes[0], "a change of members")
	n.wantFinal(dealer, true)
	if printed := w.printed(); strings.Contains(printed, "refused a second") || strings.Contains(printed, "does not hold") {
		t.Error("the witness accuses somebody")
	}
}
