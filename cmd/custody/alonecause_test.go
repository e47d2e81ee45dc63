//go:build unix

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// TestAloneSoundRecordsAreNotReplaced has a shop fail for causes that leave its records sound. Each must be named, and
// the shop must work again once the cause is gone.
func TestAloneSoundRecordsAreNotReplaced(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	profile, node := filepath.Dir(c.book), ownNodes(c.home)[0]
	// Offsets in the header of an SQLite file. Permissions would not stop a test that runs as root.
	const writeVersion, userVersion = 18, 62
	replaceByFolder := func(path string) { sure(0, os.Remove(path)); sure(0, os.Mkdir(path, 0o700)) }
	for _, test := range []struct {
		name, path string
		mishap     func(path string)
		code       fault.Code
	}{
		{"lost key", filepath.Join(profile, "key"), func(path string) { sure(0, os.Remove(path)) }, account.BadKeyFile},
		{"read-only book", c.book, func(path string) { editFile(path, func(b []byte) { b[writeVersion] = 3 }) }, book.Inaccessible},
		{"book cannot be opened", c.book, replaceByFolder, book.Inaccessible},
		{"newer book", c.book, func(path string) { editFile(path, func(b []byte) { b[userVersion] = 1 }) }, book.Unfit},
		{"node cannot write", node.Path(ownnode.LogFile), replaceByFolder, account.RecordsClosed},
	} {
		stopOwnNodes(c.home)
		sound := sure(os.ReadFile(test.path))
		test.mishap(test.path)
		for _, command := range []string{"sell D-102", "list", "inbox", "book sync", "book status --dismiss"} {
			text, _ := c.try(strings.Fields(command)...)
			asJSON, _ := c.try(strings.Fields(command + " -o json")...)
			for _, wrong := range []string{"recover --backup", "empty book", "lug in", string(book.Missing), string(backup.BookDamaged), string(book.BadBook)} {
				if strings.Contains(text+asJSON, wrong) {
					t.Errorf("%s: %s says %q:\n%s%s", test.name, command, wrong, text, asJSON)
				}
			}
			if command != "inbox" && !strings.Contains(asJSON, string(test.code)) { // the inbox has only sentences
				t.Errorf("%s: %s lacks the code %s:\n%s", test.name, command, test.code, asJSON)
			}
		}
		sure(0, os.RemoveAll(test.path))
		sure(0, os.WriteFile(test.path, sound, 0o600))
		wantText(t, c.run("sales"), "Customer A")
	}
}

func TestAloneWorksWithoutItsProfileFile(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	file := filepath.Join(filepath.Dir(c.book), "profile.json")
	sure(0, os.Truncate(file, 0))
	c.run("sell", "D-102", "--to=Customer B")
	sure(0, os.Remove(file))
	wantText(t, c.run("sales"), "Customer A", "Customer B")
	c.run("book", "sync")
}

func TestAloneDamagedLedgerIsNotBlamedOnTheDrive(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	stopOwnNodes(c.home)
	for _, table := range sure(filepath.Glob(ownNodes(c.home)[0].Path(ownnode.DataFolder + "/ledger/*.sst"))) {
		editFile(table, func(content []byte) { content[10] ^= 1 })
	}
	for _, command := range []string{"sell D-102", "book sync", "book status"} {
		output, _ := c.try(strings.Fields(command)...)
		wantText(t, output, "recover --backup")
		wantNoText(t, output, "lug in")
	}
	if status := c.backup(); status.ProblemCode != account.RecordsDamaged {
		t.Errorf("the backup's status is %+v", status)
	}
}

func TestAloneDamagedNodeNeedsItsBackup(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	node := ownNodes(c.home)[0]
	stopOwnNodes(c.home)
	for _, name := range []string{ownnode.GenesisFile, ownnode.IdentityFolder + "/log.key"} {
		sound := sure(os.ReadFile(node.Path(name)))
		sure(0, os.Truncate(node.Path(name), 10))
		c.fails(account.RecordsDamaged, "list")
		sure(0, os.WriteFile(node.Path(name), sound, 0o600))
	}
	sure(0, os.Truncate(node.Path(ownnode.DataFolder+"/raft/raft.db"), int64(2*os.Getpagesize())))
	output, _ := c.try("list")
	wantText(t, output, "recover --backup", "'custody book status' names the folder")
	chosen := c.backup().Folder
	sure(0, os.RemoveAll(string(node)))
	c.fails(account.RecordsDamaged, "list")
	c.fails(account.RecordsDamaged, "book", "sync")
	output, _ = c.try("book", "status")
	wantText(t, output, chosen)
	wantNoText(t, output, "only on this computer")
}

func TestAloneStatusNamesTheRulesInForce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := storedShop(t, t.TempDir(), "350d5ede", releasedtest.Ledger)
	c.run("gov", "activate", "--yes")
	for range 3 {
		stopOwnNodes(c.home) // the node then starts while status asks
		c.wantRules(ledger.RulesVersion5)
	}
}
