package localnet_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// releasedRevisions continues a pilot on rules version 5, with its restatements, an open proposal, a confirmed mapping
// of columns, a record of reads and an audit's state.
func releasedRevisions(t *testing.T, commit string) {
	const shop, north = "--profile=corner-shop", "--profile=north-gems"
	r := unpack(t, commit, releasedtest.Ledger)
	r.again("file")
	n := r.serve(func(net *localnet.Net) {
		if err := net.Nodes()[0].Configure("mailbox:\n  keep_messages: 87600h\n"); err != nil { // the archive's mail grows old
			t.Fatal(err)
		}
	})
	n.holds(r.Size, r.Root)
	r.says(`{"rules_version": 5}`, "gov", "show")

	// The node has kept the record of the association's read.
	r.says(r.Names["reads"], "reads", "--until", r.Names["day_of_reads"], "--key", "guild-a/office/governance.key")
	r.again("read")

	// Each ring has 4 g of the corrected gold, and 0.2 g that was added later.
	wantFineGold := func(micrograms, stock, profile string) {
		t.Helper()
		r.says(`{"part_details": [{"origins": [{"micrograms": `+micrograms+`}, {}]}, {}]}`, "show", stock, profile)
	}
	const of18K, of14K, of10K = "3000000", "2340000", "1668000"
	wantFineGold(of14K, "R-1", north)
	wantFineGold(of18K, "R-2", north)
	r.custody("undo", "--fix", "R-1", "--yes", north)
	wantFineGold(of18K, "R-1", north)

	proposal := r.Names["proposal"]
	r.says(`{"proposals": [{"id": "`+proposal+`", "state": "open", "values": [{"was": "gold 750", "now": "gold 417"}]}]}`, "proposals", shop)
	r.custody("proposals", "--adopt", proposal, "--yes", shop)
	wantFineGold(of10K, "S-0001", shop)

	// Only the mapping says what the columns Alpha and Beta are. The book remembers it, and so does the saved file.
	r.says(`{"registered": 1}`, "import", "next-list.csv", "--nature", "natural", "--currency", "USD", "--yes", shop)
	r.says(`{"price": "400 USD", "part_details": [{"origins": [{"countries": ["BW"]}]}]}`, "show", "M-2", shop)
	r.says(`{"registered": 1}`, "import", "list.csv", "--mapping", "mapping.json", "--yes", north)
	r.says(`{"price": "900 USD", "part_details": [{"origins": [{"countries": ["CA"]}]}]}`, "show", "M-1", north)

	const node = "--node=unix:guild-a/data/client.sock"
	r.auditFromReleasedState(node)
	r.says(`{"ok": true}`, "audit", node, "--summaries", "restated.summary")
}

// releasedNewSheet continues a shop on its own that has replaced its recovery sheet, and restores it with each sheet.
func releasedNewSheet(t *testing.T, commit string) {
	r := unpack(t, commit, releasedtest.Ledger)
	today := time.Now().Format(time.DateOnly) // the archive grows old
	restore := func(home, sheet, backup string) []string {
		r.useHome(home)
		return []string{"recover", sheet, "--backup", backup, "--today", today, "--work-factor", "4", "--yes"}
	}
	for _, drive := range []string{"old-drive", "new-drive"} {
		if err := os.Mkdir(r.path(drive), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	// Each sheet opens the backups of its time.
	beforeTheChange := filepath.Join("old-drive", r.Names["backup_for_first_sheet"])
	if err := os.Rename(r.path("alone-backup/"+r.Names["backup_for_first_sheet"]), r.path(beforeTheChange)); err != nil {
		t.Fatal(err)
	}
	r.custody(restore("before-the-change", "first-sheet.txt", beforeTheChange)...)
	r.says(`{"state": "in-stock"}`, "show", "D-1")
	r.custody(restore("after-the-change", "second-sheet.txt", "alone-backup")...)
	r.says(r.Names["alone_sales"], "sales")

	// The shop's own computer goes on, and writes its backups for the second sheet only.
	r.useHome("alone")
	r.custody("start", "--today", today)
	r.says(r.Names["alone_sales"], "sales")
	r.custody("book", "backup", "new-drive")
	r.custody("sell", "D-2", "--to", "Customer D", "--yes")
	if code, _, _ := r.exits("", restore("with-the-first-sheet", "first-sheet.txt", "new-drive")...); code == 0 {
		t.Error("the replaced sheet opens a new backup")
	}
	r.custody(restore("with-the-second-sheet", "second-sheet.txt", "new-drive")...)
	r.says(`{"state": "gone"}`, "show", "D-2")
}
