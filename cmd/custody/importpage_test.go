package main

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/report/browsertest"
)

func TestImportPageAsksWhatTheListLeavesOpen(t *testing.T) {
	t.Parallel()
	b := &shopDay{Browser: browsertest.New(t), t: t}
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
	b.Shows("A-1 rough natural sapphire 2.50 ct", "Owned by you: 1 line", "Stock held before joining", "Register 1 new line?")
	b.Click("Yes", "Back to today")

	upload("Stock #,Carat,Color,Nature\nB-1,1.00,G,natural\n")
	b.Click("bought from a non-member")
	b.Shows("Bought from a non-member: 1 line")
	b.Click("Yes", "Back to today")
	if history := d.types("history", "B-1"); strings.Contains(history, "before joining") {
		t.Error(history)
	}

	const header = "Stock #,Carat,Color,Nature,Price,Vendor Cert Ref\n"
	upload(header + "C-1,3.00,D,natural,900 EUR,2300000017\n") // its preview stays open
	b.Click("Skip")
	b.Shows("Register 1 new line?")
	upload(header + "B-1,1.00,H,natural,,\nC-2,heavy,G,natural,,2300000033\nC-3,0.40,E,natural,500 EUR,2300000025\n")
	b.Shows("1 bad line", "Line 3, Carat", "has the report numbers")
	b.Inspect("shop-import-refused")
	b.Click("Go on with 2 good lines", "Skip")
	b.Shows("Colour H (was G)")
	b.Inspect("shop-import-changes")
	b.tick("correct")
	b.Click("Yes")
	b.Shows("Registered 1 line.", "Corrections: 1")

	upload("Stock #,Carat,Color,Nature\nB-1,4.00,K,natural\n")
	b.Click("Skip")
	b.Inspect("shop-import-doubt")
	b.Click("Leave it out", "Finish")
	b.Shows("Registered 0 lines.")

	upload("Stock #,Carat,Color,Nature,Metal\nR-1,0.30,G,natural,18k gold\n")
	b.Shows("1 bad line", "needs rules version 3") // the gold has no weight
}
