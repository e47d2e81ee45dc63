package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// counter is a dealer's own browser. It counts clicks; a tick and the choice of a field are one each.
type counter struct {
	*browsertest.Browser
	*pageDealer
	clicks int
}

func (c *counter) click(texts ...string) {
	c.t.Helper()
	for _, text := range texts {
		c.Click(text)
		checkNoCommandLine(c.t, c.Text())
		c.clicks++
	}
}

func (c *counter) fill(label, value string) {
	c.t.Helper()
	c.Fill(label, value)
	c.clicks++
}

func (c *counter) tick(labels ...string) {
	c.t.Helper()
	for _, label := range labels {
		if !browsertest.Eval[bool](c.Browser, `label => {
			const box = [...document.querySelectorAll('label')].find(l => l.textContent.trim() === label);
			box?.click();
			return Boolean(box);
		}`, "Select "+label) {
			c.t.Fatalf("there is no box for %s:\n%s", label, c.Text())
		}
		c.clicks++
	}
}

// took returns the clicks since the last call.
func (c *counter) took() int {
	clicks := c.clicks
	c.clicks = 0
	return clicks
}

// TestShipments trades an invoice and a memo in two browsers. All goods and names are made up.
func TestShipments(t *testing.T) {
	t.Parallel()
	sellerWindow, buyerWindow := browsertest.New(t), browsertest.New(t)
	n := pageLedger(t, 3)
	seller := &counter{Browser: sellerWindow, pageDealer: newPageDealer(t, n, 0, "North Gems")}
	buyer := &counter{Browser: buyerWindow, pageDealer: newPageDealer(t, n, 1, "Corner Shop")}
	stockUp(seller.pageDealer)
	seller.says(`contact add "Corner Shop" %s`, buyer.author.Party())
	seller.open("--passphrase-file=passphrase")
	buyer.open("--passphrase-file=passphrase")

	tradeInvoice(t, seller, buyer)
	tradeMemo(t, seller, buyer)

	sold, bought := amounts(seller.pageDealer, "sales", "price"), amounts(buyer.pageDealer, "purchases", "cost")
	if len(sold) != 39+5 || !slices.Equal(sold, bought) {
		t.Errorf("the books differ:\nsold   %v\nbought %v", sold, bought)
	}
}

func stockUp(d *pageDealer) {
	list := "Stock,Shape,Carat,Color,Clarity,Origin,Price/ct\n"
	for i := range 65 {
		stock, shape := fmt.Sprint("S-", i+1), "Oval"
		if i >= 40 {
			stock, shape = fmt.Sprint("M-", i-39), "Pear"
		}
		list += fmt.Sprintf("%s,%s,0.%d,G,VS1,Botswana,%d.33\n", stock, shape, 31+i, 2100+7*i)
	}
	d.file("stock.csv", list)
	d.says("import stock.csv --nature natural --currency USD --acquired stock-before-joining")
	var photo bytes.Buffer
	sure(0, png.Encode(&photo, image.NewGray(image.Rect(0, 0, 64, 64))))
	d.file("photo.png", photo.String())
	d.says("label S-1 --photo photo.png --name %q", "<b>bold</b> oval")
	d.files("S-1", "a made-up report", `--kind grading-report --issuer "Example Lab" --number 1001 --claims identity`)
}

