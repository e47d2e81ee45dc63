//go:build unix

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// joinsWithStock takes a self-kept shop to an association. A command begins the move and is killed; the page ends it.
func (c *clickedComputer) joinsWithStock(name string) {
	c.t.Helper()
	pilot := sure(localnet.Run(c.t.Context(), localnet.Options{
		Dir: filepath.Join(c.t.TempDir(), "n"), Program: programtest.Path(c.t, "custodyd"),
	}))
	c.t.Cleanup(pilot.Close)
	office := officeOf(c.t, pilot)
	c.Click("Today", "Join an association")
	c.enter("Paste the invitation", office.invites(name))
	c.Click("Continue")
	c.choosePassphrase()
	c.Click("Make my key")
	office.admitsByWords(name, c.printsSheet())
	c.comesTo("Carry my stock over")
	c.Inspect("carry-offer")
	wantText(c.t, c.says("join", "--carry", "--dry-run", "-o", "json"), `"remaining": 1`, `"left_behind": []`)

	a := &account.Account{Now: time.Now, Env: func(name string) string { return map[string]string{account.HomeVariable: c.home}[name] }}
	alone, members, err := transfer.Profiles(a)
	a.Use(sure(members, err)[0])
	b := sure(a.Book())
	defer b.Close()
	passphrase := filepath.Join(c.t.TempDir(), "passphrase")
	sure(0, os.WriteFile(passphrase, []byte(pagePassphrase), 0o600))
	killed := c.command("join", "--carry", "--yes", "--passphrase-file", passphrase)
	sure(0, killed.Start())
	end := time.Now().Add(patience)
	for tick := time.Tick(time.Millisecond); len(sure(b.Outbox()))+len(sure(b.Replays())) == 0 && time.Now().Before(end); <-tick {
	}
	_ = errors.Join(killed.Process.Kill(), killed.Wait())

	c.Click("Today", "Carry my stock over")
	c.comesTo("1 arrived earlier")
	c.Inspect("carry-preview")
	c.Click("Carry it over")
	c.comesTo("Carried over 1 item")
	c.Click("Today")
	c.Hides("Carry my stock over")
	wantText(c.t, c.says("inbox", "--profile", alone[0].Name), members[0].Name)

	archive := &pageDealer{t: c.t, home: c.home}
	archive.openWith(c.command("open", "--no-browser", "-o", "json", "--profile", alone[0].Name))
	if today := archive.awaits("", "These records are its archive"); strings.Contains(today, "in stock") {
		c.t.Errorf("the archive still counts its goods as in stock:\n%s", today)
	}
}
