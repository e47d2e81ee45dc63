package main

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// The page and the commands share one demand, and the running page warns without a restart.
func TestPageDemandsAWitness(t *testing.T) {
	t.Parallel()
	const madeUpKey = "witness.example.org/w1+00a3b999+BMVt9UU2pqZ+Sl/3LdKwM1MOeNOHFP/kn04L+8vVJWXP"
	b := browsertest.New(t)
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	shop.open()
	save := func(keys string) (isDemanded bool) {
		b.Open(shop.Address + "do/witness")
		b.Fill("The key of each witness that you demand", keys)
		b.Click("Save")
		b.Text() // waits for the job
		return strings.Contains(shop.types("witness", "list", "-o", "json"), "00a3b999")
	}
	if save(madeUpKey[:40]) {
		t.Error("half a key is demanded")
	}
	if !save(" " + madeUpKey + "\n") {
		t.Fatal("the key is not demanded")
	}
	shop.looksFor(b, "witness.example.org/w1")
	b.Inspect("shop-not-witnessed")
	if save("") {
		t.Error("the demand stays")
	}
}
