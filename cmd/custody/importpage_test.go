package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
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
	b.Click("Continue")
	b.Shows("Answer the open questions")
	answerImport(b.Browser, "nature", "natural")
	answerImport(b.Browser, "species", "sapphire")
	answerImport(b.Browser, "stage", "rough")
	answerImport(b.Browser, "unit", "ct")
	b.Fill("Meaning of Terms", "Whose it is")
	b.Click("Continue")
	answerImport(b.Browser, "owner:on approval", "not-own")
	b.Click("Continue")
	b.Shows("A-1 rough natural sapphire 2.50 ct", "owned by you", "Already in stock", "Register 1 new line?")
	b.Click("Yes", "Back to today")

	upload("Stock #,Carat,Color,Nature\nB-1,1.00,G,natural\n")
	continueImport(b.Browser, b, "How did the new goods")
	b.Click("Yes", "Back to today")
	if history := d.types("history", "B-1"); strings.Contains(history, "before joining") {
		t.Error(history)
	}

	const header = "Stock #,Carat,Color,Nature,Price,Vendor Cert Ref\n"
	upload(header + "C-1,3.00,D,natural,900 EUR,2300000017\n") // its preview stays open
	continueImport(b.Browser, b, "Register 1 new line?")
	upload(header + "B-1,1.00,H,natural,,\nC-2,heavy,G,natural,,2300000033\nC-3,0.40,E,natural,500 EUR,2300000025\n")
	b.Shows("1 not readable", "Line 3, Carat")
	b.Inspect("shop-import-refused")
	continueImport(b.Browser, b, "Yes, sign")
	b.Shows("Left out", "Line 3, Carat", "has the report numbers", "Colour H (was G)")
	b.Inspect("shop-import-changes")
	b.tick("correct")
	b.Click("Yes")
	b.Shows("Registered 1 line.", "Corrections: 1")

	upload("Stock #,Carat,Color,Nature\nB-1,4.00,K,natural\n")

	b.Inspect("shop-import-doubt")
	b.Click("Leave it out")
	b.Shows("Which were sold?", "C-3")
	b.Click("Continue", "Finish")
	b.Shows("Registered 0 lines.")

	upload("Stock #,Carat,Color,Nature,Metal\nR-1,0.30,G,natural,18k gold\n")
	b.Shows(`Column "Metal" is new`) // the other columns keep the meanings that they had in the last list
	if due := importKeys(b.Browser, "[data-due]"); !slices.Equal(due, []string{"column.5"}) {
		t.Errorf("the list is asked %v, want only the new column", due)
	}
	answerImport(b.Browser, "column.5", "metal")
	b.Click("Continue", "Continue")
	b.Shows("R-1", "weight unknown") // the gold has no weight
	b.Hides("bad line")
}

func TestImportGrid(t *testing.T) {
	t.Parallel()
	d := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	b := &counter{Browser: browsertest.New(t), pageDealer: d}
	b.Audit()
	d.open("--passphrase-file=passphrase")
	upload := func() {
		b.Open(d.Address)
		b.Click("Import a list")
		b.Choose("Stock list", "made-up.csv", []byte("SKU,Name,Qty\nA-1,14K gold diamond ring 0.50 ct,1\nA-2,14KY ZORP PENDANT,1\n"+
			"A-3,Sterling silver pendant with garnet or citrine,2\nA-4,14K gold semi-mount for a 1 ct diamond,1\n"))
		b.Click("Look at it")
		continueImport(b.Browser, b, "Review your list")
	}
	upload()
	browsertest.Eval[bool](b.Browser, `() => !document.querySelector('[aria-label="A-2"] .material:last-of-type input').focus()`)
	b.Type("tanzanite\t0.60 ct\tTanzania\r")
	for !strings.Contains(b.Text(), "mined in Tanzania") { // saved without a click
		b.Hides("Not saved")
	}

	upload()
	b.Shows("Reviewed before", "mined in Tanzania")
	b.Fill("A-3, weight", "3")
	b.Click("Continue")
	b.Shows("Not saved")
	b.Inspect("shop-import-grid")
	b.tick("A-3")
	b.Fill("Materials for the selected", "sterling silver; citrine")
	b.Click("Replace")
	b.Fill("A-1, Gross weight", "3.25 g")
	b.Fill("A-1, Quantity", "1")
	b.Click("Continue", "Edit materials", "Continue")
	b.Shows("citrine", "mined in Tanzania", "other parts unknown", "Register 4 new lines?")
	b.Click("Yes")
	b.Shows("Registered 4 lines.")
	wantText(t, d.types("show", "A-1"), "3.25")

	// The shop says what a row is, and the typed weight holds.
	b.Open(d.Address + "do/import")
	b.Choose("Stock list", "made-up.csv", []byte("Lot No,Title\nL-3,Yellow Citrine Lot 50 ct size 0.50-1.00 ct\nL-1,Teal Sapphire 1.25 ct\n"))
	b.Click("Look at it")
	continueImport(b.Browser, b, "Review your list")
	b.Fill("L-3, weight", "50 ct")
	browsertest.Eval[bool](b.Browser, `() => !document.querySelector('[aria-label="L-3"] [value=parcels]').click()`)
	b.Click("Continue")
	b.Shows("1 single stone, 1 parcel", "citrine 50")
}
