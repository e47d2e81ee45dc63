package localnet_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// spare is a second machine with a copy of a node's identity. It announces its own addresses.
type spare struct {
	localnet.Node // only its addresses are set
	config        string
}

func (n *network) spareFor(node *localnet.Node) *spare {
	dir := dataFolder(n.t)
	s := &spare{config: filepath.Join(dir, "custodyd.yaml")}
	s.PeerAddress, s.ClientAddress, s.HTTPAddress = n.unusedAddress(), n.unusedAddress(), n.unusedAddress()
	n.shell(fmt.Sprintf("cp -a %s %s/identity", node.IdentityDir(), dir))
	n.must(os.WriteFile(s.config, fmt.Appendf(nil, "data_dir: data\nidentity_dir: identity\ngenesis: %s\nhttp_listen: %s\n"+
		"peer_listen: %s\npeer_address: %[3]s\nclient_listen: %s\nclient_address: %[4]s\n",
		n.GenesisPath(), s.HTTPAddress, s.PeerAddress, s.ClientAddress), 0o600))
	return s
}

// voterOf returns the server that has a node's vote in the eyes of another node, or "".
func (n *network) voterOf(node, asked *localnet.Node) string {
	status, err := asked.Status(n.ctx)
	n.must(err)
	for _, member := range status.Members {
		if member.NodeId == node.Member.Node && member.Voter {
			return member.ServerId
		}
	}
	return ""
}

func (n *network) awaitAlarm(node *localnet.Node, kind string, count int) {
	n.t.Helper()
	n.await(fmt.Sprintf("node %s does not have %d alarms %s", node.Member.Node, count, kind), func() bool {
		metrics, _ := get(node, "/metrics")
		return strings.Contains(metrics, fmt.Sprintf("custody_alarms{kind=%q} %d", kind, count))
	})
}

// A drill on a spare machine leaves the real node its vote. Once the copy has taken over from the stopped node, that
// node says so, and the step that it names brings it back.
func TestCopyNeverDisplacesALiveNode(t *testing.T) {
	t.Parallel()
	withEitherLeader(t, func(t *testing.T, n mixedNetwork) {
		live, copied := n.today, n.spareFor(n.today)
		backup, server := n.backupOf(live), n.voterOf(live, n.leader)
		n.awaitCosignature(live)

		// 1. The commands refuse.
		n.refused(live, "--replace", "restore", "--config", copied.config, "--from", backup)
		n.refused(live, "--replace", "rejoin", "--config", copied.config)

		// 2. With the override, the copy waits for as long as the real node answers.
		_, err := live.Custodyd(n.ctx, "restore", "--config", copied.config, "--from", backup, "--replace")
		n.must(err)
		printed := n.background(programtest.Path(t, "custodyd"), "run", "--config", copied.config)
		n.awaitAnswerOfLeader(printed)
		n.finalStone()
		if got := n.voterOf(live, n.leader); got != server {
			t.Fatalf("the vote of the live server %s went to %q", server, got)
		}

		// 3. The real node stops, and the copy takes over.
		n.must(live.Stop(n.ctx))
		n.await("the copy does not become ready", func() bool {
			_, ready := get(&copied.Node, "/readyz")
			return ready
		})
		n.must(live.Start())
		n.await("the replaced node does not name the next step", func() bool {
			page, _ := get(live, "/readyz")
			return strings.Contains(page, "custodyd rejoin --keep-ledger")
		})

		// Whichever machine asks, status shows both servers, and each machine learns about its own.
		n.await("status does not show the copy as serving and the node as replaced", func() bool {
			return n.conditionsAt(live)[live.Member.Node] == "serving replaced"
		})
		for config, isSafe := range map[string]bool{copied.config: true, live.ConfigPath(): false} {
			if output, err := live.Custodyd(n.ctx, "status", "--check-restart", "--config", config); (err == nil) != isSafe {
				t.Errorf("--check-restart with %s: %v\n%s", config, err, output)
			}
		}

		// 4. The copy is found at the address that it announced.
		n.must(live.Stop(n.ctx))
		n.await("the leader does not learn the copy's address", func() bool {
			status, _ := n.leader.Status(n.ctx)
			return strings.Contains(status.String(), copied.ClientAddress)
		})
		n.refused(live, copied.ClientAddress, "rejoin", "--keep-ledger", "--config", live.ConfigPath())
	})
}

