//go:build unix

package main

import (
	"bytes"
	"os"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// opens reports whether the sheet in a file opens a backup.
func (c *loneComputer) opens(sheet, backupFile string) bool {
	key := sure(enroll.DecodePaperKey(enroll.ParseRecoverySheet(string(sure(os.ReadFile(c.path(sheet))))).Key))
	_, err := backup.OpenSource(backupFile, key)
	return err == nil
}

func TestAloneLostRecordOfSheet(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	node := ownNodes(c.home)[0]
	record, spare := node.Path("identity/sheet.json"), node.Path("sheet-spare.json")
	c.newSheet("second.txt")
	outdated := sure(os.ReadFile(record))
	c.newSheet("third.txt")
	sound := sure(os.ReadFile(record))

	// One file is repaired from the other.
	for name, mishap := range map[string]func(){
		"lost":     func() { sure(0, os.Remove(record)) },
		"emptied":  func() { sure(0, os.WriteFile(record, nil, 0o600)) },
		"outdated": func() { sure(0, os.WriteFile(record, outdated, 0o600)) },
		"spare altered": func() {
			editFile(spare, func(text []byte) { text[bytes.Index(text, []byte(`"secret":"`))+len(`"secret":"`)] ^= 1 })
		},
	} {
		mishap()
		c.run("label", "D-102", "--note", name)
		if status := c.backup(); status.Unsent || !c.opens("third.txt", status.File) || !bytes.Equal(sure(os.ReadFile(record)), sound) {
			t.Errorf("%s: the newest sheet does not restore %+v", name, status)
		}
	}

	// Without both files, nothing is backed up for the first sheet, and the new sheet signs nothing with a wrong secret.
	secret, before := c.referenceSecret(), c.files()
	sure(0, os.Remove(record))
	sure(0, os.Remove(spare))
	c.fails(backup.SheetUnusable, "book", "sync")
	c.warns(backup.SheetUnusable, "sell", "D-102", "--to=Customer B")
	wantText(t, c.run("inbox"), "recover --new-sheet")
	c.fails(backup.SheetUnusable, "book", "backup", c.path("copy.custody-backup"))
	c.fails(backup.SheetUnusable, "recover", "third.txt", "--yes", "--work-factor=4")
	c.wantFiles(before)

	c.newSheet("fourth.txt")
	moved := newLoneComputer(t)
	moved.run("recover", c.path("fourth.txt"), "--backup", c.drive, "--work-factor=4")
	wantText(t, moved.run("sales"), "Customer B")
	if !slices.Equal(moved.referenceSecret(), secret) {
		t.Error("the restored shop hides its stock numbers with another secret")
	}
}

func TestAloneAddedKeyIsNoSheet(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	c.run("key", "new", "spare.key", "--work-factor=4")
	c.run("key", "add", "spare.key", "--scopes=administer", "--work-factor=4")
	c.run("book", "sync")
	if !c.opens(loneSheet, c.backup().File) {
		t.Error("the shop's only sheet does not open its backup")
	}
}
