package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// The goods and suppliers are made up.
const tableStock = `SKU,Name,Metal,Gross Wt (g),On Hand,Dia Wt,Carat,Color,Supplier,Invoice No,Price
R-9,Halo ring,14K,4.5,1,0.50,,,Harbour Stones,4411,900
R-10,=Band <b>wide</b>,18K,12,2,,,,North Findings,N-7,400
R-11,Eternity ring,Pt950,0,1,1.00,,,Harbour Stones,4411,
G-1,Casting grain,18K,100,1,,,,North Findings,N-7,7000
D-1,Loose diamond,,,1,,1.01,G,,,5000
`

func (d *shopDay) stockNumbers() string {
	return browsertest.Eval[string](d.Browser, `() => [...document.querySelectorAll('.stock .no')].map(e => e.innerText).join(' ')`)
}

func TestStockTableSortsFiltersAndExports(t *testing.T) {
	t.Parallel()
	d := &shopDay{Browser: browsertest.New(t), t: t}
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	list := filepath.Join(shop.home, "stock.csv")
	sure(0, os.WriteFile(list, []byte(tableStock), 0o600))
	shop.types("import", list, "--nature=natural", "--currency=USD", "--confirm-materials")
	shop.open("--passphrase-file=passphrase")
	lists := func(want string) {
		t.Helper()
		if got := d.stockNumbers(); got != want {
			t.Errorf("the table has %s, want %s", got, want)
		}
	}

	d.Open(shop.Address)
	d.Inspect("shop-today-jewelry")
	d.Click("Stock")
	lists("D-1 G-1 R-9 R-10 R-11")
	d.Shows("=Band <b>wide</b>", "5 lines", "128.5", "1.01 ct of loose stones", "1 not weighed", "13700 USD", "1 without a price")
	d.Inspect("shop-stock")
	d.Click("Weight")
	lists("D-1 R-9 R-10 G-1 R-11")
	d.Click("Weight")
	lists("G-1 R-10 R-9 D-1 R-11")

	d.fill("Kind", "Jewelry")
	d.Click("Filter")
	lists("R-10 R-9 R-11")
	d.fill("Supplier", "Harbour Stones")
	d.Click("Filter", "Number")
	lists("R-9 R-11")

	// A file has the selected lines, or else all that the filters leave.
	export := func(script string) string {
		query := browsertest.Eval[string](d.Browser, fmt.Sprintf(`() => {
			const form = document.querySelector('.stock').closest('form');
			%s;
			return new URLSearchParams(new FormData(form, form.querySelector('[value=csv]'))).toString();
		}`, script))
		_, file := pageGet(shop.Address + "stock?" + query)
		return file
	}
	if file := export(""); strings.Count(file, "\n") != 3 || !strings.Contains(file, "platinum 950, weight unknown") {
		t.Errorf("the filtered file is\n%s", file)
	}
	if file := export("form.querySelector('[name=item]').checked = true"); strings.Count(file, "\n") != 2 || !strings.Contains(file, "R-9") {
		t.Errorf("the file of one ticked line is\n%s", file)
	}
}
