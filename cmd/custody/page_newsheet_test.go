//go:build unix

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// replacesSheet returns the key on the new recovery sheet of a shop on its own.
func (c *clickedComputer) replacesSheet() string {
	c.t.Helper()
	c.Click("Backup", "Replace a lost recovery sheet")
	c.Inspect("start-new-sheet")
	c.enter("Your passphrase", "not the passphrase")
	c.Click("Make a new sheet")
	c.Shows("That is not the passphrase")
	c.enter("Your passphrase", pagePassphrase)
	c.Click("Make a new sheet")
	c.Inspect("start-print-new-sheet")
	key := c.textOf(".recovery code")
	c.press("[name=printed]")
	c.Click("Continue")
	c.Inspect("start-sheet-replaced")
	return key
}

func TestPageReplacesALostSheet(t *testing.T) {
	t.Parallel()
	shop := newClickedComputer(t, browsertest.New(t))
	shop.doubleClick()
	shop.startsAlone("Corner Shop")
	drive := t.TempDir()
	shop.comesTo("Choose a backup folder")
	shop.Click("Choose a backup folder")
	shop.enter("Folder", drive)
	shop.Click("Back up there")

	key := shop.replacesSheet()
	all := sure(backup.List(drive))
	shop.Shows(filepath.Base(all[0].Path), all[1].Path)
	if _, err := backup.OpenSource(all[0].Path, sure(enroll.DecodePaperKey(key))); err != nil {
		t.Errorf("the new sheet does not open the newest backup: %v", err)
	}
	if found := shop.filesWith(key); found != nil {
		t.Errorf("the recovery key is in %v", found)
	}

	// A restore by command closes the records of the running page, which can go back to them.
	commands := &loneComputer{t, shop.home}
	commands.write("passphrase", []byte(testPassphrase))
	sheet := filepath.Join(t.TempDir(), "sheet.txt")
	sure(0, os.WriteFile(sheet, []byte(key), 0o600))
	commands.run("recover", sheet, "--backup", drive, "--work-factor=4")
	shop.Click("Go to Backup")
	shop.Click("Today")
	shop.Shows("Choose the restored records")
	shop.Hides("Add goods", "Import a list", "Next step", "Join an association", "profile")
	shop.Click("Go back to these records", "Go back to them", "Today")
	shop.Hides("Choose the restored records")
	shop.Shows("Add goods")
}

func TestPageTellsOfASheetThatWasOnlyPrinted(t *testing.T) {
	t.Parallel()
	shop := newClickedComputer(t, browsertest.New(t))
	shop.doubleClick()
	shop.startsAlone("Corner Shop")
	shop.Click("Backup", "Replace a lost recovery sheet")
	shop.enter("Your passphrase", pagePassphrase)
	shop.Click("Make a new sheet")
	commands := &loneComputer{t, shop.home}
	commands.write("passphrase", []byte(testPassphrase))
	commands.warns(backup.SheetUndone, "list")

	shop.press("[name=printed]")
	shop.Click("Continue")
	shop.Click("Go to Backup", "Today")
	shop.Hides("not put in force")
	wantNoText(t, commands.run("list", "-o", "json"), string(backup.SheetUndone))
}

func TestPageChecksTypedPassphraseDespiteFile(t *testing.T) {
	t.Parallel()
	shop := newClickedComputer(t, browsertest.New(t))
	file := filepath.Join(t.TempDir(), "passphrase")
	sure(0, os.WriteFile(file, []byte(pagePassphrase), 0o600))
	shop.env = append(shop.env, "CUSTODY_PASSPHRASE_FILE="+file)
	shop.doubleClick()
	shop.startsAlone("Corner Shop")
	shop.replacesSheet()
}
