//go:build unix

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

const (
	screenWordsMax = 300 // outside its tables, and a declaration's warnings
	itemActionsMax = 12
)

// shopMonth is a US jeweler on their own, and a supplier with records of its own. All is made up.
type shopMonth struct {
	t                  *testing.T
	shop, maker        *clickedComputer
	recoveryKey, drive string
	totals             string // of the sales, as backed up
	request            []byte // the workbook that was last sent to a supplier

	screens []string // of the current task, each with its words
}

// TestShopMonth plays a jeweler's tasks by clicks. With -v it prints them, and the words on each screen.
func TestShopMonth(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	m := &shopMonth{t: t, shop: newClickedComputer(t, b), maker: newClickedComputer(t, b)}
	m.shop.onScreen = m.readScreen
	for _, task := range []struct {
		name          string
		before, doing func()
	}{
		{"sample shop", nil, m.trySample},
		{"start", nil, m.start},
		{"import", nil, m.importStock},
		{"review grid, unreadable weight", nil, m.correctInGrid},
		{"buy", nil, m.buy},
		{"restock", nil, m.restock},
		{"ask a supplier", nil, func() { m.ask("Example Castings") }},
		{"answer under the wrong name", m.answerUnderWrongName, m.withdrawAnswer},
		{"lazy supplier's workbook", nil, m.importAnswer},
		{"supplier's declaration, new goods", m.makerSells, func() { m.importDeclaration("K-561", "E-300") }},
		{"supplier's declaration, goods in stock", nil, func() { m.importDeclaration("K-560", "E-200") }},
		{"make a ring", nil, m.makeRing},
		{"wrong stone: take apart", nil, m.takeApart},
		{"replace a stone", nil, m.replaceStone},
		{"size", nil, func() { m.size("B-1") }},
		{"karat after sizing", nil, func() { m.fixKarat("B-1", "10") }},
		{"wrong ring sized", func() { m.size("B-2") }, m.undoSizing},
		{"trade-in", nil, m.tradeIn},
		{"melt", nil, m.melt},
		{"refiner", nil, m.refine},
		{"sell one ring, certificate", nil, m.sellOneOfALot},
		{"wrong price", nil, m.fixPrice},
		{"wrong ring", nil, m.voidSale},
		{"return", func() { m.sell("B-3", "Customer C") }, m.takeReturn},
		{"memo", nil, m.memo},
		{"count", nil, m.count},
		{"wrong file", m.importWrongFile, m.undoImport},
		{"duplicate", m.addDuplicate, m.voidDuplicate},
		{"karat typo", nil, func() { m.fixKarat("B-3", "18") }},
		{"karat after a sale", func() { m.sell("B-2", "Customer D") }, func() { m.fixKarat("B-2", "10") }},
		{"declare for a customer", nil, func() { m.declare("For a customer") }},
		{"declare for customs", nil, func() { m.declare("For US customs") }},
		{"store's request", m.sellToStore, m.answerStore},
		{"restore", m.backUp, m.restore},
	} {
		if task.before != nil {
			task.before()
		}
		b.Opened()
		m.shop.clicks, m.shop.typed, m.screens = 0, 0, nil
		task.doing()
		t.Logf("%2d clicks, %2d fields typed: %s. Words: %s", m.shop.clicks+b.Opened(), m.shop.typed, task.name, strings.Join(m.screens, ", "))
	}
}

var (
	ofMembers = regexp.MustCompile(`(?i)\b(members?|joining)\b.{0,40}`)
	isoDay    = regexp.MustCompile(`[^-\w]20\d\d-\d\d-\d\d\b.{0,20}`)
)

// readScreen counts the words of a screen, and holds it to the limits. It passes over papers and the ways to start.
func (m *shopMonth) readScreen() {
	m.t.Helper()
	s := browsertest.Eval[struct {
		Title, Text    string
		Words, Actions int
	}](m.shop.Browser, `() => {
		const main = document.querySelector('.app main'), words = e => e.innerText.split(/\s+/).filter(w => /\w/.test(w)).length;
		if (!main || location.pathname.includes('/start/')) return {};
		const tables = [...main.querySelectorAll('table, .grid, .column, .trial, [data-advice]')].filter(table => table.checkVisibility());
		return {
			Title: main.querySelector('.hero') ? 'Item' : main.querySelector('h1').innerText, Text: main.innerText,
			Words: tables.reduce((rest, table) => rest - words(table), words(main)), Actions: main.querySelectorAll('.hero a').length,
		};
	}`)
	if s.Title == "" {
		return
	}
	if screen := fmt.Sprint(s.Title, " ", s.Words); !slices.Contains(m.screens, screen) {
		m.screens = append(m.screens, screen)
	}
	if s.Words > screenWordsMax || s.Actions > itemActionsMax {
		m.t.Errorf("%s has %d words and %d actions:\n%s", s.Title, s.Words, s.Actions, s.Text)
	}
	if found := ofMembers.FindString(s.Text); found != "" {
		m.t.Errorf("%s tells of members: %s", s.Title, found)
	}
	if found := isoDay.FindString(s.Text); found != "" {
		m.t.Errorf("%s has a second date format: %s", s.Title, found)
	}
}

// finishes answers each question with yes, until the page says that the work is done.
func (c *clickedComputer) finishes(buttons ...string) {
	c.t.Helper()
	c.Click(buttons...)
	for end := time.Now().Add(patience); !strings.HasSuffix(c.textOf("main header"), "Done"); {
		switch text := c.Text(); {
		case browsertest.Eval[bool](c.Browser, `() => [...document.querySelectorAll('main button')].some(b => b.innerText.startsWith('Yes'))`):
			if c.has("[name=tick]:not(:checked)") {
				c.press("[name=tick]:not(:checked)")
			} else {
				c.Click("Yes")
			}
		case time.Now().After(end) || c.has("#problem, [name=question]"):
			c.t.Fatalf("not done:\n%s", text)
		}
	}
}

func (c *clickedComputer) has(selector string) bool {
	return browsertest.Eval[bool](c.Browser, `selector => !!document.querySelector(selector)`, selector)
}

// does fills in a form on the goods with a stock number. A slash divides the clicks that lead to it.
func (c *clickedComputer) does(stock, form string, labelsAndValues ...string) {
	c.t.Helper()
	c.opens(stock)
	c.Click(strings.Split(form, "/")...)
	c.enterAll(labelsAndValues...)
}

func (c *clickedComputer) uploads(name string, content []byte) {
	c.t.Helper()
	c.today()
	c.Click("Import a list")
	c.clicks++
	c.Choose("Stock list", name, content)
	c.Click("Look at it")
}

// answersUntil gives the usual answers to an import's questions until the page shows a text.
func (c *clickedComputer) answersUntil(text string) {
	c.t.Helper()
	answers := continueImport(c.Browser, c, text)
	c.clicks += answers
}

func (c *clickedComputer) importsRows(rows string) {
	c.t.Helper()
	c.uploads("made-up.csv", []byte("SKU,Name,Metal,Gross Wt (g),Qty,Dia Wt,Dia Pcs,Supplier,Invoice No,Cost,Price\n"+rows))
	c.answersUntil("Yes, sign")
	c.finishes()
}

// saves returns the file behind a link.
func (c *clickedComputer) saves(link string) []byte {
	c.t.Helper()
	c.Shows(link)
	c.clicks++
	_, file := pageGet(browsertest.Eval[string](c.Browser, `text => [...document.links].find(a => a.innerText.startsWith(text)).href`, link))
	return []byte(file)
}
