package main

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/report/browsertest"
)

func TestImportPageAsksWhatTheListLeavesOpen(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	d := newPageDealer(t, pageLedger(t, 1), 0, "North Gems")
	d.open("--passphrase-file=passphrase")
	upload := func(list string) {
		b.Open(d.Address)
		b.Click("Import a list")
		b.Choose("Stock list", "made-up.csv", []byte(list))
		b.Click("Look at it")
	}

	upload("Stock #,Weight,Terms\nA-1,2.50,\nA-2,1.10,on approval\n")
	b.Shows("may say that goods are not yours")
	b.Click("whose the goods are", "natural", "they are not mine", "sapphire", "rough", "carats")
	b.Shows("A-1 rough natural sapphire 2.50 ct", "owned by you: 1 line", "stock held before joining", "Register 1 new line?")
	b.Click("Yes", "Back to today")

	upload("Stock #,Carat,Color,Nature\nB-1,1.00,G,natural\n")
	b.Click("bought from a non-member")
	b.Shows("bought from a non-member: 1 line")
	b.Click("Yes", "Back to today")
	if history := d.types("history", "B-1"); strings.Contains(history, "before joining") {
		t.Error(history)
	}
}
