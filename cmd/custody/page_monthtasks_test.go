//go:build unix

package main

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// This file has the tasks of TestShopMonth.

func (m *shopMonth) trySample() {
	c := m.shop
	c.doubleClick()
	c.Click("Look at a sample shop", "Stock")
	c.Shows("SAMPLE-1", "SAMPLE-7")
	c.Inspect("sample")
	for _, link := range []string{"Sell", "Continue", "Suppliers", "Declaration", "Backup"} {
		c.Click(link)
		c.Shows("This is a sample shop")
		c.Hides("Passphrase", "Choose a backup folder")
	}
	c.Click("Leave the sample")
	if profiles := sure(account.ListProfiles(c.home)); profiles != nil {
		m.t.Errorf("the sample left the profiles %v", profiles)
	}
}

func (m *shopMonth) start() {
	m.recoveryKey = m.shop.startsAlone("Corner Shop")
	m.shop.Shows("Join an association")
	if m.shop.has(`.tabs [href=shipments], .tabs [href=screening]`) {
		m.t.Error("the menu has a screen without content")
	}
}

func (m *shopMonth) importStock() {
	c := m.shop
	c.importsRows(`B-1,Comfort fit band,14K,4,1,,,Example Castings,7,200 USD,600 USD
B-2,Wide band,14K,4.2,1,,,Example Castings,7,300 USD,900 USD
B-3,Signet ring,14K,8,1,,,Example Castings,7,400 USD,1200 USD
B-4,Dome ring,14K,5,1,,,Example Castings,7,250 USD,750 USD
L-1,Stacking ring,14K,2,3,,,Example Castings,7,100 USD,300 USD
R-1,Solitaire ring,14K,3.5,1,1.02,1,Example Gems,41,3000 USD,7400 USD
E-200,Hoop earrings,14K,3,1,,,Example Makers,K-560,150 USD,450 USD
`)
	c.Click("Today")
	c.Shows("0 of 7 items", "Example Castings can tell you about 5 items")
}

func (m *shopMonth) correctInGrid() {
	c := m.shop
	c.uploads("made-up.csv", []byte("SKU,Name,Metal,CTW,Qty\nP-1,Diamond pendant,14K,approx .80,1\n"))
	c.answersUntil("Review your list")
	c.typed++
	browsertest.Eval[string](c.Browser, `() => [...document.querySelectorAll('.entry .material')]
		.find(part => /diamond/.test(part.querySelector('input')?.value)).querySelectorAll('input')[1].value = '0.80 ct'`)
	c.answersUntil("Yes, sign")
	c.finishes()
	wantText(m.t, c.says("show", "P-1"), "0.8")
}

func (m *shopMonth) buy() {
	c := m.shop
	c.Click("Today", "Add goods", "Loose stones")
	c.enterAll("Carat", "0.70", "Your stock", "D-1", "Bought from", "Example Gems", "Cost", "1500")
	c.pick("Natural or grown", "natural")
	c.pick("How", "bought from a supplier")
	c.finishes("Sign and add")
	c.Click("Purchases")
	c.Shows("8 purchases", "$1,500")
}

func (m *shopMonth) restock() {
	c := m.shop
	c.uploads("invoice.csv", []byte("SKU,Name,Metal,Gross Wt (g),Qty,Supplier,Invoice No\nB-4,Dome ring,14K,5,1,Example Castings,8\n"))
	c.answersUntil("How are they to be recorded")
	c.press("[name=all]")
	c.finishes("Continue")
	c.hasInStock("stock number", "B-4", 2)
}

func (m *shopMonth) ask(supplier string) {
	m.shop.Click("Suppliers", "Ask "+supplier)
	m.request = m.shop.saves("Save the workbook alone")
}

func (m *shopMonth) answerUnderWrongName() {
	c := m.shop
	c.Open(c.address + "do/answer?supplier=Example+Gems&material=diamond")
	c.enter("Country of mining", "Peru")
	c.press("#f-by-phone")
	c.finishes("Look at it", "Record ")
}

func (m *shopMonth) withdrawAnswer() {
	m.shop.finishes("Suppliers", "Filed by mistake")
	m.shop.finds("R-1")
	m.shop.Hides("Peru")
}

// importAnswer takes a workbook that has one line for each invoice, and nothing else.
func (m *shopMonth) importAnswer() {
	m.shop.uploads("answer.xlsx", answerRequest(m.request, false))
	m.shop.finishes("Record ")
	wantText(m.t, m.shop.says("show", "B-1"), "recycled")
}

