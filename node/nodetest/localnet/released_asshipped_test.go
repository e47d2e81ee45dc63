package localnet_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// releasedAsShipped opens the summaries of version 3, the declarations as shipped and the markers of release 0.8.0.
func releasedAsShipped(t *testing.T, commit string) {
	r := unpack(t, commit, releasedtest.Ledger)
	r.again("file")
	for name, code := range map[string]datadir.StopCode{"old-copy.txt": datadir.StopOldCopy, "fork.txt": datadir.StopForked} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, datadir.StopFile), []byte(r.read("markers/"+name)), 0o600); err != nil {
			t.Fatal(err)
		}
		if stop, err := datadir.ReadStop(folder); err != nil || stop.Code != code || strings.Contains(stop.Text, "code: ") {
			t.Errorf("the marker %s is read as %+v, %v", name, stop, err)
		}
	}

	r.serve(func(*localnet.Net) {}).holds(r.Size, r.Root)
	r.again("read")
	r.custody("sell", "R-1", "--yes", "--wait", "final", "--profile=corner-shop")
	const node = "--node=unix:guild-a/data/client.sock"
	r.auditFromReleasedState(node)
	r.says(`{"ok": true}`, "audit", node, "--summaries", "ring.summary", "--summaries", "sold-declaration", "--summaries", "bought-declaration")
}
