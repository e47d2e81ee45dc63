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

// storedShop continues the shop on its own that a release wrote. The folder of its backups is missing, like a drive
// that is not plugged in.
func storedShop(t *testing.T, home, commit, archive string) *loneComputer {
	released := t.TempDir()
	releasedtest.Unpack(t, commit, archive, released)
	sure(0, os.Rename(filepath.Join(released, "alone", "profiles"), filepath.Join(home, "profiles")))
	c := &loneComputer{t, home}
	c.write("passphrase", sure(os.ReadFile(filepath.Join(released, "passphrase"))))
	t.Cleanup(func() { stopOwnNodes(home) })
	c.run("start", "--today", time.Now().Format(time.DateOnly)) // the archive grows old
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

func TestStoredShopsMoveUpAtTheirFirstWrite(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, stored := range []struct {
		commit, archive, stock string
		rules                  uint32
	}{
		{"350d5ede", releasedtest.Ledger, "A-3", ledger.RulesVersion4},
		{"db0827aa", releasedtest.Ledger, "D-1", ledger.RulesVersion4},
		{"4746d3ee", releasedtest.Ledger, "D-2", ledger.RulesVersion5},
		{"10cfb50d", releasedtest.Kept, "A-3", ledger.RulesVersion4},
	} {
		t.Run(stored.commit, func(t *testing.T) {
			c := storedShop(t, t.TempDir(), stored.commit, stored.archive)
			c.run("list")
			c.run("inbox")
			c.run("sell", stored.stock, "--dry-run")
			c.wantRules(stored.rules)

			c.run("sell", stored.stock, "--part=1", "--price=777USD")
			c.wantRules(ledger.RulesVersionNewest)
			wantText(t, c.run("sales"), "777 USD")
			backups := sure(filepath.Glob(c.path("backups/*.custody-backup")))
			if stored.rules < ledger.RulesVersionNewest && len(backups) == 0 {
				t.Error("the default folder has no backup from before the move")
			}
		})
	}
}

func TestStoredShopMovesUpOnThePage(t *testing.T) {
	t.Parallel()
	shop := newClickedComputer(t, browsertest.New(t))
	c := storedShop(t, shop.home, "350d5ede", releasedtest.Ledger)
	shop.env = append(shop.env, "CUSTODY_PASSPHRASE_FILE=passphrase")
	shop.doubleClick()

	shop.Click("Stock", "Sterling silver bracelet", "Sell")
	c.wantRules(ledger.RulesVersion4)
	shop.Click("Continue", "Yes")
	shop.comesTo("Sold 1 of A-3")
	c.wantRules(ledger.RulesVersionNewest)
}
