//go:build unix

package main

import (
	"bufio"
	"encoding/json"
	"io"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/feed"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// backUpLedger backs up a ledger's only node, and returns what takes the ledger back to that backup.
func backUpLedger(t *testing.T, n *localnet.Net) (goBack func()) {
	node, backup := n.Nodes()[0], filepath.Join(t.TempDir(), "backup")
	custodydOf(t, node, "backup", "-c", node.ConfigPath(), "--to", backup)
	return func() {
		node.Kill()
		sure(0, node.Wipe())
		custodydOf(t, node, "restore", "-c", node.ConfigPath(), "--from", backup, "--accept-loss")
		sure(0, n.Start(t.Context()))
	}
}

func TestDoubleSaleIsNamed(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	shop := newPageDealer(t, n, 0, "North Gems")
	shop.registers("N-10", "--carat 1.05 --nature natural")
	goBack := backUpLedger(t, n)

	// Two copies of the computer sell the stone, each in another history. Then their books are merged.
	image, otherBook := filepath.Join(t.TempDir(), "image"), filepath.Join(t.TempDir(), "other.sqlite")
	sure(0, exec.Command("cp", "-a", shop.home, image).Run())
	shop.says("sell N-10 --to LostBuyer --price 900EUR --yes")
	shop.says("book merge %s", otherBook)
	goBack()
	sure(0, exec.Command("sh", "-c", `rm -r "$1" && cp -a "$2" "$1"`, "sh", shop.home, image).Run())
	shop.says("sell N-10 --to KeptBuyer --price 800EUR --yes")
	shop.says("book merge %s", otherBook)

	output, err := shop.tries("book lost --record --yes")
	if err == nil || !strings.Contains(output, "to KeptBuyer") || !strings.Contains(output, "to LostBuyer") || strings.Contains(output, "--record") {
		t.Errorf("want a failure that names both buyers: %v\n%s", err, output)
	}
	inbox := shop.says("inbox")
	if strings.Contains(inbox, "--record") || !strings.Contains(inbox, "--dismiss") {
		t.Errorf("the inbox does not give the step that works:\n%s", inbox)
	}
	shown := shop.says("show N-10")
	t.Logf("%s\n%s\n%s", output, inbox, shown)
	for buyer, want := range map[string]int{"KeptBuyer": 0, "LostBuyer": 1} {
		marks := 0
		for line := range strings.Lines(shown) {
			if strings.Contains(line, buyer) && strings.Contains(line, "custody book lost") {
				marks++
			}
		}
		if marks != want {
			t.Errorf("the sale to %s has %d marks, want %d", buyer, marks, want)
		}
	}

	var report struct {
		Lost []struct {
			SoldTwice bool `json:"sold_twice"`
		}
	}
	sure(0, json.Unmarshal(sure(shop.command("book", "lost", "-o", "json", "--passphrase-file=passphrase").Output()), &report))
	if len(report.Lost) != 1 || !report.Lost[0].SoldTwice {
		t.Fatalf("lost: %+v", report.Lost)
	}

	// The way out for a shop that lets the other buyer keep the stone.
	shop.says("take-in N-10 --yes")
	shop.says("book lost --record --yes")
	if shown := shop.says("show N-10"); !strings.Contains(shown, "LostBuyer") || strings.Contains(shown, "custody book lost") {
		t.Errorf("the sale is not recorded again:\n%s", shown)
	}
}

// A shop gives up a sale that the ledger has lost, and sells the stone again. Then the first history returns.
func TestDismissedSaleCountsWhenItReturns(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	shop := newPageDealer(t, n, 0, "North Gems")
	shop.registers("N-10", "--carat 1.05 --nature natural")
	loseFirstSale := backUpLedger(t, n)
	shop.says("sell N-10 --to FirstBuyer --price 900EUR --yes --wait final")
	keepFirstSale := backUpLedger(t, n)
	type loss struct {
		Event     ledger.EventID
		SoldTwice bool `json:"sold_twice"`
	}
	onlyLoss := func() loss {
		var report struct{ Lost []loss }
		sure(0, json.Unmarshal(sure(shop.command("book", "lost", "-o", "json", "--passphrase-file=passphrase").Output()), &report))
		if len(report.Lost) != 1 {
			t.Fatalf("lost: %+v", report.Lost)
		}
		return report.Lost[0]
	}

	loseFirstSale()
	shop.says("book lost --dismiss %s --yes", onlyLoss().Event.String())
	shop.says("sell N-10 --to SecondBuyer --price 800EUR --yes --wait final")
	keepFirstSale()
	if !onlyLoss().SoldTwice {
		t.Error("the second sale is not known as a double sale")
	}
	var sales struct {
		Customers []struct {
			Name  string
			Sales []struct{ Lost bool }
		}
	}
	sure(0, json.Unmarshal(sure(shop.command("sales", "-o", "json", "--passphrase-file=passphrase").Output()), &sales))
	isLost := map[string]bool{}
	for _, customer := range sales.Customers {
		isLost[customer.Name] = customer.Sales[0].Lost
	}
	if !maps.Equal(isLost, map[string]bool{"FirstBuyer": false, "SecondBuyer": true}) {
		t.Errorf("lost sales by buyer: %v", isLost)
	}
}

func TestWatchAndFeedSayThatTheLedgerWentBack(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	shop := newPageDealer(t, n, 0, "North Gems")
	goBack := backUpLedger(t, n)
	shop.registers("N-10", "--carat 1.05 --nature natural")
	if output, err := shop.tries("watch --from 1000"); err == nil || strings.Contains(output, "custody inbox") {
		t.Errorf("a position that the ledger never had is no loss: %v\n%s", err, output)
	}

	server := serveMember(t, shop)
	events := "/events?cursor=" + ask[api.EventList](server, "/events?cursor=latest", nil).NextCursor
	watch := shop.command("watch", "--passphrase-file=passphrase")
	said := bufio.NewReader(sure(watch.StderrPipe()))
	sure(0, watch.Start())
	sure(said.ReadString('\n')) // it has its position
	goBack()
	output := string(sure(io.ReadAll(said)))
	t.Log(output)
	if err := watch.Wait(); err == nil || !strings.Contains(output, "custody inbox") {
		t.Errorf("the watch gives no next step: %v\n%s", err, output)
	}

	for tick, end := time.Tick(50*time.Millisecond), time.Now().Add(time.Minute); time.Now().Before(end); <-tick {
		if status, _ := server.try(server.token, events, nil); status == 410 {
			break
		}
	}
	if problem := server.refuses(feed.Missed, server.token, events, nil); !strings.Contains(problem.Detail, "inbox") {
		t.Errorf("the feed gives no next step: %+v", problem)
	}
}

func TestOutageIsNoLoss(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 2)
	shop, clerk := newPageDealer(t, n, 0, "North Gems"), newClerk(t, n, 0)
	shop.registers("N-10", "--carat 1.05 --nature natural")
	clerk.open("--passphrase-file=passphrase", "--timeout=3s")
	shop.open("--passphrase-file=passphrase", "--timeout=3s")
	clerk.awaits("", "Inbox")
	n.Nodes()[1].Kill()
	for _, page := range []string{clerk.awaits("", "No node leads"), shop.awaits("", ""), shop.awaits("backup", "Backup")} {
		if strings.Contains(page, "Lost entries") || strings.Contains(page, "What was lost") {
			t.Errorf("an outage is shown as a loss:\n%s", page)
		}
	}
}
