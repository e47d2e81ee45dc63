package main

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// importPieces registers made-up pieces of five parts each.
func (d *pageDealer) importPieces(count int) {
	var list strings.Builder
	list.WriteString("SKU,Name,Metal,Metal Wt (g),Dia Wt,Dia Pcs,Ruby Wt,Sapphire Wt,Emerald Wt,Supplier,Invoice No\n")
	for i := range count {
		fmt.Fprintf(&list, "R-%d,Ring,18K,%d,0.50,8,0.30,0.40,0.20,Example Works %d,%d\n", i+1, 3+i%5, i%3+1, 4000+i/50)
	}
	sure(0, os.WriteFile(filepath.Join(d.home, "pieces.csv"), []byte(list.String()), 0o600))
	d.types("import", "pieces.csv", "--nature=natural", "--confirm-materials", "--yes")
}

func TestPageDeclaresALargeStock(t *testing.T) {
	t.Parallel()
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	shop.importPieces(120)
	shop.open("--passphrase-file=passphrase")
	_, page := pageGet(shop.Address + "declare")
	wantText(t, page, "120 items with 600 materials", "Example Works 1", "Supplier 1 in the files")
	folder := t.TempDir()
	for _, link := range regexp.MustCompile(`href="(declare/\w+/([\w.]+))"`).FindAllStringSubmatch(page, -1) {
		_, file := pageGet(shop.Address + link[1])
		if strings.Contains(file, "Example Works") {
			t.Errorf("%s names a supplier", link[2])
		}
		sure(0, os.WriteFile(filepath.Join(folder, link[2]), []byte(file), 0o600))
	}
	wantText(t, shop.types("verify", folder), "declaration.html, declaration.xlsx, declaration.json and proof.zip", "The declaration verifies")

	stone := shop.stone("D-1")
	_, page = pageOf(sure(http.PostForm(shop.Address+"declare", url.Values{"item": {stone}})))
	wantText(t, page, "A selection of goods", "1 item with 1 material")
	for _, path := range []string{"declare?item=nothing", "declare/0/proof.zip"} {
		if status, _ := pageGet(shop.Address + path); status != http.StatusNotFound {
			t.Errorf("%s: status %d", path, status)
		}
	}

	b := browsertest.New(t)
	b.Open(shop.Address + "declare")
	b.Inspect("shop-declare")
	b.Click("Name my suppliers")
	b.Shows("The files name your suppliers")
	b.Open(shop.Address + "declare?item=" + stone)
	b.Open(browsertest.Eval[string](b, `() => document.querySelector('main a[target]').href`))
	b.Shows("Declaration of origin", "D-1", "No authority has reviewed it")
	b.Inspect("declaration")
}

func TestPageSignsADeclaration(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	n := pageLedger(t, 1)
	shop := newPageDealer(t, n, 0, "Corner Shop")
	shop.importPieces(3)
	shop.open("--passphrase-file=passphrase")
	b.Open(shop.Address + "declare")
	b.Shows("It is unsigned", "Supplier 1 in the files")
	b.Click("Sign it")
	shop.types("sell", "R-3", "--yes")
	b.Click("Sign")
	b.Click("To the new declaration")
	b.Click("Sign it")
	b.Click("Sign")
	b.Click("To the signed declaration")
	b.Shows("digital signature")
	_, file := pageGet(browsertest.Eval[string](b, `() => document.querySelector('a[href$="proof.zip"]').href`))
	sure(0, os.WriteFile(filepath.Join(shop.home, "proof.zip"), []byte(file), 0o600))
	wantText(t, shop.types("verify", "proof.zip"), "declared by", "owned 2 items")
}
