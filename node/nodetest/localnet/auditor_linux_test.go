package localnet_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// auditOffice is a folder with the files of an auditor whom every node lists, and the first association's key.
type auditOffice struct {
	*network
	dir string
}

func TestUnattendedAuditor(t *testing.T) {
	needOperations(t)
	o := newAuditOffice(t)
	node := o.Nodes()[0]

	// An export, and the manual's gRPC client.
	o.custody("auditor", "export copy --node "+node.ClientAddress)
	verified := regexp.MustCompile(`entries (0 to \d+) verified.* (root \w+)`).FindStringSubmatch(o.custody("auditor", "audit --dir copy"))
	wantExport := func(record string) {
		t.Helper()
		if !regexp.MustCompile(`Example Audit .*\n +Read the log .*\n +Entries ` + verified[1]).MatchString(record) {
			t.Errorf("the record of reads lacks the export of entries %s:\n%s", verified[1], record)
		}
	}
	wantExport(o.custody("governance", "reads"))
	o.custody("auditor", "login --export login --node "+node.ClientAddress)
	example := strings.Join(commandsOf(t, "docs/auditor/audit.md")["7. Read the log from your own program"], "\n")
	if got := o.shell(example, "LOGIN="+o.dir+"/login", "NODE_ID="+node.Member.Node, "NODE="+node.ClientAddress); !strings.Contains(got, verified[2]) {
		t.Errorf("the example prints %q, want %s", got, verified[2])
	}

	metrics := o.unusedAddress()
	printed := o.startAuditor(metrics)
	awaitQuery := o.startPrometheus(metrics)
	const healthy = `sum(custody_audit_source_up) == 3 unless on() ALERTS`
	const unreachable = `count(ALERTS{alertstate="firing",alertname="CustodyAuditNodeUnreachable"})`
	awaitQuery(healthy)
	o.shell("set -o pipefail; curl -fsS http://" + metrics + "/metrics | promtool check metrics")

	// One node hangs.
	o.must(node.Signal(syscall.SIGSTOP))
	awaitQuery(unreachable + " == 1")
	o.must(node.Signal(syscall.SIGCONT))

	// All nodes stop, and a second auditor starts meanwhile.
	o.must(o.Stop(o.ctx))
	printedByLate := o.startAuditor(o.unusedAddress())
	awaitQuery(unreachable + ` == 3 and on() ALERTS{alertstate="firing",alertname="CustodyAuditCheckpointStale"}`)
	o.await("an auditor that starts without nodes raises no alarm", func() bool {
		return strings.Count(printedByLate(), "alarm: source-unreachable") == 3
	})
	wantExport(o.shell("custodyd reads --config " + node.ConfigPath()))

	// They return.
	o.must(o.Start(o.ctx))
	awaitQuery(healthy)
	o.await("the auditors do not print that their alarms cleared", func() bool {
		both := printed() + printedByLate()
		return strings.Count(both, "alarm: ") == strings.Count(both, "cleared: ")
	})
}

func newAuditOffice(t *testing.T) auditOffice {
	n := launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: t.TempDir(), Program: program})
	}, nil)
	n.ctx = t.Context()
	n.admit()
	n.finalStone()
	o := auditOffice{n, t.TempDir()}
	auditor, err := sign.GenerateKey(rand.Reader)
	n.must(err)
	governance := n.Nodes()[0].Governance
	const passphrase = "a made-up passphrase"
	for name, key := range map[string]keyfile.Key{
		"auditor.key":    {Private: auditor},
		"governance.key": {Private: governance, Party: ledger.NewPartyID(governance.Public().ID())},
	} {
		n.must(keyfile.Create(filepath.Join(o.dir, name), key, []byte(passphrase), keyfile.Options{WorkFactor: 4}))
	}
	o.write("passphrase", passphrase)
	o.write("genesis.json", string(n.Genesis()))
	readers := fmt.Appendf(nil, "readers: [{name: Example Audit, role: auditor, key: %q, expires: 2099-12-31}]", ledger.KeyText(auditor.Public()))
	for _, node := range n.Nodes() {
		n.must(keyfile.Write(filepath.Join(node.Dir(), "readers.yaml"), readers, 0o600))
	}
	n.await("the node does not let the auditor in", func() bool {
		_, err := shell(t, o.command("auditor", "recall list --node "+n.Nodes()[0].ClientAddress))
		return err == nil
	})
	return o
}

func (o auditOffice) write(name, content string) {
	o.must(os.WriteFile(filepath.Join(o.dir, name), []byte(content), 0o600))
}

func (o auditOffice) command(key, arguments string) string {
	return fmt.Sprintf("cd %s; custody %s --key %s.key --genesis genesis.json --passphrase-file passphrase", o.dir, arguments, key)
}

func (o auditOffice) custody(key, arguments string) string { return o.shell(o.command(key, arguments)) }

// startAuditor runs the command line of the service unit, with short limits.
func (o auditOffice) startAuditor(metrics string) (printed func() string) {
	line := regexp.MustCompile(`(?s)ExecStart=(.*?\$OPTIONS)`).FindStringSubmatch(readFile(o.t, "deploy/custody-audit.service"))[1]
	home := o.t.TempDir()
	return o.background("env", "-C", home, "CUSTODY_HOME="+home, "CUSTODY_AGENT=off", "CREDENTIALS_DIRECTORY="+o.dir,
		"OPTIONS=--timeout 1s --max-silence 2s --max-age 5s --metrics-listen "+metrics,
		"bash", "-c", "exec "+programtest.Dir(o.t)+"/"+line)
}

// startPrometheus runs the shipped configuration, and returns a function that waits until a query has a result.
func (o auditOffice) startPrometheus(target string) (awaitQuery func(string)) {
	o.write("prometheus.yml", strings.NewReplacer("127.0.0.1:7423", target, "15s", "1s").Replace(readFile(o.t, "deploy/audit-prometheus.yml")))
	o.write("audit-alerts.yml", readFile(o.t, "deploy/audit-alerts.yml"))
	prometheus := &localnet.Node{HTTPAddress: o.unusedAddress()}
	o.background("prometheus", "--config.file", o.dir+"/prometheus.yml", "--storage.tsdb.path", o.dir+"/series",
		"--web.listen-address", prometheus.HTTPAddress)
	return func(query string) {
		o.t.Helper()
		o.await("Prometheus has no result for "+query, func() bool {
			answer, _ := get(prometheus, "/api/v1/query?query="+url.QueryEscape(query))
			return strings.Contains(answer, `"value"`)
		})
	}
}
