package main

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var (
	commandLine = regexp.MustCompile(`(\s--[a-z]|(['"]|&#39;)custody\b|custody (open|login)|CUSTODY_).{0,60}`)
	promptID    = regexp.MustCompile(`name="question" value="(\w+)"`)
)

func checkNoCommandLine(t *testing.T, text string) {
	t.Helper()
	if found := commandLine.FindString(text); found != "" {
		t.Errorf("the page names a flag or command: %s", found)
	}
}

// post submits a form without a browser, and returns its job's path and page once that needs a person or has ended.
func (d *pageDealer) post(path, values string) (job, page string) {
	answer := sure(http.PostForm(d.Address+path, sure(url.ParseQuery(values))))
	answer.Body.Close()
	for page = "aria-busy"; strings.Contains(page, "aria-busy"); {
		_, page = pageGet(answer.Request.URL.String())
	}
	_, page, _ = strings.Cut(page, "<main")
	checkNoCommandLine(d.t, page)
	return strings.TrimPrefix(answer.Request.URL.String(), d.Address), page
}

func (d *pageDealer) stone(stock string) string {
	var stone struct{ Item string }
	sure(0, json.Unmarshal([]byte(d.types("register", "--carat=1", "--nature=natural", "--acquired=produced", "--stock", stock, "-o", "json")), &stone))
	d.types("inbox")
	return stone.Item
}

func (d *shopDay) fill(labelsAndValues ...string) {
	d.t.Helper()
	for pair := range slices.Chunk(labelsAndValues, 2) {
		d.Fill(pair[0], pair[1])
	}
}

func (d *shopDay) tick(value string) {
	browsertest.Eval[bool](d.Browser, `value => document.querySelector('[type=checkbox][value=' + value + ']').checked = true`, value)
}

// refuses checks that the error stands at a field, which still has what was typed.
func (d *shopDay) refuses(value string) {
	d.t.Helper()
	if got := browsertest.Eval[string](d.Browser, `() => document.querySelector('[aria-invalid]')?.value ?? 'no field'`); got != value {
		d.t.Errorf("the error is at %q, want %q:\n%s", got, value, d.Text())
	}
}

func TestPageRecordsOriginAndSells(t *testing.T) {
	t.Parallel()
	d := &shopDay{Browser: browsertest.New(t), t: t, net: pageLedger(t, 1)}
	shop := newPageDealer(t, d.net, 0, "North Gems")
	shop.types("contact", "add", "Corner Shop", newPageDealer(t, d.net, 0, "Corner Shop").author.Party().String())
	shop.stone("D-2")
	shop.registers("MEL", "--carat 4 --pieces 200 --nature natural")
	shop.types("register", "--is=mass=5ct material=diamond nature=natural stage=rough origin=BW", "--acquired=produced", "--name=crystal")
	shop.open("--passphrase-file=passphrase")

	d.Open(shop.Address)
	d.Click("Stock", "Crystal", "Add a document")
	d.fill("Kind", "Kimberley certificate", "Issued by", "Example Authority", "Its number", "bw 0001", "Country", "Botswana",
		"Mining", "Botswana", "Weight that", "5ct", "Of that", "5ct",
		"Issued on", time.Now().AddDate(0, 0, -2).Format(time.DateOnly), "Valid", time.Now().AddDate(0, 0, 20).Format(time.DateOnly))
	d.Choose("The document", "made-up.pdf", []byte("made up"))
	d.Click("Sign")
	d.Shows("Not done", "Use made-up.pdf again")
	d.Inspect("shop-document")
	d.tick("origin")
	d.Click("Sign")
	d.Shows("Filed")
	d.Click("Crystal", "Add a document", "Border crossing")
	d.fill("From", "Botswana", "To", "Atlantis", "Kimberley", "BW 0001", "Customs", "7102.31")
	d.Click("Sign")
	d.refuses("Atlantis")
	d.Fill("To", "Belgium")
	d.Click("Sign")
	d.Shows("Recorded the border crossing")

	d.Click("Today", "Add goods", "Loose stones")
	d.fill("How", "trade-in", "Carat", "0.72", "Natural or grown", "natural", "Shape", "oval", "Your stock", "D-2", "Bought from", "Example Supplier", "Cost", "900", "Invoice", "S-17")
	d.Click("Sign and add")
	d.refuses("900")
	d.Fill("Cost", "900 EUR")
	d.Click("Sign and add")
	d.refuses("D-2")
	d.Fill("Your stock", "D-1")
	d.Click("Sign and add", "Purchases")
	d.Shows("Example Supplier", "S-17", "900 EUR")
	d.Inspect("shop-purchases")
	d.Click("Oval", "Bench work")
	d.fill("Other parts", "D-9", "Metal", "gold 18k 4.2g; platinum 950 1g", "Made in", "Belgium", "What you", "ring", "Your stock", "R-1")
	d.Click("Continue")
	d.Shows("Not done", "D-9")
	press := func(selector string) {
		browsertest.Eval[bool](d.Browser, `selector => (document.querySelector(selector).click(), true)`, selector)
	}
	await := func(selector string) {
		deadline := time.Now().Add(time.Minute)
		for !browsertest.Eval[bool](d.Browser, `selector => document.querySelector(selector) !== null`, selector) {
			if time.Now().After(deadline) {
				t.Fatalf("no %s on the page:\n%s", selector, d.Text())
			}
		}
	}
	press(".picked button")
	d.Type("D-2\r") // as a scanner does
	await(".picked li")
	d.Click("Continue", "Yes", "Ring", "Bench work", "Replace a stone")
	press("#f-parts")
	await(".found button")
	d.Shows("MEL (", "crystal")
	d.Inspect("shop-picker")
	d.Fill("New stone", "mel")
	press("#f-parts")
	await(".found button:only-child")
	press(".found button")
	d.Type("2")
	d.fill("Which stone", "oval diamond 0.72 ct (D-1)", "The old stone", "broken")
	d.Inspect("shop-picked")
	d.Click("Continue", "Yes")
	d.Shows("Replaced the oval diamond", "MEL.1 (2 diamonds")
	d.Click("Sell")

	d.fill("Customer", "Corner Shop", "Price", "4500 EUR", "Day", "2099-01-01")
	d.Click("Continue")
	d.refuses("2099-01-01")
	d.Fill("Day", "2020-02-03")
	d.Click("Continue", "No, go back", "Continue")
	d.Inspect("shop-warning")
	d.Click("Sell to a dealer", "Sign and send")
	d.Shows("Sent R-1", "to Corner Shop as a sale for 4500 EUR")
}

