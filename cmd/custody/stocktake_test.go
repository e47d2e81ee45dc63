package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// changeBook writes to the dealer's book as another program would.
func (d *pageDealer) changeBook(n *localnet.Net, change func(*book.Book) error) {
	owner := book.Owner{Ledger: n.LedgerID(), Party: d.author.Party()}
	sure(0, filepath.WalkDir(d.home, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != owner.FileName() {
			return err
		}
		b := sure(book.Open(path, owner))
		return errors.Join(change(b), b.Close())
	}))
}

// TestTagsAndStockTake prints tags, reads them as a scanner would, and types the codes into the page.
func TestTagsAndStockTake(t *testing.T) {
	b, n := browsertest.New(t), pageLedger(t, 1)
	d := newPageDealer(t, n, 0, "North Gems")
	list := "Stock,Shape,Carat,Price\n"
	for i := range 31 {
		list += fmt.Sprintf("NG-%d,Oval,1.%02d,%d\n", i, i, 1000+i)
	}
	sure(0, os.WriteFile(filepath.Join(d.home, "list.csv"), []byte(list), 0o600))
	d.types("import", "list.csv", "--nature", "natural", "--currency", "USD")
	d.changeBook(n, func(b *book.Book) error { return b.SetBusiness(book.Business{Country: "US"}) })
	var printed struct{ Tags []certificate.Tag }
	sure(0, json.Unmarshal([]byte(d.types("paper", "tags", "--paper", "roll", "--with-price", "--html", "roll.html", "-o", "json")), &printed))
	b.Open("file://" + filepath.Join(d.home, "roll.html"))
	roll := b.Print("tags-roll", 31)
	var codes []string
	for i, tag := range printed.Tags {
		if codes = append(codes, b.ScanThermal(roll, i+1)...); codes[i] != tag.Code {
			t.Fatalf("the tag of %s reads %s", tag.StockNumber, codes[i])
		}
	}
	if shown := d.types("show", codes[7]); !strings.Contains(shown, "NG-7") {
		t.Errorf("the tag of NG-7 shows %s", shown)
	}

	d.types("paper", "labels", "--html", "labels.html")
	b.Open("file://" + filepath.Join(d.home, "labels.html"))
	b.Shows("Avery 5160")
	labels := b.Print("labels-letter", 2)
	d.open()
	b.Open(d.Address + "stock")
	b.Check("Select all")
	b.Click("Print tags")
	b.Inspect("tags")
	b.Click("Open")
	sheet := b.Print("tags-letter", 2)
	if !strings.Contains(string(sheet), "/MediaBox [0 0 612 792]") {
		t.Error("the sheet is not Letter")
	}
	var links []string
	for _, i := range []int{0, 16, 29} { // at the places of Avery 5160
		left, top := .1875+2.75*float64(i%3), .5+float64(i/3)
		links = append(links, b.ScanArea(labels, left, top, 2.625, 1)...)
		if found := b.ScanArea(sheet, left, top, 2.625, 1); !slices.Equal(found, codes[i:i+1]) {
			t.Errorf("place %d of the sheet has %v", i, found)
		}
	}
	b.Open(d.Address + "tags/paper?paper=a4")
	if found := b.ScanArea(b.Print("tags-a4", 2), 5.47, 9.6, 2.5, 1.5); !slices.Equal(found, codes[20:21]) {
		t.Errorf("the last place of the A4 sheet has %v", found)
	}
	b.Open(d.Address + "tags/paper?price&paper=roll&size=25x12")
	if found := b.ScanThermal(b.Print("tags-small", 31), 31); !slices.Equal(found, codes[30:]) {
		t.Errorf("the last small tag has %v", found)
	}
	for _, code := range []string{codes[7], strings.ToLower(links[2])} {
		b.Open(d.Address)
		b.Fill("Find", code)
		b.Click("Find")
		b.Shows("1 line ")
	}

	d.types("sell", "NG-30", "--yes")
	d.types("register", "--is", "material=diamond nature=natural stage=polished form=counted-parcel mass=4ct count=200",
		"--acquired=produced", "--stock=MEL")
	b.Open(d.Address + "stock")
	b.Click("Inventory count")
	b.Type(strings.Join(slices.Concat(codes[1:], codes[1:3], []string{"=1+1", "wrong", ""}), "\r"))
	b.Shows("32 scanned", "Unknown code", "Sold to a customer")
	b.Click("Undo")
	b.Type("mel\r")
	b.Fill("How many", "188")
	b.Click("Save count")
	b.Shows("Counted 188 pieces; the book had 200 pieces")
	b.Inspect("stock-take")
	d.types("sell", "NG-5", "--yes")
	b.Click("See what is missing")
	b.Shows("28 found · 1 missing · 2 unexpected · 1 with another count", "Left during the count (1) NG-5")
	b.Inspect("stock-take-result")
	_, table := pageGet(d.Address + "stock-take/result?as=csv")
	if typed := d.types("stock-take", "result", "--csv"); strings.TrimSpace(table) != typed || !strings.Contains(table, "unexpected,'=1+1") {
		t.Errorf("the page gives\n%s\nand the command\n%s", table, typed)
	}
	b.Click("Report lost")
	b.Shows("NG-0")
	scan := d.command("stock-take", "scan")
	scan.Stdin = strings.NewReader(codes[0] + "\r\nNG-0\r\n")
	if out := string(sure(scan.Output())); strings.Count(out, "NG-0") != 1 || !strings.Contains(d.types("stock-take", "result"), " 0 missing") {
		t.Errorf("scanning by command: %s", out)
	}

	b.Open(d.Address + "shipments")
	b.Click("Scan goods to send")
	b.Fill("Own number", "INV-7")
	b.Type(strings.Join([]string{codes[1], codes[2], codes[1], codes[30], "MEL", ""}, "\r"))
	b.Shows("NG-30 (", "cannot be sent")
	b.Inspect("ship-scanned")
	sent := browsertest.Eval[[]string](b, `() => {
		document.querySelector('.remove').click();
		const form = new FormData(document.getElementById('scan').form);
		return [form.get('number'), ...form.getAll('price')];
	}`)
	if !slices.Equal(sent, []string{"INV-7", "1002 USD", ""}) {
		t.Errorf("the shipment's form has %q", sent)
	}
}
