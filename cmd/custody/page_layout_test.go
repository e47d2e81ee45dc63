package main

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// All goods are made up.
func TestGoodsComeFirst(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	b.Audit()
	shop := newPageMember(t, pageLedger(t, 1), 0, "Example Jewelers", "US", custodyv1.Role_ROLE_RETAILER)
	shop.file("list.csv", `SKU,Description,Metal,Metal Wt (g),Dia Wt,Dia Pcs,Supplier,Price
R-208,Solitaire engagement ring,Pt950,5,1.20,1,Example Imports,9400
B-103,Comfort fit wedding band 4mm,14KY,5.6,,,Example Findings,895
E-105,Diamond stud earrings,14KW,1.2,0.50,2,Example Imports,695
P-142,Halo pendant,18KY,2,0.30,12,Example Imports,1480
C-310,Rope chain,14KY,8,,,Example Findings,1200
H-120,Hoop earrings,sterling,4,,,Example Findings,90
`)
	shop.says("import list.csv --nature natural --currency USD --acquired bought-from-non-member --confirm-materials --yes")
	shop.file("letter.txt", "made up")
	shop.says(`answer "Example Imports" --material diamond --countries CA --owners "miner in Canada; cutter in India" --file letter.txt --yes`)
	shop.says(`answer "Example Findings" --material gold --countries PE --file letter.txt --yes`)
	shop.open("--passphrase-file=passphrase")
	count := func(selector string) int {
		b.Text()
		return browsertest.Eval[int](b, `selector => [...document.querySelectorAll(selector)].filter(e => e.checkVisibility()).length`, selector)
	}

	b.Open(shop.Address + "stock")
	b.Screenshot(390, 844)
	if n := browsertest.Eval[int](b, `() => [...document.querySelectorAll('tbody tr')].filter(row =>
		row.getBoundingClientRect().bottom <= document.querySelector('.tabs').getBoundingClientRect().top).length`); n < 5 {
		t.Errorf("a phone's first screen shows %d goods", n)
	}
	if count(".bulk") != 0 || count("tbody .says") != 5 {
		t.Errorf("%d bars of actions before a selection, and %d known origins", count(".bulk"), count("tbody .says"))
	}
	b.Inspect("layout-stock")
	b.Check("Select all", "Select R-208")
	b.Shows("5 selected")
	b.Inspect("layout-selection")
	b.Click("Print tags")
	b.Shows("5 tags")
	if status, _ := pageGet(shop.Address + "stock?do=bought"); status == http.StatusOK {
		t.Error("a bulk action without a selection is accepted")
	}
	b.Click("Stock", "Origin unknown")
	if n := count("tbody tr"); n != 4 {
		t.Errorf("%d goods have a gap, want 4", n)
	}

	b.Click("Solitaire engagement ring")
	if got := fmt.Sprint(count(".hero a.button"), count(".materials tbody tr"), count(".lane"), count(".joined li")); got != "4 2 2 1" {
		t.Errorf("actions, materials, lanes and common owners: %s", got)
	}
	b.Inspect("layout-item")
	browsertest.Eval[bool](b, `() => (document.querySelector('.hero summary').focus(), true)`)
	b.Type("\r")
	opened := count(".menu[open]")
	if b.Type("\x1b"); opened != 1 || count(".menu[open]") != 0 {
		t.Error("Enter and Escape do not open and close a menu")
	}

	b.Click("Today")
	shop.looksFor(b, "2 of 6 items")
	b.Inspect("layout-today")
	for _, width := range []int64{390, 1280} {
		if b.Screenshot(width, 844); browsertest.Eval[bool](b, `() => document.querySelector('main').getBoundingClientRect().bottom > innerHeight`) {
			t.Errorf("Today is longer than a screen of %d pixels", width)
		}
	}
}

// All goods are made up.
func TestStockNamesEachMaterialBeforeItsOrigin(t *testing.T) {
	t.Parallel()
	b, shop := browsertest.New(t), newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	shop.file("list.csv", "SKU,Name,Metal,Stone 1,Stone 1 Origin\nP-1,Vermeil pendant,vermeil,cultured akoya pearl,farmed in Japan\n")
	shop.says("import list.csv --confirm-materials")
	shop.open("--passphrase-file=passphrase")
	b.Open(shop.Address + "stock")
	b.Shows("Cultured akoya pearl: farmed in Japan", "Gold plating: origin unknown")
	b.Click("Vermeil pendant")
	b.Unfold()
	b.Shows("Gold plating")
	b.Hides("possibly plating")
}
