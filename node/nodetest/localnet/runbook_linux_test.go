package localnet_test

import (
	"context"
	"errors"
	"flag"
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
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var operations = flag.Bool("operations", false, "also test alerts, dashboard, cache and example clients, which needs the programs that .ci/run installs")

func needOperations(t *testing.T) {
	if !*operations {
		t.Skip("make operations-test runs this")
	}
}

func readFile(t testing.TB, path string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(repository, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// commandsOf gives the lines of a manual's shell blocks, by the heading above them.
func commandsOf(t testing.TB, manual string) map[string][]string {
	commands := map[string][]string{}
	heading, inBlock := "", false
	for line := range strings.SplitSeq(readFile(t, manual), "\n") {
		if title, ok := strings.CutPrefix(line, "## "); ok {
			heading = title
		} else if strings.HasPrefix(line, "```") {
			inBlock = line == "```sh"
		} else if inBlock {
			commands[heading] = append(commands[heading], line)
		}
	}
	return commands
}

// shell runs a script in the top folder, with the programs of this tree.
func shell(t testing.TB, script string, environment ...string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	command := exec.CommandContext(ctx, "bash", "-ec", script)
	command.Dir, command.WaitDelay = repository, time.Second
	path := "PATH=" + programtest.Dir(t) + ":" + os.Getenv("PATH")
	command.Env = slices.Concat(os.Environ(), []string{path, "CUSTODY_HOME=" + t.TempDir()}, environment)
	output, err := command.CombinedOutput()
	return string(output), err
}

func (n *network) shell(script string, environment ...string) string {
	n.t.Helper()
	output, err := shell(n.t, script, environment...)
	if err != nil {
		n.t.Fatalf("%s: %v\n%s", script, err, output)
	}
	return output
}

// operator types the runbook's commands for one node. The test plays systemd and apt;
// make install-test has the real package.
type operator struct {
	*network
	node    *localnet.Node
	steps   map[string][]string // that were not run yet
	dir     string
	printed string // by the last command
}

func (o *operator) follow(heading string) {
	o.t.Helper()
	if len(o.steps[heading]) == 0 {
		o.t.Fatalf("the runbook has no commands under %q", heading)
	}
	for _, line := range o.steps[heading] {
		o.types(strings.TrimPrefix(strings.TrimPrefix(line, "sudo "), "-u custodyd "))
	}
	delete(o.steps, heading)
}

func (o *operator) types(line string) {
	o.t.Helper()
	switch line {
	case "systemctl enable --now custodyd", "systemctl start custodyd":
		o.must(o.node.Start())
	case "systemctl stop custodyd":
		if o.node.Running() {
			o.must(o.node.Stop(o.ctx))
		}
	case "systemctl restart custodyd", "apt install PACKAGE":
		o.must(o.node.Stop(o.ctx))
		o.node.Program = ""
		o.must(o.node.Start())
	default:
		o.printed = o.shell(strings.NewReplacer(
			"journalctl --unit custodyd", "tail "+o.node.LogPath(),
			"/etc/custodyd/genesis.json", o.GenesisPath(), "/etc/custodyd", o.node.Dir(), "/var/lib/custodyd", o.node.Dir(),
			"127.0.0.1:7403", o.node.HTTPAddress, "--length 1G", "--length 200M", "BACKUP", o.dir+"/backup",
			"AGE_KEY", o.dir+"/age.key", "RECIPIENT", "$(age-keygen -y "+o.dir+"/age.key)", "ARCHIVE", o.dir+"/backup.age", "DRILL", o.dir+"/drill",
			"OUR_GOVERNANCE_KEY", o.dir+"/0.key --yes -o json", "THEIR_GOVERNANCE_KEY", o.dir+"/1.key --yes",
			"EVENT", strings.TrimPrefix(regexp.MustCompile(`"event": "\w+`).FindString(o.printed), `"event": "`),
		).Replace(line), keyfile.PassphraseFileVariable+"="+o.dir+"/passphrase")
	}
}

// prepare leaves the first node as it is before its founding, and starts the others.
func (o *operator) prepare() {
	passphrase := []byte("made up")
	o.must(os.WriteFile(o.dir+"/passphrase", passphrase, 0o600))
	for i, node := range o.Nodes() {
		key := keyfile.Key{Private: node.Governance, Party: ledger.NewPartyID(node.Governance.Public().ID())}
		o.must(keyfile.Create(fmt.Sprintf("%s/%d.key", o.dir, i), key, passphrase, keyfile.Options{WorkFactor: 2}))
	}
	o.shell("cd " + o.node.Dir() + "; rm -r data identity/founded")
	if err := mountSmall(o.t, o.node.Dir(), 1<<30); err != nil {
		suitetest.Missing(o.t, "no small file system can be mounted here: %v", err)
	}
	o.must(errors.Join(o.Nodes()[1].Start(), o.Nodes()[2].Start()))
}

// recovers demands that the node votes, trades, and has all that was acknowledged.
func (o *operator) recovers() {
	o.t.Helper()
	o.await("the node has no vote", func() bool {
		status := o.status(o.node)
		return slices.ContainsFunc(status.GetMembers(), func(m *custodyv1.MemberStatus) bool { return m.Voter && m.ServerId == status.ServerId })
	})
	o.finish(o.trade(2))
	o.verify()
}

// asClerk runs a command of the node's association, on a computer that remembers nothing.
func (o *operator) asClerk(command string) string {
	o.t.Helper()
	return o.shell(fmt.Sprintf("custody %s --genesis %s --key %s/0.key", command, o.GenesisPath(), o.dir),
		keyfile.PassphraseFileVariable+"="+o.dir+"/passphrase")
}

// inviteTwo leaves one invitation open, and has a dealer answer another. It returns both names.
func (o *operator) inviteTwo(prefix string) []string {
	o.t.Helper()
	invited, applicant, letter := prefix+" Gems", prefix+" Jewels", filepath.Join(o.dir, prefix+".txt")
	o.asClerk(fmt.Sprintf("party invite --name %q --country BE", invited))
	o.asClerk("party invite --out " + letter)
	o.shell(fmt.Sprintf("custody join %s --name %q --country BE --no-wait --sheet %[1]s.sheet --work-factor 4", letter, applicant),
		keyfile.PassphraseFileVariable+"="+o.dir+"/passphrase")
	return []string{invited, applicant}
}

func TestRunbook(t *testing.T) {
	for _, program := range []string{"curl", "age"} {
		if _, err := exec.LookPath(program); err != nil {
			suitetest.Missing(t, "the runbook uses %s", program)
		}
	}
	released := releasedProgram(t)
	o := &operator{steps: commandsOf(t, "docs/association/runbook.md"), dir: t.TempDir()}
	o.network = start(t, func(net *localnet.Net) {
		o.network, o.node = &network{Net: net, t: t, ctx: t.Context()}, net.Nodes()[0]
		o.prepare()
		t.Cleanup(o.keepLogs)
		o.node.Program = released
		o.follow("Start")
	})
	o.ctx = t.Context()
	follower, err := o.AddFollower(o.ctx, "reads-1", o.Nodes()[1], o.Nodes()[1].ClientAddress)
	o.must(err)
	o.shell("age-keygen --output " + o.dir + "/age.key")
	for _, heading := range []string{"Look first", "Back up", "Before a restart", "Upgrade", "New log and cosigner keys"} {
		o.follow(heading)
		o.recovers()
	}

	// The handover follows the approval by a round of signatures.
	o.await("the new keys are not in force", func() bool {
		_, report, err := o.client.PolicyBundle(o.ctx)
		return err == nil && len(report.Handovers) == 1
	})

	// Without a third node, nothing is final unless this one signs with its new keys.
	o.must(o.Nodes()[2].Stop(o.ctx))
	item := o.finalStone()
	head, err := o.client.TreeHead(o.ctx, 0, client.Linearizable)
	o.must(err)
	reader := o.clientAt(follower, true)
	_, err = reader.TreeHead(o.ctx, 0, client.AtLeastSize(head.Size)) // a follower's reads are not linearizable
	o.must(err)
	if _, report, err := reader.Bundle(o.ctx, item); err != nil || len(report.Handovers) != 1 {
		t.Fatalf("a follower's bundle after the change of keys: %v, %v", report, err)
	}
	o.must(o.Nodes()[2].Restart(o.ctx))

	free := o.fill(o.node, 64<<20)
	o.awaitPage(o.node, "/readyz", "disk")
	o.follow("Disk full")
	o.recovers()
	free()

	for _, heading := range []string{"Rejoin", "Restore"} {
		names := o.inviteTwo(heading) // the backup is older
		o.node.Kill()
		kept, _ := filepath.Glob(filepath.Join(o.node.DataDir(), "joining", "[^.]*"))
		o.must(os.RemoveAll(o.node.LedgerDir()))
		o.follow(heading)
		o.recovers()
		listed := o.asClerk("party requests --all")
		for _, name := range names {
			if !strings.Contains(listed, name) {
				t.Errorf("%s has lost %s:\n%s", heading, name, listed)
			}
		}
		for _, path := range kept {
			if _, err := os.Stat(path); err != nil {
				t.Errorf("after %s: %v", heading, err)
			}
		}
	}

	o.fork(o.node)
	o.must(o.node.Start())
	o.client = o.clientAt(o.Nodes()[1], false)
	o.finalStone()
	o.endedSaying(o.node, "custodyd rejoin")
	o.follow("A node that disagrees")
	o.recovers()

	for heading := range o.steps {
		t.Errorf("nothing tests %q of the runbook", heading)
	}
}

// clientAt gives a client that knows one node or follower.
func (n *network) clientAt(node *localnet.Node, trustFollowers bool) *client.Client {
	c, err := client.New(client.Config{
		Genesis: n.Genesis(), Addresses: []string{node.ClientAddress}, TrustFollowers: trustFollowers, Login: n.AuditorLogin,
	})
	n.must(err)
	n.t.Cleanup(func() { c.Close() })
	return c
}

func (n *network) stone() ledger.SignedEvent {
	stone, err := n.dealers[0].Register(trade.Polished(140_000, nil))
	n.must(err)
	return stone
}

func (n *network) finalStone() ledger.ItemID {
	n.t.Helper()
	stone := n.stone()
	if _, proof, err := n.client.AppendFinal(n.ctx, stone); proof == nil {
		n.t.Fatalf("a registration is not final: %v", err)
	}
	return client.RegisteredItem(stone)
}

// fork stops a node and gives it an entry that the others do not have, as if it had
// applied its last raft entry differently.
func (n *network) fork(node *localnet.Node) {
	n.t.Helper()
	n.finalStone()
	head, err := n.client.TreeHead(n.ctx, 0, client.Linearizable)
	n.must(err)
	n.await("the node lacks the last final checkpoint", func() bool { return n.status(node).GetFinalSize() == head.Size })
	n.must(node.Stop(n.ctx))
	before := filepath.Join(n.t.TempDir(), "ledger")
	n.must(os.CopyFS(before, os.DirFS(node.LedgerDir())))
	n.must(node.Restart(n.ctx))
	// A refusal adds to raft's log, but not to the ledger or to what the node has signed.
	void, err := n.dealers[0].Offer(client.RegisteredRef(n.stone()), client.Sale(n.dealers[1].Party()))
	n.must(err)
	if _, err := n.clientAt(node, false).Append(n.ctx, void); !errors.Is(err, client.ErrRefused) {
		n.t.Fatalf("an offer of nothing: %v", err)
	}
	n.must(node.Stop(n.ctx))
	after, err := store.Open(node.LedgerDir(), store.Options{ReadOnly: true})
	n.must(err)
	position := after.Position()
	n.must(errors.Join(after.Close(), os.RemoveAll(node.LedgerDir()), os.CopyFS(node.LedgerDir(), os.DirFS(before))))

	event, _ := ledger.DecodeEvent(ledger.RulesVersionNewest, n.stone())
	verified, _ := ledger.Verify(sign.NewVerifier(1), []*ledger.Event{event})
	forked, err := store.Open(node.LedgerDir(), store.Options{})
	n.must(err)
	_, err = forked.Apply(position, []store.Batch{{At: uint64(time.Now().UnixMilli()), Submissions: []ledger.Submission{{{VerifiedEvent: verified[0]}}}}})
	n.must(errors.Join(err, forked.Close()))
}