func tradeInvoice(t *testing.T, seller, buyer *counter) {
	seller.Open(seller.Address + "stock?q=oval")
	seller.Check("Select all")
	seller.clicks++
	seller.click("Send to a dealer")
	seller.Inspect("shipment-form")
	seller.fill("Dealer", "Corner Shop")
	seller.fill("Price", "")
	seller.click("Continue")
	seller.Shows("Correct S-1 below", "Enter a price; your asking price is 2100.33 USD/ct")
	seller.fill("Price", "2100.33/ct")
	seller.click("Continue")
	seller.Shows("Send invoice INV-0001 to Corner Shop: 40 lines", "Send document.pdf (grading report)")
	seller.Inspect("shipment-review")
	seller.click("Sign and send")
	sellerClicks := seller.took()
	seller.click("Print")
	seller.Shows("Invoice INV-0001", "S-40")
	seller.took()

	buyer.looksFor(buyer.Browser, "Invoice INV-0001 from North Gems")
	buyer.Inspect("shipment-today")
	buyer.click("Look and answer")
	buyer.Shows("2100.33 USD/ct", "ined in Botswana, according to the seller", ".pdf is the grading report on the ledger", "<b>bold</b> oval")
	buyer.Hides("document.pdf") // a file's own name could name the seller's supplier
	buyer.Inspect("shipment-incoming")
	buyer.tick("S-40")
	buyer.click("Accept the selected lines", "Yes")
	buyer.Shows("Accepted invoice INV-0001", "39 lines")
	buyerClicks := buyer.took()
	t.Logf("40 stones on one invoice: %d clicks to send, %d to accept all but one", sellerClicks, buyerClicks)
	if sellerClicks > 10 || buyerClicks > 4 {
		t.Error("that is more than 10 and 4")
	}
	seller.looksFor(seller.Browser, "Corner Shop declined S-40")
	buyer.click("See the shipment", "Declare origin")
	buyer.Shows("39")
	buyer.took()
}

func tradeMemo(t *testing.T, seller, buyer *counter) {
	seller.Open(seller.Address + "stock?q=pear")
	seller.Check("Select all")
	seller.clicks++
	seller.click("Send to a dealer")
	seller.fill("Dealer", "Corner Shop")
	seller.click("Continue", "Sign and send", "See the shipment", "Undo sending", "Yes") // as a sale, by mistake
	seller.Shows("Withdrew invoice", "25 lines")
	seller.click("Backup")
	seller.Inspect("backup")
	(&pageDealer{t: t, Address: seller.Address + "backup"}).looksFor(seller.Browser, "Your book was backed up on")
	seller.took()

	seller.Open(seller.Address + "stock?q=pear")
	seller.Check("Select all")
	seller.clicks++
	seller.click("Send to a dealer")
	seller.fill("As", "memo")
	seller.fill("Dealer", "Corner Shop")
	seller.click("Continue")
	seller.Shows("Not done", "last day") // an ordinary mistake, which keeps what was typed
	seller.fill("Due back", time.Now().AddDate(0, 0, 30).Format(time.DateOnly))
	seller.click("Continue", "Sign and send")

	buyer.looksFor(buyer.Browser, "Memo MEMO-0001 from North Gems")
	buyer.click("Look and answer", "Accept the selected lines", "See the shipment")
	buyer.tick("M-1", "M-2", "M-3", "M-4", "M-5")
	buyer.Inspect("shipment-memo")
	buyer.click("Keep selected, return the rest", "Yes")

	seller.looksFor(seller.Browser, "5 kept, 20 returning")
	seller.click("Look and answer")
	seller.Shows("Corner Shop sends back 20 lines and keeps 5 lines")
	seller.click("Agree", "Yes")
	seller.Shows("20 lines back in your stock", "5 lines sold on invoice")

	// The buyer has agreed to these prices, so its page accepts the title by itself.
	(&pageDealer{t: t, Address: buyer.Address + "shipments"}).looksFor(buyer.Browser, "5 sold, 20 returned")
	buyer.Inspect("shipment-list")
	clicks := seller.took() + buyer.took()
	if t.Logf("a memo of 25, 20 returned and 5 kept: %d clicks in all", clicks); clicks > 30 {
		t.Error("that is more than 30")
	}
}

// amounts returns the item, invoice and amount of each trade that a command lists, sorted.
func amounts(d *pageDealer, command, field string) (all []string) {
	var walk func(any)
	walk = func(value any) {
		switch v := value.(type) {
		case []any:
			for _, element := range v {
				walk(element)
			}
		case map[string]any:
			if amount, ok := v[field].(string); ok && strings.HasSuffix(amount, " USD") {
				all = append(all, fmt.Sprint(v["item"], v["invoice"], " ", amount))
			}
			for _, element := range v {
				walk(element)
			}
		}
	}
	var listed any
	sure(0, json.Unmarshal([]byte(d.says("%s -o json", command)), &listed))
	walk(listed)
	slices.Sort(all)
	return all
}
