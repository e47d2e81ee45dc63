package localnet_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// releasedPilot continues a pilot on rules version 3, from its data folder or from its backup.
func releasedPilot(t *testing.T, commit string, fromBackup bool) {
	const shop, north = "--profile=corner-shop", "--profile=north-gems"
	r := unpack(t, commit, releasedtest.Ledger)
	r.again("file")
	n := r.serve(func(net *localnet.Net) {
		node := net.Nodes()[0]
		err := node.Configure("mailbox:\n  keep_messages: 87600h\n") // the archive's mail grows old
		if fromBackup && err == nil {
			if err = node.Wipe(); err == nil {
				// The backup is complete, and the steps below expect the release's ledger without a recovery.
				_, err = node.Custodyd(t.Context(), "restore", "--config", node.ConfigPath(), "--from", r.path("backup"), "--accept-loss")
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	})
	n.holds(r.Size, r.Root)
	r.again("read")
	r.contains(r.fetchSummary(n.Nodes()[0], r.Names["link"]), "custody-bundle/v1")
	r.custody("book", "restore", "shop.backup", shop)

	r.openGovernanceKeys(n)
	n.amendAcrossVote()
	n.voteForNewestRules()

	// The supplier returns the release's workbook.
	r.answerRequest("requests/origin-request-example-stones.xlsx", "Namibia")
	r.custody("import", "requests/origin-request-example-stones.xlsx", "--accept=unread-text", shop) // that release had other instructions
	r.contains(r.custody("show", "S-2", shop), "Namibia")

	// The owner gets the waiting letter, and its invoice completes the waiting sale.
	r.contains(r.custody("shipment", "settle", "MEMO-0001", north), "800 USD")
	r.custody("inbox", shop)
	const sold = `{"customers": [{"name": "Customer B", "cash": ["700 USD"], "sales": [{"unpaid": "1200 USD", "waiting": null}]}]}`
	r.says(sold, "sales", "Customer B", shop)

	// The sheet opens the book that the release stored at the node.
	r.removeBook(shop)
	r.custody("recover", "recovery-corner-shop.txt", "--yes", "--work-factor", "4", shop)
	r.says(sold, "sales", "Customer B", shop)
	r.custody("files", "S-1", "--save", "invoice.txt", "--out", "copy.txt", shop)
	r.contains(r.read("copy.txt"), r.read("invoice.txt"))

	r.custody("sell", "S-2", "--wait", "final", shop)
	r.verifyAgain()
	r.auditFromReleasedState("--node", "unix:guild-a/data/client.sock")
}

// answerRequest fills in the first row of a request to a supplier.
func (r *released) answerRequest(name, country string) {
	file, err := excelize.OpenFile(r.path(name))
	if err != nil {
		r.t.Fatal(err)
	}
	defer file.Close()
	sheet := file.GetSheetName(0)
	rows, err := file.GetRows(sheet)
	for i, row := range rows {
		if column := slices.Index(row, "Country of mining"); column >= 0 {
			cell, _ := excelize.CoordinatesToCellName(column+1, i+2)
			err = errors.Join(file.SetCellStr(sheet, cell, country), file.Save())
		}
	}
	if err != nil {
		r.t.Fatal(err)
	}
}
