package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// The goods and names are made up.
func TestPageKeepsSupplierOfSplitGoods(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	sure(0, os.WriteFile(filepath.Join(shop.home, "letter.txt"), []byte("A made-up letter."), 0o600))
	shop.types("register", "--stock=C-1", "--is=form=piece count=3 mass=9g", "--bill=silver 925 form=part count=3 mass=9g", "--acquired=stock-before-joining")
	shop.types("bought", "C-1", "--supplier=Example Chains")
	for _, country := range []string{"Canada", "Russia"} {
		shop.types("answer", "Example Chains", "C-1", "--countries", country, "--file=letter.txt", "--accept=contrary-finding")
	}
	shop.types("sell", "C-1", "--part=1")
	shop.types("register", "--stock=D-1", "--carat=1.5", "--nature=natural", "--origin=RU", "--acquired=produced", "--accept=goods-listed")
	shop.open("--passphrase-file=passphrase")

	_, page := pageGet(shop.Address + "stock?supplier=Example+Chains")
	wantText(t, page, "C-1", "Example Chains", "2 equal pieces")
	_, page = pageGet(shop.Address + "declare")
	wantText(t, page, `data-concern="documents-differ"`, "C-1")
	_, page = pageGet(shop.Address + "item/" + shop.id("D-1"))
	wantText(t, page, `id="listed"`)
}

func TestPageLeavesTheRestOfASentLotFree(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	shop, buyer := newPageDealer(t, n, 0, "Corner Shop"), newPageDealer(t, n, 0, "North Gems")
	shop.types("register", "--stock=C-1", "--is=form=piece count=9", "--bill=silver 925 form=part count=9", "--acquired=stock-before-joining")
	shop.open("--passphrase-file=passphrase")
	question := regexp.MustCompile(`(?s)action="(job/\w+)".*?name="question" value="(\w+)"`)
	for form, goodsField := range map[string]string{"send": "item=", "ship": "kind=sale&line="} {
		_, page := shop.post("do/"+form, goodsField+shop.id("C-1")+"&part=2&price=50USD&to="+buyer.author.Party().String())
		if asked := question.FindStringSubmatch(page); asked != nil {
			_, page = shop.post(asked[1], "choice=yes&question="+asked[2])
		}
		wantText(t, page, "Sent ")
		shop.types("sell", "C-1", "--part=1")
	}
	wantText(t, shop.says("list C-1"), "3 equal pieces")
}
