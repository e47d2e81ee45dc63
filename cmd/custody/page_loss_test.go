//go:build unix

package main

import (
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func TestPagesRecordALostRemovalAndALostKey(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	node := n.Nodes()[0]
	shop := newPageDealer(t, n, 0, "North Gems")
	add := func(file string) string {
		shop.types("key", "new", file, "--work-factor=4")
		shop.types("key", "add", file, "--scopes=receive", "--work-factor=4", "--wait=final")
		return ledger.KeyIDText(sure(keyfile.Read(filepath.Join(shop.home, file))).Public.ID())
	}
	removed := add("removed.key")
	backup := filepath.Join(t.TempDir(), "backup")
	custodydOf(t, node, "backup", "-c", node.ConfigPath(), "--to", backup)
	added := add("added.key")
	shop.types("key", "revoke", removed, "--reason=compromised")
	shop.open("--passphrase-file=passphrase")

	node.Kill()
	sure(0, node.Wipe())
	custodydOf(t, node, "restore", "-c", node.ConfigPath(), "--from", backup, "--accept-loss")
	sure(0, n.Start(t.Context()))

	shop.awaits("", "can sign in your name again")
	if inbox := shop.types("inbox"); strings.Count(inbox, "lost the removal") != 1 {
		t.Errorf("want the warning once:\n%s", inbox)
	}
	for _, key := range []string{removed, added} {
		shop.confirms("record-again", "event="+idIn(shop.awaits("backup", "Record it again"), "event"), key[:8])
	}
	if list := shop.types("computer", "list"); strings.Contains(list, removed[:8]) || !strings.Contains(list, added[:8]) {
		t.Errorf("want %.8s without %.8s:\n%s", added, removed, list)
	}
}

func TestPagesRecordALostInvoiceInOneStep(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	node := n.Nodes()[0]
	seller, buyer := newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 0, "Example Jewels")
	card := filepath.Join(t.TempDir(), "buyer.card")
	buyer.types("card", card)
	seller.stone("N-1")
	seller.types("register", "--carat=2", "--nature=natural", "--acquired=produced", "--stock=N-2", "--wait=final")
	backup := filepath.Join(t.TempDir(), "backup")
	custodydOf(t, node, "backup", "-c", node.ConfigPath(), "--to", backup)
	seller.types("shipment", "send", "N-1=100EUR", "N-2=200EUR", "--to", card, "--number=I-1", "--yes")
	buyer.types("shipment", "accept", "I-1", "--yes")

	node.Kill()
	sure(0, node.Wipe())
	custodydOf(t, node, "restore", "-c", node.ConfigPath(), "--from", backup, "--accept-loss")
	sure(0, n.Start(t.Context()))

	for _, shop := range []*pageDealer{seller, buyer} {
		shop.open("--passphrase-file=passphrase")
		shop.confirms("record-again", "event="+idIn(shop.awaits("backup", "Record it again"), "event"), "2 lines")
		if lost := shop.types("book", "lost"); strings.Contains(lost, "I-1") {
			t.Errorf("still lost: %s", lost)
		}
	}
}

func TestPageJoinsAgainAfterALostAdmission(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	node := n.Nodes()[0]
	clerk := newClerk(t, n, 0)
	backup := filepath.Join(t.TempDir(), "backup")
	custodydOf(t, node, "backup", "-c", node.ConfigPath(), "--to", backup)
	invite := func() string { return clerk.types("party", "invite", "--name=North Gems", "--country=BE") }

	shop := &pageDealer{t: t, home: t.TempDir()}
	shop.env = []string{"HOME=" + shop.home, "CUSTODY_HOME=" + shop.home, "CUSTODY_AGENT=off"}
	shop.file("passphrase", pagePassphrase)
	shop.file("invitation", invite())
	joined := shop.types("join", "invitation", "--no-wait", "--work-factor=4", "-o=json")
	find := func(pattern, text string) string { return regexp.MustCompile(pattern).FindStringSubmatch(text)[1] }
	clerk.types("party", "admit", "North Gems", "--yes", "--words", find(`"words": ?"(.*?)"`, joined))
	shop.types("join")
	shop.stone("N-1")

	node.Kill()
	sure(0, node.Wipe())
	custodydOf(t, node, "restore", "-c", node.ConfigPath(), "--from", backup, "--accept-loss")
	sure(0, n.Start(t.Context()))

	shop.open("--passphrase-file=passphrase")
	shop.awaits("", "has lost your admission")
	shop.post("start/join", "invitation="+url.QueryEscape(invite()))
	shop.awaits("start/applicant", "Ask to be admitted again")
	shop.post("start/applicant", url.Values{
		"name": {"North Gems"}, "country": {"BE"}, "passphrase": {pagePassphrase},
		"recovery-key": {find(`"recovery_key": ?"(.*?)"`, joined)},
	}.Encode())
	words := find(`id="words">(.*?)<`, shop.awaits("start/wait", `id="words"`))
	clerk.types("party", "admit", "North Gems", "--yes", "--words", words)
	shop.awaits("backup", "Register N-1")
}
