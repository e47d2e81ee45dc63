//go:build unix

package main

import (
	"crypto/rand"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// memberMonth is a shop and its wholesaler, who use the page alone. Commands only check the outcome. All is made up.
type memberMonth struct {
	t               *testing.T
	net             *localnet.Net
	office          *desktop
	shop, north     *clickedComputer
	computers       []*clickedComputer
	sheet, ringLink string
}

// TestMemberMonth has the tasks that TestShopMonth cannot have. It prints their clicks with -v.
func TestMemberMonth(t *testing.T) {
	b := browsertest.New(t)
	options := localnet.Options{OpenTrade: !shoptest.IsConfidential(1)}
	m := &memberMonth{t: t, net: pageLedgerWith(t, 1, options)}
	m.office = officeOf(t, m.net)
	for range 4 {
		m.computers = append(m.computers, newClickedComputer(t, b))
	}
	m.shop, m.north = m.computers[0], m.computers[1]
	counter, laptop := m.computers[2], m.computers[3]
	for _, task := range []struct {
		name string
		play func()
	}{
		{"invite, admit, join, first certificate", m.join},
		{"the wholesaler, a member already, gets the shop's card", m.meet},
		{"import 71 loose stones", m.importStones},
		{"import rings, studs and chains", m.importJewelry},
		{"40 stones on one invoice, both sides", m.invoice},
		{"memo: 25 out, 20 back, 5 sold, both sides", m.memo},
		{"a non-member's stone, melee and invoice", m.buyOutside},
		{"12 melee out of a parcel", m.takeMelee},
		{"ring of stone, melee and metal", m.makeRing},
		{"the login ends overnight", m.loginEnds},
		{"outside setter: a ring comes back lighter", m.polish},
		{"outside setter: stone and mounting come back as one ring", m.setOutside},
		{"sell, make a certificate", m.sell},
		{"repair", m.repair},
		{"ring stolen, offered elsewhere, then found", m.loseAndFind},
		{"the customer resells it to another member", m.resell},
		{"correct a grade", m.correct},
		{"accepted the wrong invoice", m.returnForCredit},
		{"node unreachable", m.sellOffline},
		{"clerk comes, leaves", func() { m.shop.today(); addSecondComputer(m.shop, counter) }},
		{"laptop lost", func() { recoverBySheet(laptop, m.sheet) }},
		{"a second business on one computer", func() { joinAcrossRestarts(laptop, m.office) }},
	} {
		task.play()
		clicks, typed := b.Opened(), 0
		for _, c := range m.computers {
			clicks, typed = clicks+c.clicks, typed+c.typed
			c.clicks, c.typed = 0, 0
		}
		t.Logf("%3d clicks, %2d fields typed: %s", clicks, typed, task.name)
	}
}

// today goes to the computer's own tab.
func (c *clickedComputer) today() { c.Open(c.address) }

func (c *clickedComputer) enterAll(labelsAndValues ...string) {
	c.t.Helper()
	for i := 0; i < len(labelsAndValues); i += 2 {
		c.enter(labelsAndValues[i], labelsAndValues[i+1])
	}
}

func (c *clickedComputer) finds(text string) {
	c.t.Helper()
	c.today()
	c.enter("Find", text)
	c.Click("Find")
}

// opens goes to the page of the goods with a stock number.
func (c *clickedComputer) opens(stock string) {
	c.t.Helper()
	c.finds(stock)
	c.Click(browsertest.Eval[string](c.Browser, `stock => [...document.querySelectorAll('tbody tr')]
		.find(row => row.querySelector('.no').innerText === stock).querySelector('th a').innerText`, stock))
}

// awaits reloads Today until another business's news is on it.
func (c *clickedComputer) awaits(text string) {
	c.t.Helper()
	for end := time.Now().Add(patience); time.Now().Before(end); {
		if c.today(); strings.Contains(c.Text(), text) {
			return
		}
	}
	c.Shows(text)
}

// says returns the output of a command that only reads.
func (c *clickedComputer) says(args ...string) string {
	c.t.Helper()
	out, err := c.command(args...).Output()
	if err != nil {
		c.t.Fatalf("custody %v: %v", args, err)
	}
	return string(out)
}

// hasInStock counts the lines in stock whose cell in column starts with prefix.
func (c *clickedComputer) hasInStock(column, prefix string, want int) {
	c.t.Helper()
	list := c.says("list", "--state", "in-stock", "--csv")
	rows := sure(csv.NewReader(strings.NewReader(strings.TrimPrefix(list, "\ufeff"))).ReadAll())
	at, got := slices.Index(rows[0], column), 0
	if at < 0 {
		c.t.Fatalf("no column %q in %q", column, rows[0])
	}
	for _, row := range rows[1:] {
		if strings.HasPrefix(row[at], prefix) {
			got++
		}
	}
	if got != want {
		c.t.Errorf("%d lines in stock have %s %q, want %d:\n%s", got, column, prefix, want, list)
	}
}

func inDays(n int) string { return time.Now().AddDate(0, 0, n).Format(time.DateOnly) }

func (m *memberMonth) join() {
	c := m.shop
	c.doubleClick()
	m.sheet = c.joins(m.office, "Corner Shop")
	c.addsStone("C-1")
	c.Click("Diamond", "Print", "Make it", "Open")
	c.Shows("Corner Shop", "0.72 ct")
	if c.clicks+c.typed > 20 {
		m.t.Errorf("%d clicks and %d fields are more than 20", c.clicks, c.typed)
	}
	c.keepsSecrets(m.sheet)
}

func (m *memberMonth) meet() {
	m.shop.today()
	m.shop.Click("My card")
	card := browsertest.Eval[string](m.shop.Browser, `() => document.getElementById('card').value`)
	member := newPageDealer(m.t, m.net, 0, "North Gems")
	m.north.home = member.home
	m.north.env = append(member.env, "CUSTODY_PASSPHRASE_FILE=passphrase")
	m.north.doubleClick()
	m.north.Click("Add a dealer")
	m.north.enter("The dealer's card", card)
	m.north.Click("Save")
}

func (c *clickedComputer) imports(list string) {
	c.t.Helper()
	c.today()
	c.Click("Import a list")
	c.clicks++
	c.Choose("Stock list", "made-up.csv", []byte(list))
	c.pick("How the new goods", "already in stock")
	c.Click("Look at it")
	c.answersUntil("Yes, sign")
	c.Click("Yes")
	c.comesTo("Back to today")
}

func (m *memberMonth) importStones() {
	list := "Stock,Shape,Carat,Color,Clarity,Type,Price,Origin\n"
	for i := range 71 {
		shape := "Pear"
		if i < 40 {
			shape = "Round"
		} else if i < 65 {
			shape = "Oval"
		}
		list += fmt.Sprintf("N-%d,%s,0.%d,G,VS1,Natural,1000 USD,Botswana\n", 100+i, shape, 25+i)
	}
	m.north.imports(list)
	m.north.hasInStock("stock number", "N-1", 71)
}

func (m *memberMonth) importJewelry() {
	m.shop.imports(`SKU,Category,Description,Metal,Gross Weight,Price
J-1,Ring,Plain band,14k gold,4.1 g,600 USD
J-2,Earrings,Ball studs,14k gold,1.8 g,250 USD
J-3,Chain,Curb chain,sterling silver,12 g,90 USD
`)
	m.shop.hasInStock("stock number", "J-", 3)
}

func (m *memberMonth) ship(shape, kind, until string) {
	c := m.north
	c.finds(shape)
	c.press("#select-all")
	c.Click("Send to a dealer")
	c.pick("As", kind)
	c.enter("Dealer", "Corner Shop")
	if until != "" {
		c.enter("Due back", until)
	}
	c.Click("Continue", "Sign and send")
	c.comesTo("See the shipment")
}

func (c *clickedComputer) acceptsShipment(total string) {
	c.t.Helper()
	c.awaits("Look and answer")
	c.awaits(total)
	c.Click("Look and answer", "Accept the selected lines")
	if strings.Contains(c.Text(), "You buy these goods") {
		c.Shows(total)
		c.Click("Yes")
	}
	c.comesTo("See the shipment")
}

func (m *memberMonth) invoice() {
	m.ship("round", "sale", "")
	m.shop.acceptsShipment("40,000")
	m.north.hasInStock("stock number", "N-1", 31)
	if bought := m.shop.says("purchases"); strings.Count(bought, "from North Gems, 1000 USD, invoice INV-0001") != 40 {
		m.t.Errorf("want 40 purchases on one invoice:\n%s", bought)
	}
}

func (m *memberMonth) memo() {
	m.ship("oval", "memo", inDays(14))
	m.shop.acceptsShipment("25,000")
	m.shop.Click("See the shipment")
	for range 5 {
		m.shop.press("[name=line]:not(:checked)")
	}
	m.shop.Click("Keep selected, return the rest", "Yes")
	m.north.awaits("Look and answer")
	m.north.Click("Look and answer", "Agree", "Yes")
	m.shop.awaits("49 items in stock")
	m.shop.hasInStock("clarity", "VS1", 45)
	m.north.hasInStock("stock number", "N-1", 26)
}

func (m *memberMonth) buyOutside() {
	c := m.shop
	for _, goods := range [][]string{
		{"Carat", "1.05", "Your stock", "D-1", "Shape", "cushion", "Color", "F", "Mined in", "Canada", "Cost", "$3,000"},
		{"Carat", "4", "Your stock", "MEL", "Shape", "round", "Stones, if", "200", "Mined in", "Botswana", "Cost", "$2,400"},
	} {
		c.today()
		c.Click("Add goods", "Loose stones")
		c.enterAll(append(goods, "Bought from", "Example Supplier", "Invoice", "INV-5501")...)
		c.pick("Natural or grown", "natural")
		c.pick("How", "bought from a supplier")
		c.chooseFile("Copy of the invoice", []byte("a made-up copy"))
		c.Click("Sign and add")
	}
	c.opens("D-1")
	c.Click("Add a document")
	c.pick("Kind of document", "invoice")
	c.chooseFile("The document", []byte("a made-up invoice"))
	c.press("[value=origin]")
	c.enterAll("Issued by", "Example Supplier", "Its number", "INV-5501", "Mining countries", "Canada")
	c.Click("Sign")
	c.Shows("Done")
	wantText(m.t, c.says("files", "-o", "json"), book.File{Data: []byte("a made-up copy")}.SHA256())
	wantText(m.t, c.says("purchases"), "Example Supplier", "INV-5501", "3000")
}

func (m *memberMonth) takeMelee() {
	c := m.shop
	c.opens("MEL")
	c.Click("Bench work", "Take some out")
	c.enterAll("How many", "12", "Stock number for", "MEL-A")
	c.Click("Continue", "Yes")
	wantText(m.t, c.says("list"), "188 round diamonds 3.76 ct", "12 round diamonds 0.24 ct")
}

func (m *memberMonth) makeRing() {
	c := m.shop
	c.opens("D-1")
	c.Click("Bench work")
	c.enterAll("Other parts", "MEL-A", "Metal that is not", "gold 18k 4.09g", "What you call it", "halo ring", "Your stock", "R-1", "Price", "$8,900")
	c.Inspect("month-make")
	c.Click("Continue", "Yes")
	wantText(m.t, c.says("lineage", "R-1"), "4.348 g", "mined in CA", "mined in BW", "gold unknown")
}

// loginEnds leaves the computer as a night does: the key locked, and the stored login past its end.
func (m *memberMonth) loginEnds() {
	c := m.shop
	c.Click("Lock the key", "Lock it")
	c.quit()
	path := sure(filepath.Glob(filepath.Join(c.home, "profiles", "*", "key")))[0]
	key := sure(sure(keyfile.Read(path)).Open([]byte(pagePassphrase)))
	ended := sure(login.New(m.net.LedgerID(), key.Party, key.Private, time.Now().Add(-time.Hour), rand.Reader))
	sure(0, account.SaveLogin(c.home, m.net.LedgerID(), key.Private.Public().ID(), ended))
	c.doubleClick()
	c.comesTo("Your key is locked")
	c.Click("Unlock it", "Continue")
	c.enter("Passphrase", pagePassphrase)
	c.Click("Unlock", "Today")
	c.Hides("not up to date")
}

func (m *memberMonth) giveToSetter(stock, with string) {
	c := m.shop
	c.opens(stock)
	c.Click("Bench work", "Give to a setter")
	c.enterAll("Setter or", "Example Setter", "Due back", inDays(7))
	if with != "" {
		c.enter("What goes with it", with)
		c.Inspect("month-setter")
	}
	c.Click("Continue", "Yes", "Today")
	c.Shows("Example Setter", "until")
}

func (m *memberMonth) polish() {
	c := m.shop
	m.giveToSetter("R-1", "")
	c.Click("It is back")
	c.enter("Weight now", "4.5g")
	c.Click("Sign")
	c.Shows("A gain is no loss")
	c.enter("Weight now", "4.30g")
	c.Click("Sign")
	c.Shows("0.048 g lighter", "only metal was lost", "count them")
	c.Inspect("month-loss")
	c.Click("Yes", "Halo ring")
	c.Shows("0.048 g of metal lost", "Canada", "Botswana")
	c.Inspect("month-ring")
	wantText(m.t, c.says("lineage", "R-1"), "piece, 4.3 g", "1.05 ct", "0.24 ct", "gold unknown")
}

func (m *memberMonth) setOutside() {
	c := m.shop
	c.Click("Today", "Add goods", "Metal")
	c.pick("How", "trade-in")
	c.enterAll("Metal and weight", "gold 14k 3g", "Your stock", "M-1")
	c.Click("Sign and add")
	c.finds("round 0.25 VS1")
	stone := c.textOf("tbody .no") // the invoice's first
	m.giveToSetter(stone, "M-1")
	c.opens(stone)
	c.Click("Back in a new piece")
	c.enterAll("Your other goods", "M-1", "Weight now", "1.9dwt", "What you call it", "solitaire", "Your stock", "R-2")
	c.Inspect("month-set-outside")
	c.Click("Continue")
	c.Shows("0.061 dwt lighter")
	c.Click("Yes", "Today")
	c.Hides("Example Setter")
	wantText(m.t, c.says("show", "R-2"), "2.95", "mined in Botswana", "M-1")
}

func (m *memberMonth) sell() {
	c := m.shop
	c.opens("R-1")
	c.Click("Sell")
	c.enter("Customer", "A Customer")
	c.Click("Continue")
	c.comesTo("A Customer for")
	c.Click("Yes", "Print certificate", "Open")
	c.Shows("Corner Shop", "A Customer", "4.30 g", "Canada")
	m.ringLink = browsertest.Eval[string](c.Browser, `() => document.querySelector('a').href`)
	if sales := c.says("sales", "--csv"); strings.Count(sales, "A Customer") != 1 {
		m.t.Errorf("want one sale:\n%s", sales)
	}
	m.scanCertificate("This record is genuine", "12 natural diamonds", "Botswana", "4.30")
	c.Hides("200 ")
}

// scanCertificate opens the customer's page of the ring.
func (m *memberMonth) scanCertificate(want ...string) {
	m.t.Helper()
	path := strings.SplitN(m.ringLink, "/", 4)[3]
	for end := time.Now().Add(patience); time.Now().Before(end); { // the browser may keep an answer for a few seconds
		if m.shop.Open("http://" + m.net.Nodes()[0].HTTPAddress + "/" + path); strings.Contains(m.shop.Text(), want[0]) {
			break
		}
	}
	m.shop.Shows(want...)
}

func (m *memberMonth) repair() {
	c := m.shop
	c.opens("R-1")
	c.Click("Take in for repair", "Sign", "Halo ring", "Bench work", "Add to the piece")
	c.enter("Metal that is not", "gold 18k 0.2g")
	c.Click("Continue", "Yes")
	c.hasInStock("stock number", "R-1", 0)
	c.Click("Halo ring")
	c.Inspect("month-repair")
	c.Click("Hand back", "Sign")
	c.Shows("back to A Customer")
}

func (m *memberMonth) offerRing() {
	c := m.north
	c.today()
	c.Click("Add goods")
	c.pick("How it", "trade-in")
	c.enterAll("Its certificate", m.ringLink, "Metal", "gold 18k", "Total weight", "4.5g", "Stones, if", "diamond", "Your stock", "T-1")
	c.pick("Natural or grown", "natural")
	c.Click("Continue")
}

func (m *memberMonth) loseAndFind() {
	c := m.shop
	c.opens("R-1")
	c.Click("Report lost or stolen")
	c.pick("What happened", "stolen")
	c.Click("Sign")
	m.scanCertificate("Reported stolen")
	m.offerRing()
	m.north.Shows("are reported stolen")
	m.north.Inspect("month-stolen")
	m.north.Click("No, go back")
	m.north.hasInStock("stock number", "T-1", 0)
	c.opens("R-1")
	c.Click("Report found", "Sign")
	m.scanCertificate("No theft")
}

func (m *memberMonth) resell() {
	c := m.north
	m.offerRing()
	c.Hides("stolen")
	c.Click("Yes")
	c.opens("T-1")
	c.Shows("earlier record", "Not known", "also names Botswana and Canada")
	c.Hides("ined in", "A Customer")
	c.Inspect("month-trade-in")
	var sold, bought struct {
		ID      string `json:"item"`
		Earlier string `json:"earlier_item"`
	}
	sure(0, json.Unmarshal([]byte(m.shop.says("show", "R-1", "-o", "json")), &sold))
	sure(0, json.Unmarshal([]byte(c.says("show", "T-1", "-o", "json")), &bought))
	if bought.Earlier == "" || bought.Earlier != sold.ID {
		m.t.Errorf("the trade-in refers to %q, want %q", bought.Earlier, sold.ID)
	}
}

func (m *memberMonth) correct() {
	c := m.shop
	c.opens("C-1")
	c.Click("Fix a mistake")
	c.enter("Color", "H")
	c.Inspect("month-correct")
	c.Click("Continue", "Yes")
	wantText(m.t, c.says("list"), "0.72 ct H")
}

func (m *memberMonth) returnForCredit() {
	m.ship("pear", "sale", "")
	m.shop.acceptsShipment("6,000")
	m.shop.finishes("See the shipment", "Return all for credit")
	m.north.awaits("RET-")
}

func (m *memberMonth) sellOffline() {
	c, node := m.shop, m.net.Nodes()[0]
	c.does("J-1", "Sell", "Customer", "Customer D")
	node.Kill()
	c.Click("Continue")
	c.comesTo("Customer D")
	c.Click("Yes")
	c.comesTo("waits in your book")
	sure(0, node.Start())
	sure(0, node.WaitReady(m.t.Context()))
	for end := time.Now().Add(patience); strings.Contains(c.says("sales", "-o", "json"), `"queued"`); c.today() {
		if time.Now().After(end) {
			m.t.Fatal("the sale still waits")
		}
	}
	wantText(m.t, c.says("sales"), "Customer D")
}
