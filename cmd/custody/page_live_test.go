//go:build unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// becomes waits until a JavaScript condition holds on the open page.
func becomes(t *testing.T, b *browsertest.Browser, condition string) {
	t.Helper()
	end := time.Now().Add(patience)
	for tick := time.Tick(100 * time.Millisecond); !browsertest.Eval[bool](b, "() => Boolean("+condition+")"); <-tick {
		if time.Now().After(end) {
			t.Fatalf("%s does not hold:\n%s", condition, browsertest.Eval[string](b, `() => document.body.innerText`))
		}
	}
}

func hasText(id, text string) string {
	return fmt.Sprintf("document.getElementById(%q).innerText.includes(%q)", id, text)
}

// TestOpenPageStaysCurrent never reloads the first page. All goods are made up.
func TestOpenPageStaysCurrent(t *testing.T) {
	t.Parallel()
	b, n := browsertest.New(t), pageLedger(t, 1)
	node := n.Nodes()[0]
	shop, north := newPageDealer(t, n, 0, "Corner Shop"), newPageDealer(t, n, 0, "North Gems")
	north.registers("N-1", "--carat 0.77 --nature natural")
	north.registers("N-2", "--carat 0.88 --nature natural")
	shop.registers("C-1", "--carat 0.5 --nature natural")
	shop.says("send C-1 --mode sale --to %s", north.author.Party())
	shop.says("lock")
	shop.open()
	shop.looksFor(b, "Sent, not answered")
	browsertest.Eval[bool](b, `() => (window.stays = true, document.getElementById('q').focus(), true)`)
	b.Type("half typed")

	north.says("send N-1 --mode sale --to %s", shop.author.Party())
	north.says("decline %s --yes", shop.id("C-1"))
	becomes(t, b, hasText("content", "0.77 ct")+" && "+hasText("arrivals", "declined C-1")+" && document.title.startsWith('(1) ')")
	b.Shows("Today 1", "waits for your answer")

	node.Kill()
	becomes(t, b, hasText("current", "knew last"))
	sure(0, node.Start())
	sure(0, node.WaitReady(t.Context()))
	becomes(t, b, "!"+hasText("current", "knew last"))
	north.says("send N-2 --mode sale --to %s", shop.author.Party())
	becomes(t, b, hasText("content", "0.88 ct"))
	if !browsertest.Eval[bool](b, `() => window.stays && document.activeElement.value === 'half typed'`) {
		t.Error("the page was reloaded, or has lost the focus or the text")
	}

	// An offer that is withdrawn stays until the person asks, so that no other button takes its place.
	north.says("withdraw N-1")
	becomes(t, b, hasText("news", "Show what is new"))
	b.Shows("0.77 ct")

	if _, page := shop.post("do/unlock", ""); !strings.Contains(page, "Passphrase") {
		t.Error("the open page has unlocked the key")
	}
}

func TestOpenPageOutlastsItsLogin(t *testing.T) {
	t.Parallel()
	b, n := browsertest.New(t), pageLedger(t, 1)
	shop := newPageDealer(t, n, 0, "Corner Shop")
	shop.says("lock")
	sure(0, os.RemoveAll(filepath.Join(shop.home, "logins")))
	shop.open()
	b.Open(shop.Address + "do/add?kind=stone")
	b.Fill("Carat", "0.72")
	becomes(t, b, hasText("current", "Your key is locked"))
	shop.types("login")
	becomes(t, b, "!"+hasText("current", "locked")+" && document.getElementById('f-carat').value === '0.72'")
}

// TestLongWorkShowsProgress holds the node, so that work takes long.
func TestLongWorkShowsProgress(t *testing.T) {
	t.Parallel()
	b, n := browsertest.New(t), pageLedger(t, 1)
	node, shop := n.Nodes()[0], newPageDealer(t, n, 0, "Corner Shop")
	shop.stone("D-1")
	shop.open("--passphrase-file=passphrase")
	defer node.Signal(syscall.SIGCONT)
	for _, scripts := range []bool{true, false} {
		b.Scripts(scripts)
		sure(0, node.Signal(syscall.SIGSTOP))
		b.Open(shop.Address + "declare")
		sure(0, node.Signal(syscall.SIGCONT))
		b.Shows("1 item with 1 material")
		if path := browsertest.Eval[string](b, `() => location.pathname`); !strings.Contains(path, "/wait/") {
			t.Errorf("the declaration came at %s, without a page of progress", path)
		}
	}
}

// TestOriginChart compares the chart with goods whose weights are known, and follows it to a request.
func TestOriginChart(t *testing.T) {
	t.Parallel()
	b, shop := browsertest.New(t), newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	shop.file("list.csv", "SKU,Name,Metal,Gross Wt (g),Dia Wt,Dia Pcs\nR-1,Halo ring,18K,4.2,1.00,8\nB-1,Plain band,18K,8,,\n")
	shop.says("import list.csv --nature natural --confirm-materials --supplier Harbour")
	shop.registers("D-1", "--carat 3 --nature natural --origin CA")
	shop.open("--passphrase-file=passphrase")
	b.Open(shop.Address)
	becomes(t, b, hasText("content", "1 of 3 items"))
	b.Unfold()
	b.Shows("Stated: 3 ct (75%)", "Unknown: 1 ct (25%)", "Ask about 2 items")
	b.Click("Ask about 1 item")
	b.Shows("Only natural polished diamond", "Diamond in 1 item", "Not asked yet")
	b.Hides("Gold")
	b.Click("Ask Harbour")
	b.Shows("is about 1 item")
	b.Open(shop.Address + "declare")
	b.Shows("Not fully screened until you choose a customs destination.")
	shop.registers("D-2", "--carat 1 --nature natural --origin RU")
	b.Open(shop.Address)
	becomes(t, b, hasText("content", "Russia is a recorded origin in 1 item."))
}
