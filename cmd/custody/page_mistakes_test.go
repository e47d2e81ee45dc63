package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in:\n%s", part, text)
		}
	}
}

func TestPageCatchesMistakes(t *testing.T) {
	t.Parallel()
	d := &shopDay{Browser: browsertest.New(t), t: t, net: pageLedger(t, 1)}
	shop := newPageDealer(t, d.net, 0, "North Gems")
	shop.types("contact", "add", "Harbor Gems LLC", ledger.PartyID{1}.String())
	item := shop.stone("R1")
	other := shop.stone("D1")
	shop.types("label", "D1", "--note=for R1")
	shop.open("--passphrase-file=passphrase")
	post := func(form, values string, want ...string) string {
		t.Helper()
		job, page := shop.post("do/"+form, values+"&item="+item)
		wantText(t, page, want...)
		return job
	}
	if _, page := pageGet(shop.Address + "stock?q=R1"); strings.Index(page, other) < strings.Index(page, item) {
		t.Error("the exact match is not first")
	}

	d.Open(shop.Address + post("sell", "to=Harbor+Gems&price=7300USD&date=2020-02-03&paid=cash&part=73000",
		"Harbor Gems LLC is a member", "on 3 February 2020?", "only 7300 USD is open"))
	d.Click("Yes, it is", "Sales", "Remove")
	d.Shows("73000 USD cash, 3 February 2020")
	d.Click("Remove it", "Sales")
	d.Shows("7300 USD open")
	post("pay", "means=cash&amount=500&request-id=a", "Noted 500 USD")
	post("pay", "means=cash&amount=600&request-id=a", "sent this form before")
	post("pay", "means=cash&amount=6801", "only 6800 USD is open")
	d.Open(shop.Address + post("pay", "means=cash&amount=5EUR", "the price is in USD"))
	d.Click("Yes")
	d.Shows("Noted 5 EUR")

	_, certificate := pageGet(shop.Address + post("certificate", "") + "/paper")
	wantText(t, certificate, "Sold on 3 February 2020, recorded on ")
	_, proof := pageGet(shop.Address + post("report", "", "Save the proof file", "The proof file reveals") + "/proof")
	sure(0, os.WriteFile(filepath.Join(shop.home, "proof.custody"), []byte(proof), 0o600))
	wantText(t, shop.types("verify", "proof.custody"), "The bundle verifies", "1 association of 1", "ends at the change of owner")

	post("add?kind=metal&acquired=trade-in", "is=gold+18k+4g&request-id=b", ">Done<")
	post("add?kind=metal&acquired=trade-in", "is=gold+18k+5g&request-id=b", "sent this form before")
	d.Click("Purchases", "Add cost")
	d.fill("Cost", "200 USD", "Invoice", "S-17")
	d.Click("Save", "Purchases")
	d.Shows("200 USD", "S-17")
	d.Hides("5.00 g")

	d.net.Close()
	post("add?kind=metal&acquired=trade-in", "is=gold+18k+6g", "Nothing was recorded")
}

func TestCorrectionsSurviveMerges(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	first := newPageDealer(t, pageLedger(t, 1), 0, "North Gems")
	second := *first
	second.env = append(slices.Clone(first.env), "CUSTODY_BOOK="+filepath.Join(first.home, "second.sqlite"))
	merge := func() {
		for _, d := range []*pageDealer{first, &second, first} {
			d.types("book", "merge", "shared.book")
		}
	}
	first.types("take-in", "--is=gold 18k 4g", "--stock=M", "--cost=900USD")
	first.types("sell", "M", "--price=7300USD", "--paid=card 300", "--yes")
	wantText(t, first.types("pay", "M", "cash", "73000", "--accept=payment-mismatch"), "only 7000 USD is open", "Noted 73000 USD")
	merge()
	refusal, _ := first.command("pay", "M", "--undo").CombinedOutput()
	wantText(t, string(refusal), "several payments fit")
	first.types("pay", "M", "cash", "73000", "--undo")
	first.types("label", "M", "--cost=800USD", "--invoice=S-1")
	second.types("label", "M", "--cost=700USD")
	merge()
	for _, d := range []*pageDealer{first, &second} {
		wantText(t, d.types("sales", "-o", "json"), `"unpaid": "7000 USD"`)
		wantText(t, d.types("purchases"), "700 USD, invoice S-1")
	}
}