func (m *shopMonth) makerSells() {
	c := m.maker
	c.doubleClick()
	c.startsAlone("Example Makers")
	c.uploads("made-up.csv", []byte("SKU,Name,Metal,Gross Wt (g),Qty,Gold origin\nE-200,Hoop earrings,14K,3,1,Peru\nE-300,Bangle,14K,9,1,Peru\n"))
	c.answersUntil("Yes, sign")
	c.finishes()
	for stock, invoice := range map[string]string{"E-200": "K-560", "E-300": "K-561"} {
		c.does(stock, "Sell to a dealer", "Dealer", "Corner Shop", "Invoice", invoice)
		c.finishes("Sign and send")
	}
}

func (m *shopMonth) importDeclaration(invoice, stock string) {
	m.maker.Open(m.maker.address + "declare?for=customer&sale=" + invoice)
	m.maker.comesTo("Save the proof")
	proof := m.maker.saves("Save the proof")
	m.shop.Opened()
	m.shop.uploads("proof.zip", proof)
	if m.shop.has("[name=keep-labels]") { // the shop keeps the maker's tags on new goods
		m.shop.Check("Keep the supplier")
	}
	m.shop.finishes("Sign and")
	m.shop.hasInStock("stock number", stock, 1)
	wantText(m.t, m.shop.says("show", stock), "Peru")
}

func (m *shopMonth) makeRing() {
	m.shop.does("D-1", "Bench work", "Metal that is not", "gold 18k 4g", "What you call it", "halo ring", "Your stock", "R-2")
	m.shop.finishes("Continue")
	m.shop.hasInStock("stock number", "D-1", 0)
}

func (m *shopMonth) takeApart() {
	m.shop.does("R-2", "Bench work/Take apart")
	m.shop.finishes("Continue")
	m.shop.hasInStock("stock number", "D-1", 1)
}

func (m *shopMonth) replaceStone() {
	c := m.shop
	c.does("R-1", "Bench work/Replace a stone", "New stone from", "D-1")
	c.pick("The old stone is", "broken")
	c.finishes("Continue")
	wantText(m.t, c.says("show", "R-1"), "D-1")
}

func (m *shopMonth) size(stock string) {
	m.shop.does(stock, "Bench work", "New size", "6", "Weight now", "3.9g")
	m.shop.finishes("Continue")
	wantText(m.t, m.shop.says("show", stock), "3.9")
}

func (m *shopMonth) undoSizing() {
	m.shop.finishes("Undo this")
	m.shop.finds("B-2")
	m.shop.Shows("4.20 g")
}

func (m *shopMonth) tradeIn() {
	c := m.shop
	c.Click("Today", "Add goods")
	c.enterAll("Metal", "gold 10k 9g", "Your stock", "T-1")
	c.pick("How it", "trade-in")
	c.finishes("Continue")
}

func (m *shopMonth) melt() {
	m.shop.does("T-1", "Bench work/Melt", "Weight after", "8.9g", "Your stock", "BAR")
	m.shop.finishes("Continue")
	m.shop.hasInStock("stock number", "T-1", 0)
}

func (m *shopMonth) refine() {
	m.shop.does("BAR", "Return or scrap/Send to a refiner", "Refiner", "Example Refinery", "Amount", "310")
	m.shop.finishes("Continue")
	m.shop.hasInStock("stock number", "BAR", 0)
}

func (m *shopMonth) sell(stock, customer string) {
	m.shop.does(stock, "Sell", "Customer", customer)
	m.shop.pick("Paid by", "cash")
	m.shop.finishes("Continue")
}

func (m *shopMonth) sellOneOfALot() {
	c := m.shop
	c.does("L-1", "Sell", "Customer", "Customer A", "Price", "3000")
	c.finishes("Continue")
	c.Click("Print certificate", "Open")
	c.Shows("Customer A", "ecycled")
	c.finds("L-1")
	c.Shows("2 pieces")
}

func (m *shopMonth) fixPrice() {
	c := m.shop
	c.Click("Sales", "Change the sale")
	c.enter("Price", "300")
	c.finishes("Save")
	wantText(m.t, c.says("sales"), "300 USD")
}

func (m *shopMonth) voidSale() {
	m.sell("B-2", "Customer B")
	m.shop.finishes("Undo this")
	m.shop.hasInStock("stock number", "B-2", 1)
}

