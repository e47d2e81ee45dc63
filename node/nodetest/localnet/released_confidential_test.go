package localnet_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// releasedConfidential continues a confidential pilot on rules version 4.
func releasedConfidential(t *testing.T, commit string) {
	const shop = "--profile=corner-shop"
	r := unpack(t, commit, releasedtest.Ledger)
	r.again("file")
	n := r.serve(func(*localnet.Net) {})
	n.holds(r.Size, r.Root)
	r.again("read")
	r.custody("book", "restore", "shop.backup", shop)

	r.openGovernanceKeys(n)
	n.voteForNewestRules()
	r.answerRequest("requests/origin-request-example-stones.xlsx", "Namibia")
	r.custody("import", "requests/origin-request-example-stones.xlsx", "--accept=unread-text", shop) // that release had other instructions
	r.contains(r.custody("show", "S-2", shop), "Namibia")
	r.custody("sell", "R-1", "--wait", "final", shop)

	const node = "--node=unix:guild-a/data/client.sock"
	r.auditFromReleasedState(node)
	r.says(`{"ok": true}`, "audit", node, "--summaries", "ring.summary", "--summaries", "declaration")
}

// releasedAlone continues a shop on its own, and restores its backup on another computer.
func releasedAlone(t *testing.T, commit string) {
	r := unpack(t, commit, releasedtest.Ledger)
	today := time.Now().Format(time.DateOnly) // the archive grows old

	r.useHome("alone")
	r.custody("start", "--today", today)
	r.says(r.Names["alone_sales"], "sales")
	r.says(`{"signed": true}`, r.withoutOldWording([]string{"verify", "alone-declaration"})...)
	r.says(`{"registered": 0}`, "import", "list.csv", "--nature", "natural", "--currency", "USD", "--edits", "review.xlsx", "--check")
	r.custody("sell", "A-3", "--yes")

	r.useHome("new-computer")
	backups, _ := filepath.Glob(r.path("alone-backup/*.custody-backup"))
	r.custody("recover", "recovery-lone-shop.txt", "--backup", backups[0], "--today", today, "--work-factor", "4", "--yes")
	r.says(r.Names["alone_sales"], "sales")
	r.custody("sell", "A-3", "--yes")
}

// useHome switches to the settings folder of a shop on its own, and stops its node when the test ends.
func (r *released) useHome(name string) {
	r.env = []string{"CUSTODY_HOME=" + r.path(name), "CUSTODY_GENESIS="}
	r.t.Cleanup(func() {
		nodes, _ := filepath.Glob(r.path(name + "/profiles/*/node"))
		for _, node := range nodes {
			os.Remove(filepath.Join(node, "contact.json"))
			lock := flock.New(filepath.Join(node, "node.lock"))
			if err := lock.Lock(); err == nil {
				lock.Close()
			}
		}
	})
}
