package localnet_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// scrape gives a node's series as Prometheus would store them, histograms apart.
func scrape(node *localnet.Node) map[string]string {
	const labels = `job="custodyd",instance="node"`
	page, up := get(node, "/metrics")
	series := map[string]string{"up{" + labels + "}": map[bool]string{false: "0", true: "1"}[up]}
	for _, m := range regexp.MustCompile(`(?m)^(custody_\w+)(?:\{(.*)\})? (\S+)$`).FindAllStringSubmatch(page, -1) {
		if !strings.HasSuffix(m[1], "_bucket") {
			series[m[1]+"{"+labels+","+m[2]+"}"] = m[3]
		}
	}
	return series
}

// fires has promtool run deploy/alerts.yml over an hour of one scrape and two days of another.
// The error is nil if exactly count of the alerts that match a pattern fire.
func fires(t *testing.T, before, after map[string]string, pattern string, count int) error {
	rules, _ := filepath.Abs(filepath.Join(repository, "deploy", "alerts.yml"))
	test := fmt.Sprintf(`{rule_files: [%q], evaluation_interval: 4m, tests: [{interval: 4m,
  promql_expr_test: [{eval_time: 49h, exp_samples: [{labels: '{}', value: %d}],
    expr: 'count(count by (alertname) (count_over_time(ALERTS{alertstate="firing", alertname=~"%s"}[50h]))) or vector(0)'}],
  input_series: [`, rules, count, pattern)
	for series, value := range after {
		test += fmt.Sprintf("{series: '%s', values: '%s+0x15 %s+0x720'},", series, cmp.Or(before[series], "0"), value)
	}
	path := filepath.Join(t.TempDir(), "test.yml")
	return cmp.Or(os.WriteFile(path, []byte(test+"]}]}"), 0o600), runIn("", "promtool", "test", "rules", path))
}

// Each fault is real, and so are the metrics. Only the hours for which it lasts are simulated.
func TestAlerts(t *testing.T) {
	needOperations(t)
	var node *localnet.Node
	n := start(t, func(net *localnet.Net) {
		node = net.Nodes()[0]
		if err := mountSmall(t, node.DataDir(), 512<<20); err != nil {
			suitetest.Missing(t, "no small file system can be mounted here: %v", err)
		}
	})
	n.ctx = t.Context()
	n.finish(n.trade(300))
	healthy := scrape(node)
	n.must(fires(t, healthy, healthy, ".+", 0))
	n.shell("set -o pipefail; curl -fsS http://" + node.HTTPAddress + "/metrics | promtool check metrics")
	untested := regexp.MustCompile(`\bCustody\w+`).FindAllString(readFile(t, "deploy/alerts.yml"), -1)
	expect := func(alerts ...string) {
		t.Helper()
		n.await(fmt.Sprint(alerts, " do not fire"), func() bool { return fires(t, healthy, scrape(node), strings.Join(alerts, "|"), len(alerts)) == nil })
		untested = slices.DeleteFunc(untested, func(alert string) bool { return slices.Contains(alerts, alert) })
	}

	free := n.fill(node, 40<<20)
	expect("CustodyDiskLow", "CustodyDiskFillingUp", "CustodyAlarm", "CustodyNodeNotReady")
	free()

	n.must(node.Stop(n.ctx)) // after a kill, the start would read every raft entry from the slow disk
	expect("CustodyNodeGone")

	node.Program = filepath.Join(t.TempDir(), "slow-disk")
	slowly := "#!/bin/sh\nexec strace -D -f -o /dev/null -e trace=pread64 -e inject=pread64:delay_enter=50ms " + programtest.Path(t, "custodyd") + ` "$@"`
	n.must(errors.Join(os.WriteFile(node.Program, []byte(slowly), 0o700), node.Start()))
	n.awaitPage(node, "/readyz", "ok")
	expect("CustodyLedgerNotChecked")
	node.Kill()
	node.Program = ""
	mail := filepath.Join(node.DataDir(), "mail")
	n.must(errors.Join(os.RemoveAll(mail), os.WriteFile(mail, nil, 0o600), node.Restart(n.ctx)))
	expect("CustodyMailbox")
	node.Kill()
	n.must(os.Remove(mail))
	books, digest := mailbox.New(mailbox.Config{Dir: mail, Limits: mailbox.DefaultLimits()}), sha256.Sum256([]byte("x"))
	for part := range 9 {
		_, err := books.Put(n.ctx, n.dealers[0].Party(), n.dealers[0].Party(), &custodyv1.PutMailRequest{
			Name: fmt.Sprint(part), Size: 1, Digest: digest[:], Audience: digest[:16], Data: []byte("x"),
		})
		n.must(err)
	}
	notAFolder := filepath.Join(t.TempDir(), "file")
	broken := fmt.Sprintf("backups: {dir: %q, every: 1h}\npublic: {url: 'http://%s/elsewhere'}\n", notAFolder, node.HTTPAddress)
	n.must(errors.Join(os.WriteFile(notAFolder, nil, 0o600), node.Configure(broken+"mailbox: {total_objects: 10}\n"), node.Restart(n.ctx)))
	expect("CustodyBackupMissing", "CustodyPublicSite", "CustodyMailboxFillingUp")

	// With the third node down neither history becomes final, so the node keeps running.
	n.forkAndLead(node)
	n.must(n.Nodes()[2].Stop(n.ctx))
	n.writeUntilEvidence(node)
	expect("CustodyEvidence", "CustodyAlarm")

	// With both peers down, no ticket spares the node its wait.
	n.must(errors.Join(node.Stop(n.ctx), n.Nodes()[1].Stop(n.ctx), node.Start()))
	expect("CustodyNodeWaitsForPeer")

	if len(untested) > 0 {
		t.Errorf("no fault fires %v", untested)
	}
}

