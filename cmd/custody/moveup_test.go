//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// sizedOnRules4 continues the shop on its own that release 0.4.0 began on rules version 4, with a made-up ring R-1 that was sized.
func sizedOnRules4(t *testing.T, home string) *loneComputer {
	released := t.TempDir()
	releasedtest.Unpack(t, "350d5ede", releasedtest.Ledger, released)
	sure(0, os.Rename(filepath.Join(released, "alone", "profiles"), filepath.Join(home, "profiles")))
	c := &loneComputer{t, home}
	c.write("passphrase", sure(os.ReadFile(filepath.Join(released, "passphrase"))))
	t.Cleanup(func() { stopOwnNodes(home) })
	c.run("start", "--today", time.Now().Format(time.DateOnly))
	c.run("register", "--stock=R-1", "--name=Band", "--is=form=piece mass=8g", "--bill=gold 14k 8g", "--acquired=produced", "--yes")
	c.run("transform", "size", "R-1", "--less=0.2g", "--yes")
	return c
}

func (c *loneComputer) wantRules(version uint32) {
	c.t.Helper()
	wantText(c.t, c.run("status", "-o", "json"), fmt.Sprintf(`"rules_version": %d`, version))
}

func TestShopStartsOnlyOnTheNewestRules(t *testing.T) {
	suitetest.NeedLong(t)
	c := &loneComputer{t, t.TempDir()}
	c.fails(fault.Invalid, "start", "--name=Corner Shop", "--country=US", "--rules=4")
}

func TestMovingUpNeedsItsOwnConfirmation(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newDesktop(t, "CUSTODY_PASSPHRASE_FILE=passphrase")
	c := sizedOnRules4(t, d.dir)
	const fix = "custody correct R-1 --set '1.material=platinum 950'"

	d.start(fix + " --yes").ends(1)
	d.start(fix).ends(1, "Move up now => n")
	c.wantRules(ledger.RulesVersion4)

	d.types(fix, `Move up now.*\] => y`, `Fix R-1.*\] => y`)
	wantText(t, c.run("correct", "R-1", "--values"), "1.material=platinum 950")
}

func TestMovingUpOnThePage(t *testing.T) {
	t.Parallel()
	shop := newClickedComputer(t, browsertest.New(t))
	c := sizedOnRules4(t, shop.home)
	shop.env = append(shop.env, "CUSTODY_PASSPHRASE_FILE=passphrase")
	shop.doubleClick()

	shop.Click("Stock", "Band", "Fix a mistake")
	shop.Click("Move up to newer rules, so that I can fix every value")
	c.wantRules(ledger.RulesVersion4)
	shop.Click("Yes")
	shop.comesTo("You can now fix every value")
	c.run("correct", "R-1", "--set=1.material=platinum 950", "--yes")
}
