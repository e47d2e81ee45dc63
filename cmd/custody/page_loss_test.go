//go:build unix

package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func TestPagesRecordALostRemovalAndALostKey(t *testing.T) {
	t.Parallel()
	n := pageLedgerOnVersion3(t)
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
	for _, key := range []string{removed, added} {
		shop.confirms("record-again", "event="+idIn(shop.awaits("backup", "Record it again"), "event"), key[:8])
	}
	if list := shop.types("computer", "list"); strings.Contains(list, removed[:8]) || !strings.Contains(list, added[:8]) {
		t.Errorf("want %.8s without %.8s:\n%s", added, removed, list)
	}
}
