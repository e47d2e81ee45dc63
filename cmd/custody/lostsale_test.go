//go:build unix

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// wantLostSales demands that the list marks just these goods, in text and in JSON, and leaves them out of its sums.
func (d *pageDealer) wantLostSales(want ...string) {
	d.t.Helper()
	var list struct {
		Items []struct {
			Stock      string
			SaleLost   bool `json:"sale_lost"`
			Micrograms uint64
		}
		Totals stock.Totals
	}
	output := sure(d.command("list", "-o", "json", "--passphrase-file=passphrase").Output())
	sure(0, json.Unmarshal(output, &list))
	var marked []string
	var stones uint64
	for _, item := range list.Items {
		if item.SaleLost {
			marked = append(marked, item.Stock)
		} else if item.Stock != "LOT" {
			stones += item.Micrograms
		}
	}
	if list.Totals.SaleLost != len(want) || list.Totals.Micrograms != stones {
		d.t.Errorf("the totals are %+v, want %d micrograms, and %d items left out", list.Totals, stones, len(want))
	}
	if slices.Sort(marked); !slices.Equal(marked, want) {
		d.t.Fatalf("the list marks %q, want %q", marked, want)
	}
	if text := d.types("list"); strings.Count(text, lostSaleMark) != len(want) {
		d.t.Fatalf("want %d marks in\n%s", len(want), text)
	}
}

const lostSaleMark = "has lost that sale"

func TestGoodsOfALostSaleAreMarkedAndHeld(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	node := n.Nodes()[0]
	shop := newPageDealer(t, n, 0, "North Gems")
	card := filepath.Join(t.TempDir(), "buyer.card")
	newPageDealer(t, n, 0, "Example Jewels").types("card", card)
	sold := shop.stone("SOLD")
	for _, number := range []string{"FREE", "GIVEN-UP", "INVOICED", "SET", "WITHDRAWN"} {
		shop.stone(number)
	}
	shop.says("register --stock LOT --is %q --bill %q --acquired produced --wait final",
		"form=piece count=4 mass=12g", "silver 925 form=part count=4 mass=12g")

	// The ledger loses whole sales, the sale of a part of a lot, that of a new ring, and an invoice that was withdrawn.
	backup := filepath.Join(t.TempDir(), "backup")
	custodydOf(t, node, "backup", "-c", node.ConfigPath(), "--to", backup)
	shop.says("shipment send INVOICED=100EUR --to %s --yes", card)
	shop.says("shipment send WITHDRAWN=100EUR --to %s --yes", card)
	shop.says("shipment withdraw INV-0002 --yes")
	shop.says(`transform assemble SET --add "gold 18k 4g" --stock RING --yes`)
	shop.says("sell LOT --part 2 --to CustomerA --price 80EUR --yes")
	for _, number := range []string{"RING", "GIVEN-UP", "SOLD"} {
		shop.says("sell %s --to CustomerA --price 900EUR --yes", number)
	}
	node.Kill()
	sure(0, node.Wipe())
	custodydOf(t, node, "restore", "-c", node.ConfigPath(), "--from", backup, "--accept-loss")
	sure(0, n.Start(t.Context()))

	refuses := func(line string, values ...any) {
		t.Helper()
		output, err := shop.tries(line+" --yes -o json", values...)
		if err == nil || !strings.Contains(output, `"`+string(business.SoldBefore)+`"`) || !strings.Contains(output, "--dismiss") {
			t.Fatalf("custody %s: %v, want a refusal that says how to settle the loss\n%s", line, err, output)
		}
	}
	// The first command names the stone by its id, before any sync has noticed the loss.
	refuses(`transform assemble %s --add "gold 18k 4g"`, sold)
	shop.wantLostSales("GIVEN-UP", "INVOICED", "LOT", "SET", "SOLD")
	for _, number := range []string{"SOLD", "INVOICED", "SET", "LOT"} {
		refuses("sell %s --to CustomerB", number)
	}
	refuses("sell LOT --part 1 --to CustomerB")
	refuses("send SOLD --to %s --mode sale", card)
	refuses("shipment send FREE=1EUR SOLD=1EUR --to %s --kind memo --until 5d", card)
	refuses("shipment send SOLD=1EUR --to Buyer --country US --non-member")
	refuses(`transform assemble FREE SOLD --add "gold 18k 4g"`)

	// Every other output has the mark too. An export may be passed on, so it names no customer.
	wantText(t, shop.says("show SOLD"), lostSaleMark)
	shop.says("list --csv stock.csv")
	export := string(sure(os.ReadFile(filepath.Join(shop.home, "stock.csv"))))
	if strings.Count(export, lostSaleMark) != 5 || strings.Contains(export, "CustomerA") {
		t.Errorf("want five marks and no customer in\n%s", export)
	}
	server := serveMember(t, shop)
	items := ask[api.ItemList](server, "/items", nil).Items
	if marked := slices.DeleteFunc(items, func(item api.Item) bool { return !item.SaleLost }); len(marked) != 5 {
		t.Errorf("the API marks %+v", marked)
	}
	shop.open("--passphrase-file=passphrase")
	if page := shop.awaits("stock", lostSaleMark); strings.Count(page, lostSaleMark) != 5 || strings.Contains(page, "do/sell?item="+sold) {
		t.Errorf("want five marks, and no link that sells SOLD:\n%s", page)
	}
	shop.awaits("item/"+sold, `id="lost-sale"`)

	// Giving a sale up frees its goods. Recording the others again takes their goods out of the stock.
	var lost struct{ Lost []lostentries.Loss }
	sure(0, json.Unmarshal(sure(shop.command("book", "lost", "-o", "json", "--passphrase-file=passphrase").Output()), &lost))
	at := slices.IndexFunc(lost.Lost, func(l lostentries.Loss) bool { return strings.Contains(l.Text, "GIVEN-UP") })
	shop.says("book lost --dismiss %s", lost.Lost[at].Event)
	shop.wantLostSales("INVOICED", "LOT", "SET", "SOLD")
	if sales := shop.says("sales"); strings.Contains(sales, "GIVEN-UP") || !strings.Contains(sales, "SOLD") {
		t.Errorf("a sale that was given up is still a sale:\n%s", sales)
	}
	shop.says("sell GIVEN-UP --to CustomerB --yes")
	shop.says("book lost --record --yes")
	shop.wantLostSales()
	if got, want := shop.stockNumbers(), []string{"FREE", "INVOICED", "LOT", "WITHDRAWN"}; !slices.Equal(got, want) {
		t.Errorf("the list has %q, want %q", got, want)
	}
	shop.says("sell LOT --part 1 --to CustomerB --yes")
}
