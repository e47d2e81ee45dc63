//go:build unix

package main

import (
	"database/sql"
	"io/fs"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// TestPageCorrectsMisreadOrigins has made-up goods.
func TestPageCorrectsMisreadOrigins(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	shop := newClickedComputer(t, b)
	shop.doubleClick()
	shop.startsAlone("Corner Shop")
	shop.Click("Import a list")
	shop.chooseFile("Stock list", []byte("SKU,Name,Metal,Stone,Stone Origin\nN-1,Necklace 18 in,14K,Natural ruby,India\nN-2,Pendant 16 in,14K,Natural ruby,India\n"))
	shop.Click("Look at it")
	shop.answersUntil("Yes, sign")
	shop.Click("Yes, sign")
	shop.comesTo("Declaration")

	// Without the column, the book is as an earlier release left it.
	sure(0, filepath.WalkDir(shop.home, func(path string, entry fs.DirEntry, err error) error {
		if isBook, _ := filepath.Match(book.FilePattern, entry.Name()); isBook {
			db := sure(sql.Open("sqlite", "file:"+path+"?_pragma=busy_timeout(60000)"))
			defer db.Close()
			_, err = db.Exec(`BEGIN IMMEDIATE; DELETE FROM settings WHERE name = ?; UPDATE items SET details = '{}'; COMMIT`, string("misread items"))
		}
		return err
	}))

	shop.Click("Today")
	shop.comesTo("Correct them")
	shop.Inspect("misread-origins")
	shop.Click("Check the origin")
	shop.Check("I know that the recorded origin is true")
	shop.Click("Continue", "Today", "Correct them", "Show them")
	shop.Shows("India")
	shop.Click("Yes")
	shop.Shows("Corrected the origin of N-")
	shop.Click("Today")
	shop.Hides("Correct them", "Check the origin")
}
