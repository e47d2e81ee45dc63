package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// madeUpStock returns a list of 800 pieces, of which the first 41 are of the given metal.
func madeUpStock(metal string) string {
	list := "SKU,Name,Metal,Stones,Gross Wt (g),Qty,Supplier,Invoice No,Price,Case\n"
	kinds := []string{"Halo ring,14K white gold,17 diamonds 0.75 ct", "Rope chain,14K gold filled,", "Pendant,Pt950,sapphire 1 ct", "Band,18K gold,"}
	for n := range 800 {
		kind := kinds[n%len(kinds)]
		if n < 41 {
			kind = "Bangle," + metal + ","
		}
		list += fmt.Sprintf("J-%d,%s,%d.%d,1,Example Makers,A-%d,%d USD,%d\n", n, kind, 3+n%7, n%10, n/50, 200+n, n%9)
	}
	return list
}

// tableLine matches the rows and columns that a command lists.
var tableLine = regexp.MustCompile(`(?m)^(  line \d+:|\S.*  ).*$`)

func TestImportPreviewIsShort(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	b := browsertest.New(t)
	d := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	d.open("--passphrase-file=passphrase")
	wantShort := func(name, text string) {
		count := len(strings.Fields(text))
		if t.Log(name, count, "words"); count >= 300 {
			t.Errorf("%s has %d words:\n%s", name, count, text)
		}
	}
	preview := func(name, list string) {
		d.file("made-up.csv", list)
		text := d.types("import", "made-up.csv", "--check", "--nature=natural", "--answer=quantity=each")
		wantShort(name+" by command", tableLine.ReplaceAllString(text, ""))
		b.Open(d.Address + "do/import")
		b.Choose("Stock list", "made-up.csv", []byte(list))
		b.Fill("How the new goods", "bought from a supplier")
		b.Click("Look at it")
		if name == "corrected" {
			continueImport(b, b, "so correct the record")
			b.Check("The list is right")
		}
		continueImport(b, b, "Yes, sign")
		b.Inspect("import-" + name)
		wantShort(name, browsertest.Eval[string](b, `() => {
			const tables = [...document.querySelectorAll('main table')]
			tables.forEach(table => table.style.display = 'none')
			const text = document.querySelector('main').innerText
			tables.forEach(table => table.style.display = '')
			return text
		}`))
	}
	preview("first", madeUpStock("14K gold"))
	b.Click("Yes, sign")
	b.Shows("Registered 800 lines")

	header, _, _ := strings.Cut(madeUpStock(""), "\n")
	preview("invoice", header+"\nN-1,Band,18K gold,,5,1,Example Makers,B-7,700 USD,1\nN-2,Chain,Sterling,,6,20,Example Makers,B-7,50 USD,1\n")
	b.Hides("Gone from")
	b.Click("Yes, sign")

	preview("corrected", madeUpStock("10K gold"))
	b.Click("Yes, sign")
	b.Shows("Corrected 41 lines")

	d.file("made-up.csv", header+"\nNB-1,Band,18K gold,,5,1,Example Makers,B-7,700 USD,1\nN-2,Chain,Sterling,,6,25,Example Makers,B-7,50 USD,1\n")
	const again = "import made-up.csv --yes -o json --record addition"
	d.isRefused(string(stockimport.Incomplete), again)
	d.isRefused(string(stockimport.Incomplete), again+" --on-doubt same")
	wantText(t, d.says(again+",N-2=delivery --on-doubt same --update number"), `"delivered": 1`, `"number": 1`)
}
