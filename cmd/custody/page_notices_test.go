package main

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// The typed address must reach the node, which here sends no e-mail and so refuses it.
func TestPageSendsTheTypedNoticeAddress(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	shop.open()
	b.Open(shop.Address + "do/notices")
	b.Fill("Your e-mail address", "shop@example.org")
	b.Click("Save")
	b.Hides("You get no e-mail notices.")
	if kept := browsertest.Eval[string](b, `() => document.querySelector('[name=address]').value`); kept != "shop@example.org" {
		t.Errorf("the refused form has the address %q", kept)
	}
}
