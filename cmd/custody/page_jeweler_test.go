package main

import (
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func wantNoText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			t.Errorf("%q in:\n%s", part, text)
		}
	}
}

// signs submits a form and says yes to its question.
func (d *pageDealer) signs(form, values string) string {
	d.t.Helper()
	job, page := d.post("do/"+form, values)
	if asked := promptID.FindStringSubmatch(page); asked != nil {
		_, page = d.post(job, "choice=yes&question="+asked[1])
	}
	wantText(d.t, page, ">Done<")
	return page
}

func (d *pageDealer) shows(path string) string {
	_, page := pageGet(d.Address + path)
	_, page, _ = strings.Cut(page, "<main")
	return html.UnescapeString(page)
}

// All goods are made up.
func TestPageOfAJeweler(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	shop, rival := newPageDealer(t, n, 0, "Corner Shop"), newPageDealer(t, n, 0, "North Gems")
	shop.open("--passphrase-file=passphrase")
	rival.open("--passphrase-file=passphrase")
	asks := func(d *pageDealer, form, values string) string {
		_, page := d.post("do/"+form, values)
		return html.UnescapeString(page)
	}
	const own = "&acquired=stock-before-joining"
	const ring = "metal=gold+14k&mass=2.2dwt&stones=diamond&nature=natural&pieces=1&carat=1.01"
	wantNoText(t, shop.signs("add?kind=jewelry", ring+"&stock=R-1"+own), "weight unknown")
	wantNoText(t, shop.signs("add?kind=jewelry", "metal=gold+14k&mass=3.1+dwt&stock=B-1"+own), "weight unknown")
	wantText(t, shop.signs("add?kind=jewelry", "metal=gold+14k&mass=2dwt&bill-incomplete=true"+own), "weight unknown")
	shop.signs("add?kind=stone", "carat=1&nature=natural&pieces=1&stock=D-1"+own)
	shop.signs("add?kind=stone", "carat=1&nature=natural&pieces=2&stock=P-1"+own)
	shop.signs("take", "take=1&item="+shop.id("P-1"))

	band, stone := shop.id("B-1"), shop.id("D-1")
	wantText(t, asks(shop, "reweigh", "mass=3.1+g&item="+band), "Did you mean 3.1 dwt?")
	if page := asks(shop, "reweigh", "mass=2g&item="+band); strings.Count(page, "never there") != 1 {
		t.Errorf("expected the reason once:\n%s", page)
	}
	wantText(t, shop.shows("item/"+band), "do/void?item="+band)
	wantText(t, shop.shows("do/certificate?item="+band), "tags?item="+band)
	shop.signs("reweigh", "mass=3.1dwt&item="+band)
	wantText(t, asks(shop, "fix", "1.material=steel&item="+band), "It becomes: piece of 3.1 dwt with base metal")
	wantText(t, asks(shop, "fix", "origin=Canada&item="+stone), "now Canada", "adds no warning")
	wantText(t, shop.shows("do/share?item="+stone), `value="`+time.Now().AddDate(0, 0, 90).Format("2006-01-"))
	shop.signs("sell", "pieces=1&item="+stone)

	item := shop.id("R-1")
	shop.signs("sell", "item="+item)
	link := regexp.MustCompile(`\S+/C/\w+`).FindString(shop.types("share-link", item))
	earlier := "&earlier=" + url.QueryEscape(link)
	const other = "metal=gold+18k&mass=5dwt&stones=diamond&nature=laboratory-grown&pieces=1&carat=3.01"
	for _, id := range []string{"a", "b"} {
		wantText(t, asks(rival, "add?kind=jewelry&acquired=trade-in", other+earlier+"&request-id="+id), "verified record describes", "14K gold", "1.01 ct",
			"You sign, for good", "in metal, weight, stones and whether the stones are natural")
	}
	if page := rival.shows(""); strings.Count(page, `href="job/`) != 1 {
		t.Errorf("expected one preview:\n%s", page)
	}
	same := asks(rival, "add?kind=jewelry&acquired=trade-in", ring+earlier)
	wantText(t, same, "verified record describes")
	wantNoText(t, same, "differs")
}

func TestPageOfACounter(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	item := shop.stone("D-1")
	shop.types("key", "new", "counter.key", "--work-factor=4")
	shop.types("key", "add", "counter.key", "--scopes=receive,hand-over,pass-title", "--work-factor=4")
	shop.open("--passphrase-file=passphrase", "--key=counter.key")
	shop.signs("edit", "name=stone&item="+item) // the page has heard from a node afterwards
	wantNoText(t, shop.shows("")+shop.shows("stock")+shop.shows("item/"+item),
		"do/add", "do/import", "do/void", "do/assemble", "do/document")
	const refusal = "This computer may only receive, send and sell; ask the owner."
	wantText(t, shop.shows("do/add?kind=jewelry"), refusal)
	_, page := shop.post("do/void", "item="+item)
	wantText(t, page, refusal)
	shop.signs("sell", "item="+item)
}
