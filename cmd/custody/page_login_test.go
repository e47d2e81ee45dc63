package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// A page without a login says that it does not know what is waiting, and recovers without a restart.
func TestPageWithoutLogin(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	n := pageLedger(t, 1)
	north := newPageDealer(t, n, 0, "North Gems")
	for name, logIn := range map[string]func(*pageDealer){
		"by-command": func(d *pageDealer) { d.types("login") },
		"by-click": func(*pageDealer) {
			b.Click("Unlock it", "Continue")
			b.Fill("Passphrase", pagePassphrase)
			b.Click("Unlock")
		},
	} {
		shop := newPageDealer(t, n, 0, "Corner Shop "+name)
		north.types("register", "--carat=0.77", "--nature=natural", "--acquired=produced", "--stock", name)
		north.types("send", name, "--mode=sale", "--to", shop.author.Party().String())
		sure(0, os.RemoveAll(filepath.Join(shop.home, "logins")))
		shop.open()
		shop.looksFor(b, "Your key is locked")
		b.Hides("Nothing", "custody login")
		b.Inspect("shop-locked")
		logIn(shop)
		shop.looksFor(b, "0.77")
		shop.looksFor(b, "Nothing yet")
		b.Hides("not up to date")
	}

	// The seller has offered all its goods, so its stock is not empty.
	north.open()
	north.looksFor(b, "are on offer")
	b.Hides("Nothing yet")
}