func TestPageAndTwoCommandsSellAtOnce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newPageDealer(t, pageLedger(t, 1), 0, "North Gems")
	d.open("--passphrase-file=passphrase")
	sellAll := func(items ...string) int32 {
		var sold atomic.Int32
		var sellers sync.WaitGroup
		job, page := d.post("do/sell", "to=Buyer&item="+items[0])
		for _, item := range items[1:] {
			sellers.Go(func() {
				if d.command("sell", item, "--to=Buyer", "--request-id", rand.Text(), "--yes", "--passphrase-file=passphrase").Run() == nil {
					sold.Add(1)
				}
			})
		}
		if _, page = d.post(job, "choice=yes&question="+promptID.FindStringSubmatch(page)[1]); strings.Contains(page, ">Done<") {
			sold.Add(1)
		}
		sellers.Wait()
		return sold.Load()
	}
	one := d.stone("A-1")
	if sold := sellAll(one, one, one); sold != 1 {
		t.Errorf("one stone was sold %d times", sold)
	}
	if sold := sellAll(d.stone("B-1"), d.stone("B-2"), d.stone("B-3")); sold != 3 {
		t.Errorf("%d of three stones were sold", sold)
	}
	if sales := d.types("sales", "--csv"); strings.Count(sales, "Buyer") != 4 {
		t.Errorf("want four sales:\n%s", sales)
	}
}

func TestPageWithoutAgentAsksEachTimeAndSignsOnce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newPageDealer(t, pageLedger(t, 1), 0, "North Gems")
	d.env = append(d.env, "CUSTODY_AGENT=off")
	d.open()
	const metal = "is=gold+18k+4g&request-id="
	for _, id := range []string{"first", "second"} {
		job, page := d.post("do/add?kind=metal&acquired=trade-in", metal+id)
		if !strings.Contains(page, "Passphrase") {
			t.Fatalf("the %s form needs no passphrase: %.900s", id, page)
		}
		d.post(job, "answer="+url.QueryEscape(pagePassphrase)+"&question="+promptID.FindStringSubmatch(page)[1])
	}
	for id := range 40 { // the page forgets its oldest jobs
		d.post("do/contact", fmt.Sprint("request-id=", id))
	}
	if _, page := d.post("do/add?kind=metal&acquired=trade-in", metal+"first"); !strings.Contains(page, ">Done<") {
		t.Errorf("the repeated form: %.900s", page)
	}
	if _, page := pageGet(d.Address); !strings.Contains(page, "2 items in stock") {
		t.Error("want two pieces")
	}
}

func TestPageShowsALateRefusal(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	d := newPageDealer(t, n, 0, "North Gems")
	owner := book.Owner{Ledger: n.LedgerID(), Party: d.author.Party()}
	b := sure(book.Open(filepath.Join(d.home, "profiles", "shop", owner.FileName()), owner))
	defer b.Close()
	sure(0, b.Update(func(tx *book.Tx) error {
		tx.SetFailure(ledger.ItemID{1}, time.Now(), "Not recorded: Sell A-1.")
		return nil
	}))
	d.open()
	_, page := pageGet(d.Address)
	_, page, _ = strings.Cut(page, "<main")
	checkNoCommandLine(t, page)
	if !strings.Contains(page, "Not recorded: Sell A-1") {
		t.Errorf("no notice: %.900s", page)
	}
}
