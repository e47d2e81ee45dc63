//go:build unix

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// TestShopAlone follows a shop without an association, by clicks. Its goods and names are made up.
func TestShopAlone(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	lost := newClickedComputer(t, b)
	lost.doubleClick()
	recoveryKey := lost.startsAlone("Corner Shop")
	lost.Click("Import a list")
	lost.chooseFile("Stock list", []byte("SKU,Name,Metal,Gross Wt (g),Dia Wt,Dia Pcs,Supplier\n"+
		"R-1,Halo ring,18K,4.5,1.00,8,Example Makers\nR-2,Eternity ring,14K,3.5,0.50,12,Example Makers\n"))
	lost.Click("Look at it")
	lost.answersUntil("Yes, sign")
	lost.Click("Yes, sign", "Declaration")
	lost.comesTo("By material and origin")
	if t.Logf("%d clicks to a declaration", lost.clicks); lost.clicks > 12 {
		t.Errorf("%d clicks to a declaration, want at most 12", lost.clicks)
	}
	if found := lost.filesWith(recoveryKey); found != nil {
		t.Errorf("the recovery key is in %v", found)
	}

	drive := t.TempDir()
	lost.Click("Today")
	lost.comesTo("Choose a backup folder")
	lost.Click("Choose a backup folder")
	lost.enter("Folder", `"`+drive+`"`)
	lost.Click("Back up there", "Backup")
	lost.Shows(drive)
	lost.Hides("association")
	lost.Inspect("own-backup")

	lost.Click("Suppliers", "Type an answer for gold")
	lost.pick("Source", "recycled")
	lost.chooseFile("The supplier's letter", []byte("A made-up letter."))
	lost.Click("Look at it", "Record 2 origins", "Stock", "Sell")
	lost.enter("Customer", "Customer A")
	lost.enter("Price", "2900")
	lost.Click("Continue", "Yes")
	lost.Shows("Sold")
	declared := lost.declaredOrigins()
	wantText(t, strings.ToLower(declared), "recycled")
	lost.quit()

	shop := newClickedComputer(t, b)
	shop.doubleClick()
	shop.Click("Bring back my backup")
	newest := sure(os.ReadFile(sure(backup.List(drive))[0].Path))
	sure(0, os.WriteFile(filepath.Join(drive, "cut.custody-backup"), newest[:10], 0o600))
	shop.enter("Backup folder", drive)
	shop.enter("Recovery key", recoveryKey)
	shop.choosePassphrase()
	shop.Click("Bring it back")
	shop.Shows("cut.custody-backup")
	shop.Click("Go to my shop")
	shop.Click("Sales")
	shop.Shows("Customer A")
	shop.quit()

	book := sure(filepath.Glob(account.ProfileDir(shop.home, "*/book-*.sqlite")))[0]
	sure(0, os.Rename(book, book+".away"))
	shop.doubleClick()
	shop.comesTo("is missing on this computer")
	shop.Click("Backup")
	shop.Shows("Go on with the records as they are")
	shop.Click("Bring back my backup")
	shop.chooseFile("Backup file", newest)
	shop.enter("Recovery key", recoveryKey)
	shop.choosePassphrase()
	shop.Click("Bring it back", "Go to my shop", "Sales")
	shop.Shows("Customer A")
	shop.quit()
	stopOwnNodes(shop.home)
	sure(0, os.RemoveAll(filepath.Dir(book)))

	closedFor(shop.home, 4)
	shop.doubleClick()
	shop.comesTo("Enter today's date")
	shop.Click("Enter today's date")
	shop.enter("Today's date", time.Now().Format(time.DateOnly))
	shop.Click("Go on")
	if restored := shop.declaredOrigins(); restored != declared {
		t.Errorf("the new computer declares\n%s\nwant\n%s", restored, declared)
	}

	shop.joinsWithStock("Corner Shop")
	if carried := shop.declaredOrigins(); carried != declared {
		t.Errorf("the member declares\n%s\nwant\n%s", carried, declared)
	}
}

// startsAlone goes from the first page to the shop's, and returns the recovery key.
func (c *clickedComputer) startsAlone(name string) string {
	c.t.Helper()
	c.Inspect("start")
	c.Click("Start on my own")
	c.enter("Legal name", name)
	c.enter("Country", "United States")
	c.choosePassphrase()
	c.Click("Start my records")
	c.Hides("ssociation", "Nodes")
	key := c.textOf(".recovery code")
	c.clicks++ // Print
	c.press("[name=printed]")
	c.Click("Continue")
	c.address = browsertest.Eval[string](c.Browser, `() => document.baseURI`)
	return key
}

// declaredOrigins returns the table of materials and origins in a declaration of all stock.
func (c *clickedComputer) declaredOrigins() string {
	c.t.Helper()
	c.Click("Declaration")
	c.comesTo("By material and origin")
	return c.textOf("main table.rows")
}

// TestShopAloneWithoutBook goes from a damaged book, which is then moved away, to a new one.
func TestShopAloneWithoutBook(t *testing.T) {
	t.Parallel()
	shop := newClickedComputer(t, browsertest.New(t))
	shop.doubleClick()
	shop.startsAlone("Corner Shop")
	shop.quit()

	book := sure(filepath.Glob(account.ProfileDir(shop.home, "*/book-*.sqlite")))[0]
	editFile(book, func(content []byte) { clear(content[len(content)/2:][:12<<10]) })
	shop.doubleClick()
	shop.comesTo("is damaged")
	shop.quit()

	sure(0, os.Rename(book, book+".away"))
	shop.doubleClick()
	shop.comesTo("is missing on this computer")
	shop.Click("Backup", "Go on with the records as they are", "Go on")
	shop.comesTo("Choose a backup folder")
	shop.Hides("is missing on this computer")
}
