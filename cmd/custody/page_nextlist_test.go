package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// The made-up lists of two months. In between, the shop fixes R-1 by hand.
const (
	nextListHeader = "SKU,Name,Metal,Gross Wt (g),Qty,Price\n"
	listOfMay      = nextListHeader + "B-1,Plain band,14K gold,3,1,300 USD\nC-1,Box chain,14K gold,6,8,500 USD\nE-1,Hoops,14K gold,2,2,200 USD\n" +
		"P-1,Locket,14K gold,4,1,400 USD\nR-1,Signet ring,14K gold,9,1,900 USD\nR-2,Dome ring,14K gold,7,1,700 USD\n"
	listOfJune = nextListHeader + "B-1,Plain band,14K gold,3,1,300 USD\nC-1,Box chain,14K gold,6,5,500 USD\nE-1,Hoops,14K gold,2,0,200 USD\n" +
		"N-1,Cuff,14K gold,12,1,1200 USD\nR-1,Signet ring,14K gold,9,1,900 USD\nR-2,Dome ring,10K gold,7,1,650 USD\n"
)

func shopOfMay(t *testing.T) *pageDealer {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	d.file("made-up.csv", listOfMay)
	d.says("import made-up.csv --confirm-materials --answer=quantity=each")
	d.says(`correct R-1 --set "1.material=gold 10k" --yes`)
	return d
}

func TestNextListOnThePage(t *testing.T) {
	d := shopOfMay(t)
	b := browsertest.New(t)
	d.open("--passphrase-file=passphrase")
	b.Open(d.Address + "do/import")
	b.Choose("Stock list", "made-up.csv", []byte(listOfJune))
	b.Fill("How the new goods", "bought from a supplier")
	b.Click("Look at it")
	continueImport(b, b, "Which were sold?")
	b.Check("C-1 Box chain: 3 of 8 pieces")
	b.Check("E-1 Hoops: all 2 pieces")
	b.Inspect("import-sales")
	b.Click("Continue")
	b.Shows("R-2, line")
	b.Hides("R-1, line")
	b.Hides("C-1, line")
	b.Check("The list is right")
	b.Click("Continue")
	b.Shows("5 lines, of which 1 new, 2 changed and 2 unchanged")
	b.Shows("Register 1 new line, correct 1 record and record 2 sales?")
	b.Hides("Change the price")
	b.Inspect("import-next-list")

	// The fixed row is asked about only on request.
	b.Click("Record an unchanged line")
	b.Shows("R-1, line")
	b.Click("Continue")
	b.Click("Yes, sign")
	b.Shows("New prices: 1")
	b.Shows("still in your stock")
	b.Shows("P-1 Locket")
	b.Inspect("import-next-list-done")
	d.file("made-up.csv", listOfJune)
	wantText(t, d.types("import", "made-up.csv", "--yes"), "new 0, unchanged 5, changed 0, in doubt 0, gone 1")
}

func TestNextListByCommand(t *testing.T) {
	d := shopOfMay(t)
	d.file("made-up.csv", listOfJune)
	imports := func(flags ...string) string {
		return d.types(append([]string{"import", "made-up.csv", "--yes", "--confirm-materials"}, flags...)...)
	}
	wantText(t, imports("--check", "--record=E-1=sale"), "E-1 Hoops: all 2 pieces; chosen: sale", "P-1 Locket", "C-1 Box chain: 3 of 8 pieces, item")
	wantText(t, imports("--record=correction"), "corrected 1", "new prices: 1 applied", "still in your stock: 3")
	wantText(t, imports("--record=sale,P-1=nothing"), "recorded as sold 2, not recorded 0", "still in your stock: 1")
	if again := imports("--record=E-1=sale,C-1=sale"); strings.Contains(again, "recorded as sold") {
		t.Errorf("a repeated command sells again:\n%s", again)
	}
	wantText(t, imports(), "new 0, unchanged 5, changed 0, in doubt 0, gone 1")
}

func TestNextListByAPI(t *testing.T) {
	shop := serveMember(t, shopOfMay(t))
	list := object{"file": api.Attachment{Name: "made-up.csv", Content: []byte(listOfJune)}, "confirm_materials": true, "answers": object{"quantity": "each"}}
	missing := func() (text string, items []string) {
		for _, m := range ask[api.ImportResult](shop, "/imports", list).Missing {
			text, items = text+fmt.Sprintln(m.Stock, m.Pieces, m.Sold), append(items, m.Item)
		}
		return text, items
	}
	text, items := missing()
	wantText(t, text, "E-1 2 false", "P-1 1 false", "C-1 3 false")
	list["sold"] = items[1:]
	text, _ = missing()
	wantText(t, text, "E-1 2 false", "P-1 1 true", "C-1 3 true")
	if text, _ = missing(); text != "E-1 2 false\n" {
		t.Errorf("missing after the sales: %s", text)
	}
}
