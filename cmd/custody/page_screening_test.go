package main

import (
	"os"
	"regexp"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// The goods and names are made up.
func TestScreeningPage(t *testing.T) {
	t.Parallel()
	b := &shopDay{Browser: browsertest.New(t), t: t}
	net := pageLedger(t, 1)
	shop, north := newPageDealer(t, net, 0, "Corner Shop"), newPageDealer(t, net, 0, "North Gems")
	register := func(d *pageDealer, stock, origin, producer string) {
		d.types("register", "--carat=1.1", "--nature=natural", "--acquired=produced", "--stock", stock, "--origin", origin, "--producer", producer,
			"--accept=goods-listed")
	}
	register(shop, "A-1", "BW", "Quorvane Mines")
	register(shop, "A-2", "BW", "Quorvane Mining")
	register(north, "N-1", "RU", "Sample Mining")
	north.types("send", "N-1", "--mode=sale", "--to", shop.author.Party().String(), "--accept=goods-listed")
	shop.open("--passphrase-file=passphrase")

	b.Open(shop.Address + "screening")
	b.Click("Load a list")
	b.Choose("The list", "download.csv", sure(os.ReadFile("internal/files/sanctions/testdata/sdn.csv")))
	b.Click("Load it")
	b.Shows("Loaded OFAC (date not stated; without aliases): 4 names")
	b.Click("Back to screening", "Choose rules")
	b.Fill("Built-in rules", "us russian diamonds")
	b.Click("Save", "Back to screening", "Screen the stock")
	b.Shows("2 items: 1 flagged, 1 undetermined, 0 clear", "Quorvane Mines resembles", "is not checked", "INCOMPLETE")
	b.Inspect("shop-screening")
	b.Click("It is somebody else", "Back to screening", "Screen the stock")
	b.Shows("2 items: 1 flagged, 0 undetermined, 1 clear")

	_, today := pageGet(shop.Address)
	b.Open(shop.Address + "do/receive?item=" + regexp.MustCompile(`name="item" value="(\w+)"`).FindStringSubmatch(today)[1])
	b.Shows("Screening: Flagged", "mined in Russia")
	b.Inspect("shop-screening-offer")
	b.Click("Sign")
	b.Shows("Screening: FLAGGED")
	b.Click("Yes")
	b.Shows("Received")

	b.Open(shop.Address + "do/add-list")
	b.Choose("The list", "sdn.csv", []byte("1,SAMPLE,-0-,MADE-UP,-0-,-0-,-0-,-0-,-0-,-0-,-0-,-0-\n"))
	b.Click("Load it")
	b.Shows("lacks 5 of the names")
	b.Click("Yes")
	b.Shows("Loaded OFAC", "load it unchanged")
}