// awaitCosignature appends until a node has cosigned a receipt, which shows that the leader's calls reach that node.
// For up to a second after a node's restart they do not, and the leader takes the node for stopped.
func (n mixedNetwork) awaitCosignature(node *localnet.Node) {
	n.t.Helper()
	n.await("the node cosigns no receipt", func() bool {
		_, proof, _ := n.client.AppendFinal(n.ctx, n.stone())
		return proof != nil && slices.ContainsFunc(proof.Final.Cosigned, func(c checkpoint.Cosigned) bool {
			return strings.Contains(c.Key.Name, node.Member.Node)
		})
	})
}

// awaitAnswerOfLeader waits until a copy's log shows how its request to join has ended.
func (n mixedNetwork) awaitAnswerOfLeader(printed func() string) {
	n.t.Helper()
	n.await("the copy does not ask the leader", func() bool {
		return strings.Contains(printed(), "asked="+n.leader.Member.Node) || strings.Contains(printed(), "joined the cluster")
	})
}

// An auditor watches only the node that is restored, from a backup that lacks final entries.
func TestRestoreGivesTheAuditorNoFinding(t *testing.T) {
	t.Parallel()
	withEitherLeader(t, func(t *testing.T, n mixedNetwork) {
		restored := n.today
		backup := n.backupOf(restored)
		watch := []string{"env", "CUSTODY_HOME=" + t.TempDir(), programtest.Path(t, "custody"), "audit", "--watch", "--genesis", n.GenesisPath(),
			"--node", restored.Member.Node + "=" + restored.ClientAddress, "--state", filepath.Join(t.TempDir(), "state")}
		printed := n.background(append(watch, n.auditorFlags()...)...)
		awaitAudit := func() {
			t.Helper()
			n.finalStone()
			head, err := n.client.TreeHead(n.ctx, 0, client.Linearizable)
			n.must(err)
			n.await("the watch does not reach the head", func() bool {
				if strings.Contains(printed(), "size-shrunk") || strings.Contains(printed(), "went-back") {
					t.Fatalf("the watch has a finding:\n%s", printed())
				}
				return strings.Contains(printed(), head.Root.String())
			})
		}
		awaitAudit()

		// 1. The node is restored, but no peer reaches it, so that it cannot join.
		n.must(errors.Join(restored.Stop(n.ctx), restored.Wipe()))
		_, err := restored.Custodyd(n.ctx, "restore", "--config", restored.ConfigPath(), "--from", backup)
		n.must(err)
		config, err := os.ReadFile(restored.ConfigPath())
		n.must(err)
		unreachable := strings.Replace(string(config), restored.PeerAddress, n.unusedAddress(), 1)
		n.must(errors.Join(os.WriteFile(restored.ConfigPath(), []byte(unreachable), 0o600), restored.Start()))
		n.must(restored.WaitSize(n.ctx, 1))
		for _, path := range []string{"/checkpoint", "/tile/0/000.p/1", "/tile/entries/000.p/1", "/readyz"} {
			if page, served := get(restored, path); served {
				t.Errorf("%s is served before the node has joined: %q", path, page)
			}
		}
		audit := fmt.Sprintf("custody audit --genesis %s --node %s --timeout 1s %s", n.GenesisPath(), restored.ClientAddress, strings.Join(n.auditorFlags(), " "))
		if output, err := shell(t, audit); err == nil {
			t.Errorf("the node is audited before it has joined:\n%s", output)
		}

		// 2. It joins, and the same watch goes on.
		n.must(errors.Join(restored.Stop(n.ctx), os.WriteFile(restored.ConfigPath(), config, 0o600), restored.Restart(n.ctx)))
		awaitAudit()
		n.verify()
	})
}

// A voter goes back to the data folder of its former server. It answers greetings, so that it is not silent.
func TestLeaderReportsAVoterThatItCannotReach(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := start(t, nil)
	leader, err := n.Leader(n.ctx)
	n.must(err)
	node := n.Nodes()[(slices.Index(n.Nodes(), leader)+1)%3]
	former := node.DataDir() + ".former"
	n.must(errors.Join(node.Stop(n.ctx), os.Rename(node.DataDir(), former), node.Rejoin(n.ctx)))
	n.must(errors.Join(node.Stop(n.ctx), node.Wipe(), os.Rename(former, node.DataDir()), node.Start()))
	n.awaitAlarm(leader, "voter_unreachable", 1)

	n.must(node.Stop(n.ctx))
	_, err = node.Custodyd(n.ctx, "rejoin", "--keep-ledger", "--config", node.ConfigPath())
	n.must(errors.Join(err, node.Restart(n.ctx)))
	n.awaitAlarm(leader, "voter_unreachable", 0)
	n.verify()
}
