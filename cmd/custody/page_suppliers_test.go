package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// The goods and names are made up.
func TestSuppliersPage(t *testing.T) {
	t.Parallel()
	b := &shopDay{Browser: browsertest.New(t), t: t}
	net := pageLedger(t, 1)
	d := newPageDealer(t, net, 0, "Corner Shop")
	const supplier = "Harbour <b>& Sons"
	importList := func(rows string, flags ...string) {
		sure(0, os.WriteFile(filepath.Join(d.home, "list.csv"), []byte("SKU,Name,Metal,Gross Wt (g),Dia Wt,Dia Pcs\n"+rows), 0o600))
		d.types(append([]string{"import", "list.csv", "--nature=natural", "--confirm-materials"}, flags...)...)
	}
	importList("R-1,Halo ring,18K,4.5,1.00,8\nR-2,Eternity ring,14K,3.5,0.50,12\n")
	d.open("--passphrase-file=passphrase")

	b.Open(d.Address + "suppliers")
	b.Click("Note supplier and invoice")
	b.Shows("No goods are selected")
	_, page := pageGet(d.Address + "suppliers")
	var ticked []string
	for _, match := range regexp.MustCompile(`name="item" value="(\w+)"`).FindAllStringSubmatch(page, -1) {
		ticked = append(ticked, "item="+match[1])
	}
	b.Open(d.Address + "bought?" + strings.Join(ticked, "&"))
	b.Shows("Goods: R-1 and R-2")
	b.Fill("Bought from", supplier)
	b.Fill("Invoice", "4411")
	b.Choose("The invoice", "invoice.txt", []byte("A made-up invoice."))
	b.Inspect("shop-bought")
	b.Click("Save", "Back to suppliers")
	b.Unfold()
	b.Shows(supplier, "Not asked yet", "invoice.txt")

	b.Click("Ask " + supplier)
	b.Shows("Save the e-mail", "It is not sent yet")
	b.Inspect("shop-request")
	_, workbook := pageGet(browsertest.Eval[string](b.Browser, `() => document.querySelector('a[href$=xlsx]').href`))
	b.Click("Back to today")
	b.Shows("Asked, still open")

	file := sure(excelize.OpenReader(strings.NewReader(workbook)))
	for cell, text := range map[string]string{"I7": "Botswana", "H9": "laboratory-grown", "I11": "Atlantis"} {
		sure(0, file.SetCellStr("Origin", cell, text))
	}
	var answer bytes.Buffer
	sure(0, file.Write(&answer))
	b.Open(d.Address + "do/import")
	b.Choose("Stock list", "answer.xlsx", answer.Bytes())
	b.Click("Look at it")
	b.Shows("Diamond in 1 item (R-1): mined in Botswana", "Do not sell them as natural", `"Atlantis" is no country`)
	b.Inspect("shop-answer")
	b.Click("Record 1 origin")
	b.Shows("Recorded 1 origin")

	b.Click("Back to suppliers", "Type an answer for gold")
	b.Fill("Source", "recycled")
	b.Check("It also holds")
	b.Choose("The supplier's letter", "letter.txt", []byte("A made-up letter."))
	b.Inspect("shop-typed-answer")
	b.Click("Look at it", "Record 2 origins")
	b.Shows("Recorded 2 origins")

	importList("B-3,Plain band,18K,5,,\n", "--supplier", supplier)
	importList("B-4,Wide band,18K,7,,\n")
	b.Open(d.Address + "suppliers")
	b.Inspect("shop-suppliers")
	b.Click("Use the standing answer", "Look at it", "Record 1 origin", "Back to suppliers", "End it", "End it", "Back to suppliers")
	b.Hides("Standing answers")
}

// A question takes two clicks on its way up, and its answer three on the way down.
func TestCustomersRequestOnThePage(t *testing.T) {
	t.Parallel()
	b := &shopDay{Browser: browsertest.New(t), t: t}
	net := pageLedger(t, 1)
	d := newPageDealer(t, net, 0, "Example Makers")
	sure(0, os.WriteFile(filepath.Join(d.home, "list.csv"), []byte("SKU,Name,Metal,Gross Wt (g)\nR-1,Band,18K,4\nR-2,Band,14K,3\n"), 0o600))
	d.types("import", "list.csv", "--confirm-materials", "--supplier", "Example Castings", "--invoice", "7")
	for _, ring := range []string{"R-1", "R-2"} {
		d.types("sell", ring, "--to", "Corner <b>Shop", "--invoice", "K-560")
	}
	request := inquiry.Request{Shop: "Corner <b>Shop", Supplier: "Example Makers"}
	for n, ours := range []string{"R-1", "R-7"} {
		request.Rows = append(request.Rows, inquiry.Row{
			Reference: inquiry.Reference{Shop: "ZZZZ", Request: "00000001", Row: n + 1}, Invoice: "K-560", SupplierStock: ours, Stock: fmt.Sprint("S-", n+1), Material: "gold",
		})
	}
	d.open("--passphrase-file=passphrase")
	download := func(text string) []byte {
		_, file := pageGet(browsertest.Eval[string](b.Browser, `text => [...document.links].find(a => a.innerText.includes(text)).href`, text))
		return []byte(file)
	}

	b.Open(d.Address + "suppliers")
	b.Click("Import an answer")
	b.Choose("Stock list", "request.xlsx", sure(request.Workbook()))
	b.Click("Look at it")
	b.Inspect("shop-customers-request")
	forwarded := parse.Attachments(download("Save the e-mail to Example Castings"))[1]
	d.types("reply", "Corner <b>Shop", "--match", "S-2=R-2")
	b.Open(d.Address + "suppliers")
	b.Inspect("shop-customers")

	b.Click("Import an answer")
	b.Choose("Stock list", "answer.xlsx", answerRequest(forwarded, false))
	b.Click("Look at it", "Record ")
	b.Inspect("shop-reply")
	reply := download("Save the e-mail to Corner <b>Shop")
	rows := sure(inquiry.Read(parse.Attachments(reply)[1]))
	if len(rows) != 2 || rows[0].State != inquiry.StateAnswered || rows[0].Source != "recycled" || rows[1].SoldAs != "R-2" {
		t.Errorf("the reply has %+v", rows)
	}
	if d := transfer.ReadContents(book.File{Data: reply}, "").Enclosures[0].Declaration; !d.IsReply() || !d.Signed || len(d.Items) != 2 {
		t.Errorf("the reply declares %d items", len(d.Items))
	}
	b.Open(d.Address)
	b.Hides("Customers to reply to")
}
