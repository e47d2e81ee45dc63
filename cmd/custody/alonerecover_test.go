//go:build unix

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func (c *loneComputer) newSheet(name string) (result enroll.NewSheet) {
	c.t.Helper()
	sure(0, json.Unmarshal([]byte(c.run("recover", "--new-sheet", name, "-o", "json")), &result))
	return result
}

func (c *loneComputer) referenceSecret() []byte {
	profile := sure(account.ChooseProfile(c.home, ""))
	return sure(sure(keyfile.Read(profile.KeyPath())).Open([]byte(testPassphrase))).ReferenceSecret
}

func TestAloneLostSheet(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	c.fails(business.SelfKept, "party", "recover", "me", "--association=self-kept.invalid", "--new-key=new.key", "--draft=draft")
	for _, args := range [][]string{{"party", "recover", "me"}, {"recover", "--reprint"}, {"recover"}} {
		output, _ := c.try(args...)
		wantText(t, output, "recover --new-sheet")
	}

	sure(0, os.Rename(c.drive, c.drive+"-unplugged"))
	c.fails(backup.Failed, "recover", "--new-sheet=second.txt")
	sure(0, os.Rename(c.drive+"-unplugged", c.drive))
	second := c.newSheet("second.txt")
	if second.Backup != c.backup().File || len(second.NeedOldSheet) != 1 || second.OldKeyRevoked {
		t.Fatalf("the first replacement gives %+v", second)
	}
	c.fails(enroll.SheetReplaced, "recover", loneSheet, "--yes")
	c.fails(backup.WrongSheet, "recover", loneSheet, "--backup", second.Backup)
	c.fails(backup.WrongSheet, "recover", "second.txt", "--backup", second.NeedOldSheet[0].Path)
	c.run("recover", "second.txt", "--reprint")

	// The new sheet replaces a passphrase, more than once, and stock numbers keep their references.
	secret := c.referenceSecret()
	for range 2 {
		c.run("recover", "second.txt", "--yes", "--work-factor=4")
	}
	c.run("sell", "D-102", "--to=Customer B")
	third := c.newSheet("third.txt")
	if !third.OldKeyRevoked || len(third.NeedOldSheet) != len(c.files())-1 {
		t.Errorf("the second replacement gives %+v", third)
	}
	c.fails(enroll.SheetReplaced, "recover", "second.txt", "--yes")
	wantText(t, c.run("recover", "--new-sheet=fourth.txt"), c.backup().Older[0].Path)

	moved := newLoneComputer(t)
	moved.run("recover", c.path("fourth.txt"), "--backup", c.drive, "--work-factor=4")
	wantText(t, moved.run("sales"), "Customer A", "Customer B")
	if computers := moved.run("computer", "list"); strings.Count(computers, "administer") != 1 {
		t.Errorf("want this computer's key alone, without the sheet's:\n%s", computers)
	}
	if !slices.Equal(moved.referenceSecret(), secret) {
		t.Error("the restored shop hides its stock numbers with another secret")
	}
	moved.run("book", "backup", c.drive)
	moved.fails(backup.WrongSheet, "recover", c.path(loneSheet), "--backup", moved.backup().File)
	moved.run("recover", c.path("fourth.txt"), "--backup", moved.backup().File, "--work-factor=4")

	// The first sheet still brings back the backups of its time.
	newLoneComputer(t).run("recover", c.path(loneSheet), "--backup", second.NeedOldSheet[0].Path, "--work-factor=4")
}

func TestAloneServerDuringRestore(t *testing.T) {
	suitetest.NeedLong(t)
	c := newBackedUpShop(t)
	env := []string{"CUSTODY_HOME=" + c.home, "CUSTODY_PASSPHRASE_FILE=passphrase", "CUSTODY_AGENT=off"}
	s := serve(t, func(args ...string) invocation { return newInvocation(t, c.home, env, args...) })
	c.run("unlock")
	restored := filepath.Base(filepath.Dir(c.restore(c.drive).KeyFile))
	if afterRestore := c.run("lock"); afterRestore != c.run("lock") { // the second has nothing to lock
		t.Errorf("an agent still held the key of the replaced records: %s", afterRestore)
	}
	before := c.files()

	const earlier = "--profile=corner-shop"
	s.refuses(book.Replaced, s.token, "/sales", object{"item": "D-102"})
	c.fails(book.Replaced, "sell", "D-102", earlier)
	c.fails(book.Replaced, "pay", "D-101", "card", "10USD", earlier)
	c.fails(book.Replaced, "unlock", earlier)
	c.fails(book.Replaced, "book", "status", "--dismiss", earlier)
	c.fails(book.Replaced, "recover", "--new-sheet=second.txt", earlier)
	wantText(t, c.warns(book.Replaced, "sales", earlier), "Customer A", restored)
	c.run("book", "forget", "Customer A", "--yes", earlier)
	wantNoText(t, c.run("sales", earlier), "Customer A")
	c.wantFiles(before)
	c.run("sell", "D-102", "--to=Customer B")

	// Going back closes the restored records, and the server works again.
	c.run("profile", "use", "corner-shop", "--instead")
	c.fails(book.Replaced, "sell", "D-103", "--profile", restored)
	ask[api.Result](s, "/sales", object{"item": "D-103"})
}
