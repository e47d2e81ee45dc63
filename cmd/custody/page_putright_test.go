package main

import (
	"crypto/rand"
	"errors"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// slipDay is a US shop with made-up goods. It counts the clicks of a correction, from the first page on.
type slipDay struct {
	*shopDay
	shop   *pageDealer
	clicks int
}

func (d *slipDay) press(texts ...string) {
	d.t.Helper()
	d.Opened()
	d.Click(texts...)
	d.clicks += len(texts) + d.Opened()
}

func (d *slipDay) imports(rows string) {
	d.shop.file("list.csv", "SKU,Name,Metal,Gross Wt (g),Qty,Supplier\n"+rows)
	d.shop.types("import", "list.csv", "--confirm-materials", "--answer=quantity=each", "--acquired=bought-from-non-member")
}

func (d *slipDay) answers(material string, fields ...string) {
	d.Open(d.shop.Address + "do/answer?supplier=Example+Castings&material=" + material)
	d.fill(fields...)
	d.Choose("The supplier's letter", "letter.txt", []byte("A made-up letter."))
	d.Click("Look at it", "Record ")
	d.Shows("Undo this")
}

// papersSay checks that the certificate and the declaration of an item have a text, lack another, and warn of nothing.
func (d *slipDay) papersSay(stock, right, wrong string) {
	d.t.Helper()
	item := d.shop.id(stock)
	job, _ := d.shop.post("do/certificate", "item="+item+"&request-id="+rand.Text())
	d.Open(d.shop.Address + "declare?item=" + item)
	d.Text()
	declared := browsertest.Eval[string](d.Browser, `() => document.querySelector('main a[target]').href`)
	for _, address := range []string{d.shop.Address + job + "/paper", declared} {
		d.Open(address)
		d.Shows(right)
		text := browsertest.Eval[string](d.Browser, `() => {
			document.querySelectorAll('[data-rank=note]').forEach(note => note.remove())
			return document.body.innerText.replace(/\w{5}(-\w{5}){4}/g, '') // a fingerprint may spell 18K
		}`)
		if strings.Contains(text, wrong) || browsertest.Eval[bool](d.Browser, `() => !!document.querySelector('[data-rank]')`) {
			d.t.Errorf("%s has a warning, or %q:\n%s", stock, wrong, text)
		}
	}
}

// historyHas checks the number of entries that an auditor can still read.
func (d *slipDay) historyHas(stock string, want int) {
	d.t.Helper()
	if got := strings.Count(d.shop.types("history", stock, "-o", "json"), `"leaf_hash"`); got != want {
		d.t.Errorf("%s has %d entries, want %d", stock, got, want)
	}
}

var slips = []struct {
	name               string
	slip, right, check func(*slipDay)
}{
	{"wrong ring", func(d *slipDay) {
		d.shop.says(`sell R-1 --to "Customer A" --price 12000USD --paid cash --yes`)
		d.shop.isRefused("--never-left", "undo --sale R-1 --yes")
		wantText(d.t, d.shop.types("undo", "--sale=R-1", "--dry-run", "-o", "json"), `"to-undo"`, `"dry_run": true`)
	}, func(d *slipDay) {
		d.press("Sales", "Void this sale")
		d.Inspect("undo-review")
		d.clicks++
		d.tick(`"0"`)
		d.press("Yes, undo it")
	}, func(d *slipDay) {
		d.Click("Sales")
		d.Hides("Customer A", "8300")
		d.Click("Stock")
		d.Shows("R-1")
		d.papersSay("R-1", "gold", "came back")
		d.historyHas("R-1", 3)
	}},
	{"wrong price", func(d *slipDay) {
		d.shop.says(`sell R-3 --to "Customer B" --price 24150USD --paid cash --yes`)
		wantText(d.t, d.shop.types("label", "R-3", "--price=2415USD"), "sales --edit")
		wantText(d.t, d.shop.types("sales"), "8300")
	}, func(d *slipDay) {
		d.press("Sales", "Change the sale")
		d.fill("Price", "2415", "Amount paid", "2415")
		d.press("Save")
	}, func(d *slipDay) {
		d.shop.says("sales --edit R-3 --invoice 1001")
		d.Click("Sales")
		d.Shows("1 sale, $2,415", "in cash $2,415", "Earlier price: $24,150", "1001")
		d.Hides("8300")
		d.Inspect("sales-edited")
		d.papersSay("R-3", "gold", "came back")
	}},
	{"wrong file", func(d *slipDay) {
		d.imports("W-1,Bangle,18K,9,1,Example Imports\nW-2,Chain,18K,7,1,Example Imports\n")
	}, func(d *slipDay) {
		d.press("Undo an action")
		d.Inspect("undo-list")
		d.press("Undo this", "Yes, undo it")
	}, func(d *slipDay) {
		for _, page := range []string{"stock", "purchases", "suppliers"} {
			d.Open(d.shop.Address + page)
			d.Hides("W-1", "W-2", "Example Imports")
		}
		d.historyHas("W-1", 2)
	}},
	{"wrong answer", func(d *slipDay) { d.answers("gold", "Country of mining", "Peru") }, func(d *slipDay) {
		d.press("Suppliers", "Filed by mistake", "Yes, undo it")
	}, func(d *slipDay) {
		d.Click("Suppliers")
		d.Shows("Type an answer for gold")
		d.answers("gold", "Source", "recycled")
		d.papersSay("R-1", "ecycled", "ined in Peru")
		d.historyHas("R-2", 4)
	}},
	{"wrong metal", (*slipDay).sellsOneOfAWrongLot, (*slipDay).fixesTheMetal, (*slipDay).hasTheRightMetal},
	{"wrong ring sized", (*slipDay).sizesTheWrongRing, (*slipDay).undoesTheSizing, (*slipDay).hasTheEarlierWeight},
	{"wrong karat after a sale", (*slipDay).sellsAWrongKarat, (*slipDay).lowersTheKarat, (*slipDay).hasTheLowerKarat},
	{"wrong invoice", (*slipDay).acceptsAWrongInvoice, (*slipDay).returnsForCredit, (*slipDay).hasTheCredit},
	{"wrong supplier", func(d *slipDay) {
		d.Open(d.shop.Address + "bought?item=" + d.shop.id("R-2"))
		d.fill("Bought from", "Example Imports")
		d.Click("Save")
		d.Shows("replaces the supplier Example Castings")
		d.Click("Yes")
	}, func(d *slipDay) { d.press("Undo an action", "Undo this", "Yes, undo it") }, func(d *slipDay) {
		d.Click("Purchases")
		d.Hides("Example Imports")
	}},
}

func TestMistakesPutRight(t *testing.T) {
	t.Parallel()
	const clicksMax = 5
	d := &slipDay{shopDay: &shopDay{Browser: browsertest.New(t), t: t, net: pageLedger(t, 1)}}
	d.shop = newPageDealer(t, d.net, 0, "Corner Shop")
	owner := book.Owner{Ledger: d.net.LedgerID(), Party: d.shop.author.Party()}
	private := sure(book.Open(d.shop.types("book", "path"), owner))
	sure(0, errors.Join(private.SetBusiness(book.Business{Country: "US"}), private.Close()))
	d.imports("R-1,Plain ring,14K,4,1,Example Castings\nR-2,Wide ring,14K,6,1,Example Castings\nR-3,Signet ring,14K,8,1,\n")
	d.shop.open("--passphrase-file=passphrase")
	for _, row := range slips {
		t.Log(row.name)
		row.slip(d)
		d.Open(d.shop.Address)
		d.clicks = 0
		row.right(d)
		d.Shows("Done")
		if d.clicks > clicksMax {
			t.Errorf("%s takes %d clicks, want at most %d", row.name, d.clicks, clicksMax)
		}
		row.check(d)
	}
}
