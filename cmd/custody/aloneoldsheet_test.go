//go:build unix

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// sheetOutcome is what the result of a restore says about other sheets.
type sheetOutcome struct {
	NewerSheetVoid bool                `json:"newer_sheet_void"`
	NeedOtherSheet []backup.Generation `json:"need_other_sheet"`
	Unread         []backup.Generation `json:"unread"`
}

func (c *loneComputer) restoreWith(sheet, from string) (outcome sheetOutcome) {
	c.t.Helper()
	sure(0, json.Unmarshal([]byte(c.run("recover", sheet, "--backup", from, "--work-factor=4", "-o", "json")), &outcome))
	return outcome
}

func TestAloneRestoreWithReplacedSheet(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	old := c.newSheet("second.txt").NeedOldSheet[0].Path
	c.run("sell", "D-102", "--to=Customer B")

	// A new computer cannot know of the replacement, but sees the backups for another sheet.
	moved := newLoneComputer(t)
	if got := moved.restoreWith(c.path(loneSheet), c.drive); len(got.NeedOtherSheet) != 2 || len(got.Unread) != 0 {
		t.Errorf("on a new computer, the old sheet gives %+v", got)
	}
	if got := moved.restoreWith(c.path("second.txt"), c.drive); got.NewerSheetVoid || len(got.NeedOtherSheet) != 0 {
		t.Errorf("the newest sheet gives %+v", got)
	}

	// The shop's computer goes back to the old sheet only for a named file.
	c.fails(enroll.SheetReplaced, "recover", loneSheet, "--backup", c.drive, "--yes", "--work-factor=4")
	if got := c.restoreWith(loneSheet, old); !got.NewerSheetVoid {
		t.Errorf("a named file and the old sheet give %+v", got)
	}
	wantText(t, c.run("profile", "use", "corner-shop", "--instead", "-o", "json"), `"sheet_changed": true`)

	// A sheet that was made elsewhere is newer than this computer's, not older.
	moved.run("book", "backup", c.drive)
	moved.newSheet("third.txt")
	if got := c.restoreWith(moved.path("third.txt"), c.drive); got.NewerSheetVoid {
		t.Errorf("a sheet from another computer gives %+v", got)
	}
	c.fails(enroll.SheetReplaced, "recover", "second.txt", "--backup", c.drive, "--work-factor=4")
}

func TestAloneSheetsCanBeToldApart(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	newest := c.newSheet("second.txt").Backup
	first := string(sure(os.ReadFile(c.path(loneSheet))))
	second := string(sure(os.ReadFile(c.path("second.txt"))))
	day := sure(backup.List(c.drive))[0].Made.Format(time.DateOnly)
	if strings.Contains(first, day) || !strings.Contains(second, day) {
		t.Errorf("want the date on the second sheet alone:\n%s\n%s", first, second)
	}
	wantText(t, c.run("recover", "second.txt", "--reprint"), second)

	// The fingerprint is no help when the sheet has the same.
	output, err := newLoneComputer(t).try("recover", c.path(loneSheet), "--backup", newest)
	if err == nil {
		t.Fatal("the old sheet opens the new backup")
	}
	wantNoText(t, output, enroll.ParseRecoverySheet(first).Fingerprint)
}

func TestAloneGoingBackNamesTheNextStop(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	restored := filepath.Base(filepath.Dir(c.restore(c.drive).KeyFile))
	wantNoText(t, c.run("profile", "use", "corner-shop", "--instead"), "--dismiss")
	c.run("profile", "use", restored, "--instead")
	c.run("book", "backup", c.drive)
	wantText(t, c.run("profile", "use", "corner-shop", "--instead"), "custody book status --dismiss")
	c.run("book", "status", "--dismiss")
	c.run("sell", "D-102")
}
