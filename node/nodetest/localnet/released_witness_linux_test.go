package localnet_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// TestReleasedWitness continues a ledger of release 0.7.0 that has a stopped node, a witness whose watch has a finding,
// a dealer who demands that witness, and an offer with a warning.
func TestReleasedWitness(t *testing.T) {
	suitetest.NeedLong(t)
	const shop = "--profile=corner-shop"
	r := unpack(t, "c465554e", releasedtest.Ledger)
	r.again("file")
	net, err := localnet.Open(localnet.Options{Dir: r.dir, Program: programtest.Path(t, "custodyd")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(net.Close)
	n := &network{Net: net, t: t, ctx: t.Context()}
	running, stopped := n.Nodes()[:2], n.Nodes()[2]

	// Its peers are down, so only stopped.txt can tell the third node that it is an old copy.
	config, err := config.Load(stopped.ConfigPath())
	n.must(err)
	config.PeerListen, config.ClientListen, config.HTTPListen = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	if _, err := node.Start(config, node.Options{}); !errors.Is(err, cosign.ErrRolledBack) {
		t.Fatalf("the stopped node starts with: %v", err)
	}

	w := &auditorWitness{network: n, dir: r.dir}
	w.address, err = localnet.FreeAddress()
	n.must(err)
	t.Cleanup(w.kill)
	var addresses []string
	for _, member := range running {
		settings := r.read(member.Member.Node + "/custodyd.yaml")
		n.must(os.WriteFile(member.ConfigPath(), []byte(strings.Replace(settings, "127.0.0.1:17424", w.address, 1)), 0o600))
		n.must(member.Configure("mailbox:\n  keep_messages: 87600h\n")) // the archive's mail grows old
		n.endWaits(member)                                              // the third node stays down
		n.must(member.Start())
		w.sources, addresses = append(w.sources, "--node", member.ClientAddress), append(addresses, member.ClientAddress)
	}
	for _, member := range running {
		n.must(member.WaitReady(n.ctx))
	}
	r.node = strings.Join(addresses, ",")
	r.auditFromReleasedState()
	r.reportsReleasedFinding(w.sources)

	// The warning is in mail that the shop has not fetched yet.
	r.contains(r.custody("inbox", "-o", "json", shop), r.Names["stone"], `"answer-unrecorded"`, `"RU"`)

	// The watch repeats its finding, although the nodes hold now. The test's witness has the state file "state".
	files, err := filepath.Glob(r.path("verified.state*"))
	n.must(err)
	for _, file := range files {
		n.must(os.Rename(file, r.path(strings.TrimPrefix(filepath.Base(file), "verified."))))
	}
	w.start()
	if err := w.process.Wait(); w.process.ProcessState.ExitCode() != 5 {
		t.Fatalf("the watch ends with %v:\n%s", err, w.printed())
	}

	// Once the finding is settled, the witness signs with its old key, which the shop still demands.
	n.must(os.Remove(r.path("state.finding")))
	w.start()
	r.custody("receive", r.Names["stone"], "--yes", "--wait", "final", shop)
	r.says(`{"witnesses": [{"key": "`+r.Names["witness"]+`", "cosigned": true}]}`, "witness", "list", shop)
}

// reportsReleasedFinding demands that a report has all of the journal, and the finding's file.
func (r *released) reportsReleasedFinding(sources []string) {
	r.t.Helper()
	arguments := []string{"report", "--genesis", "genesis.json", "--auditor", "Example Audit", "--state", "verified.state", "-o", "json"}
	report := exec.Command(programtest.Path(r.t, "custody-audit"), append(arguments, sources...)...)
	report.Dir = r.dir
	output, _ := report.Output() // the finding gives exit code 5
	const want = `{"verdict": {"grade": "fault"}, "watch": {"unreadable_lines": 0, "open_finding": {"faults": ["size-shrunk"]},
		"notes": [{"kind": "witness-started"}, {"kind": "witness-started"}, {"kind": "finding", "faults": ["size-shrunk"]}]}}`
	var wanted, got any
	if err := errors.Join(json.Unmarshal([]byte(want), &wanted), json.Unmarshal(output, &got)); err != nil {
		r.t.Fatalf("the report: %v\n%s", err, output)
	}
	if problem := missing("", wanted, got); problem != "" {
		r.t.Errorf("the report: %s", problem)
	}
}