func (m *shopMonth) takeReturn() {
	c := m.shop
	c.does("B-3", "Buy back")
	c.finishes("Sign")
	c.Click("Sales")
	c.Shows("2 sales, $610", "1 returned, not counted", "Paid before the return")
	c.Hides("in cash")
}

func (m *shopMonth) memo() {
	c := m.shop
	c.does("E-300", "Send on memo", "Dealer", "Example Boutique", "Due back", inDays(5))
	c.finishes("Sign and send")
	if c.Click("Today"); !c.has(".tabs [href=shipments]") {
		m.t.Error("the menu does not lead to the memo")
	}
	c.Shows("Example Boutique")
}

func (m *shopMonth) count() {
	c := m.shop
	c.Click("Inventory count")
	for i, code := range []string{"B-1", "B-2", "BAR"} {
		c.enter("Scan a tag", code)
		c.press(".scanning button")
		c.comesTo(fmt.Sprintf("%d scanned", i+1))
	}
	c.Click("See what is missing")
	c.Shows("2 found", "1 unexpected")
}

func (m *shopMonth) importWrongFile() {
	m.shop.importsRows("W-1,Bangle,18K,9,1,,,Example Imports,3,500 USD,\n")
}

func (m *shopMonth) undoImport() {
	c := m.shop
	c.finishes("Undo this")
	c.hasInStock("stock number", "W-", 0)
	c.Open(c.address + "purchases?supplier=Imports")
	if c.Text(); c.has("#totals") {
		m.t.Errorf("the undone purchase counts: %s", c.textOf("#totals"))
	}
}

func (m *shopMonth) addDuplicate() { m.shop.importsRows("X-1,Wide band,14K,6,1,,,,,,\n") }

func (m *shopMonth) voidDuplicate() {
	m.shop.does("X-1", "Undo registering")
	m.shop.finishes("Continue")
	m.shop.hasInStock("stock number", "X-1", 0)
}

func (m *shopMonth) fixKarat(stock, karat string) {
	c := m.shop
	c.does(stock, "Fix a mistake", "Metal or stone", "gold "+karat+"k")
	c.finishes("Continue")
	c.finds(stock)
	c.Shows(karat + "K")
}

func (m *shopMonth) declare(forWhom string) {
	c := m.shop
	c.Click("Declaration")
	c.comesTo(forWhom)
	c.Click(forWhom)
	c.comesTo("Save the document")
	wantText(m.t, string(c.saves("Save the document")), "ecycled", "Peru")
}

func (m *shopMonth) sellToStore() {
	m.shop.does("E-200", "Sell to a dealer", "Dealer", "Example Store", "Invoice", "S-1")
	m.shop.finishes("Sign and send")
}

func (m *shopMonth) answerStore() {
	c := m.shop
	request := inquiry.Request{Shop: "Example Store", Supplier: "Corner Shop", Rows: []inquiry.Row{{
		Reference: inquiry.Reference{Shop: "ZZZZ", Request: "00000001", Row: 1}, Invoice: "S-1", SupplierStock: "E-200", Stock: "9", Material: "gold",
	}}}
	c.uploads("request.xlsx", sure(request.Workbook()))
	rows := sure(inquiry.Read(parse.Attachments(c.saves("Save the e-mail"))[1]))
	if len(rows) != 1 || rows[0].State != inquiry.StateAnswered {
		m.t.Errorf("the reply has %+v", rows)
	}
}

func (m *shopMonth) backUp() {
	c := m.shop
	m.drive = m.t.TempDir()
	c.Click("Backup", "Choose a backup folder")
	c.enter("Folder", m.drive)
	c.finishes("Back up there")
	for _, screen := range []string{"Today", "Stock", "Purchases", "Suppliers", "Sales"} {
		c.Click(screen)
		c.Inspect("month-" + strings.ToLower(screen))
	}
	m.totals = c.textOf("#totals")
	c.quit()
	m.shop = newClickedComputer(m.t, c.Browser)
	m.shop.onScreen = m.readScreen
}

func (m *shopMonth) restore() {
	c := m.shop
	c.doubleClick()
	c.Click("Bring back my backup")
	c.enterAll("Backup folder", m.drive, "Recovery key", m.recoveryKey)
	c.choosePassphrase()
	c.Click("Bring it back", "Go to my shop", "Sales")
	if got := c.textOf("#totals"); got != m.totals {
		m.t.Errorf("the sales are %s, and were %s", got, m.totals)
	}
}