// forkAndLead forks a node and makes it the leader. By then each node has cosigned since its start, before which it
// signs no evidence.
func (n *network) forkAndLead(forked *localnet.Node) {
	n.t.Helper()
	n.must(forked.Stop(n.ctx))
	n.finalStone()
	n.must(forked.Restart(n.ctx))
	n.fork(forked)
	n.must(forked.Restart(n.ctx))
	for n.leader() != forked {
		n.depose(n.leader())
	}
	n.awaitPage(forked, "/metrics", `"BEHIND"`) // it has cosigned its head, and the others lack that entry
}

// depose freezes a leader until another node leads. Unlike a restart, that makes no node forget anything.
func (n *network) depose(leader *localnet.Node) {
	n.t.Helper()
	leads := func(node *localnet.Node) bool {
		return n.status(node).GetState() == custodyv1.NodeState_NODE_STATE_LEADER
	}
	n.must(leader.Signal(syscall.SIGSTOP))
	n.await("no other node leads", func() bool { return slices.ContainsFunc(n.others(leader), leads) })
	n.must(leader.Signal(syscall.SIGCONT))
	n.await("the former leader does not follow", func() bool { return n.status(leader).GetState() == custodyv1.NodeState_NODE_STATE_FOLLOWER })
}

// writeUntilEvidence has a forked node find out, whether it leads or not. Only the leader
// answers a write: the other node passes on no receipt that its own ledger contradicts.
func (n *network) writeUntilEvidence(forked *localnet.Node) {
	n.t.Helper()
	n.await("the forked node keeps no evidence", func() bool {
		ctx, cancel := context.WithTimeout(n.ctx, time.Second)
		defer cancel()
		leader, err := n.leader().Client()
		n.must(err)
		_, _ = leader.Append(ctx, n.stone()) // the leader may have changed
		files, _ := filepath.Glob(filepath.Join(forked.DataDir(), "evidence", "*.json"))
		return len(files) > 0
	})
}

func TestForkIsNoticedWhoeverLeads(t *testing.T) {
	suitetest.NeedLong(t)
	for name, leads := range map[string]bool{"the forked node": true, "the other": false} {
		t.Run(name, func(t *testing.T) {
			n := start(t, nil)
			forked := n.Nodes()[0]
			n.forkAndLead(forked)
			if !leads {
				n.depose(forked)
			}
			n.must(n.others(forked, n.leader())[0].Stop(n.ctx))
			n.writeUntilEvidence(forked)
		})
	}
}

func TestDoctorAndWatch(t *testing.T) {
	suitetest.NeedLong(t)
	c := startLinked(t)
	node, other := c.Nodes()[0], c.Nodes()[1]
	expect := func(healthy bool, patterns ...string) {
		t.Helper()
		output, err := node.Custodyd(c.ctx, "doctor", "--config", node.ConfigPath())
		for _, pattern := range patterns {
			if (err == nil) != healthy || !regexp.MustCompile(pattern).MatchString(output) {
				t.Fatalf("expected %q, and success to be %t:\n%s", pattern, healthy, output)
			}
		}
	}
	expect(true, "ok +clock", "disk speed", "disk space", "ok +ports", "ok +peers", "ok +certificate", "ok +policy", "ok +rules", "ok +trade")

	watched := c.background(programtest.Path(t, "custodyd"), "status", "--watch", "--interval", "100ms", "--genesis", c.GenesisPath())
	c.await("--watch shows no leader", func() bool { return strings.Contains(watched(), "leader") })
	node.Kill()
	c.await("--watch misses the end of a node", func() bool { return strings.Contains(watched(), "no answer") })

	c.setLinks(quality{delay: 60 * time.Millisecond}, node)
	expect(true, "warning +node", `set raft.heartbeat_timeout: \d+s`)

	squatter, err := net.Listen("tcp", node.HTTPAddress)
	c.must(err)
	defer squatter.Close()
	other.Kill()
	c.must(node.Wipe())
	expect(false, "problem +ports +http_listen", "problem +peers +"+other.Member.Node, "problem +data .*custodyd rejoin")

	c.shell("cp " + other.IdentityDir() + "/tls.* " + node.IdentityDir())
	expect(false, "problem +certificate")
}

// startLinked starts three nodes that reach each other through proxies, without a load.
func startLinked(t *testing.T) *cluster {
	c := &cluster{links: map[route]*link{}}
	c.network = launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: t.TempDir(), Program: program})
	}, func(net *localnet.Net) {
		c.network = &network{Net: net, t: t, ctx: t.Context()}
		c.prepare()
	})
	c.ctx = t.Context()
	c.admit()
	return c
}

// background runs a program until the test ends, and gives a way to read what it has printed.
func (n *network) background(line ...string) (printed func() string) {
	log, err := os.Create(filepath.Join(n.t.TempDir(), "output"))
	n.must(err)
	command := exec.Command(line[0], line[1:]...)
	command.Stdout, command.Stderr = log, log
	n.must(errors.Join(command.Start(), log.Close()))
	printed = func() string {
		b, _ := os.ReadFile(log.Name())
		return string(b)
	}
	n.t.Cleanup(func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		_ = command.Wait()
		if n.t.Failed() {
			n.t.Logf("%s:\n%s", line[0], lastLines([]byte(printed()), 10))
		}
	})
	return printed
}
