package concurrent

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

const (
	rounds     = 3
	bandsCount = 50
)

// TestAppAPIAndSyncShareABook has a shop sell, offer and accept through both front ends at once, while they sync and
// while a partner trades with the shop. Then the node stops, and all syncs compete to record the sales that were queued.
func TestAppAPIAndSyncShareABook(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	n := must(localnet.Run(t.Context(), localnet.Options{
		Dir: t.TempDir(), Program: programtest.Path(t, "custodyd"), Members: localnet.MadeUp()[:1],
	}))
	t.Cleanup(n.Close)
	d := &day{t: t, shop: newComputer(t, n, "Example Shop"), partner: newComputer(t, n, "Example Partner")}
	d.shop.openApp()
	mass := fmt.Sprint(4*bandsCount, "g")
	post[api.Result](d.shop, "/items", "bands", object{
		"stock": "BAND", "acquired": "produced", "parts": []object{{"metal": "gold 18K", "mass": mass}},
		"goods": object{"form": "piece", "mass": mass, "count": bandsCount, "equal": true},
	})

	for round := range rounds {
		if d.trade(round); t.Failed() {
			return
		}
	}
	d.sellDuringOutage(n)
	d.checkBooks()
}

// day has the two businesses. Each sale's invoice number tells which request made the sale.
type day struct {
	t             *testing.T
	shop, partner *computer
	invoices      []string // of the sales that the shop has made
}

// together starts all actions at the same moment, and waits for them.
func together(actions ...func()) {
	var running sync.WaitGroup
	start := make(chan struct{})
	for _, action := range actions {
		running.Go(func() {
			<-start
			action()
		})
	}
	close(start)
	running.Wait()
}

// readers returns reads through the API, the app and a command. The command and the app's pages also sync.
func (d *day) readers() []func() {
	return []func(){
		func() { get[api.ItemList](d.shop, "/items") },
		func() { get[api.SaleList](d.shop, "/sales") },
		func() { get[api.ShipmentList](d.shop, "/shipments") },
		func() { get[api.EventList](d.shop, "/events") },
		func() { d.shop.page("") },
		func() { d.shop.page("stock") },
		func() { d.shop.page("sales") },
		func() { d.shop.types("inbox") },
	}
}

// stone registers a diamond, and returns its id.
func (c *computer) stone(number string) string {
	post[api.Result](c, "/items", number, object{"stock": number, "acquired": "produced", "goods": object{
		"material": "diamond", "nature": "natural", "stage": "polished", "mass": "1 ct", "origin": "CA",
	}})
	return get[api.Item](c, "/items/"+number).Item
}

// trade plays one round. The shop sells two bands and two stones to customers, and a stone to the partner, from whom it
// buys another.
func (d *day) trade(round int) {
	// A name ends in a letter, so that it cannot be the next number that a book gives to accepted goods.
	name := func(prefix string) string { return fmt.Sprintf("%s-%c", prefix, 'A'+round) }
	var forApp, contested, offered, bought string
	together(
		func() { forApp = d.shop.stone(name("APP")) },
		func() { contested = d.shop.stone(name("BOTH")) },
		func() { offered = d.shop.stone(name("OFFER")) },
		func() { bought = d.partner.stone(name("BOUGHT")) },
	)
	d.shop.page("stock") // the app has now seen the stones

	sellBand := func(invoice string) api.Result {
		return post[api.Result](d.shop, "/sales", invoice, object{"item": "BAND", "invoice": invoice})
	}
	var first, second api.Result
	var appOutcome string
	var apiStatus int
	var apiAnswer []byte
	together(append(d.readers(),
		func() { sellBand(name("BAND")) },
		func() { d.shop.fill("sell", url.Values{"item": {forApp}, "invoice": {name("APP")}}) },

		// A till sends one request twice.
		func() { first = sellBand(name("TWICE")) },
		func() { second = sellBand(name("TWICE")) },

		// Both front ends sell the same stone.
		func() {
			appOutcome = d.shop.submit("sell", url.Values{"item": {contested}, "invoice": {name("BOTH-APP")}})
		},
		func() {
			apiStatus, apiAnswer = d.shop.call("/sales", name("BOTH-API"), object{"item": contested, "invoice": name("BOTH-API")})
		},

		// The shop and the partner each accept an offer of the other.
		func() {
			d.shop.fill("send", url.Values{"item": {offered}, "to": {d.partner.party}, "price": {"700 USD"}})
			d.partner.accept(offered)
		},
		func() {
			post[api.Result](d.partner, "/shipments", name("SHIP"), object{
				"kind": "sale", "to": d.shop.party, "lines": []object{{"item": bought, "price": "800 USD"}},
			})
			d.shop.accept(bought)
		},
	)...)

	if first.Repeated == second.Repeated || !slices.Equal(first.Entries, second.Entries) {
		d.t.Errorf("a request that was sent twice has the results %+v and %+v", first, second)
	}
	winner := name("BOTH-APP")
	if apiStatus == http.StatusOK {
		winner = name("BOTH-API")
	}
	if (appOutcome == "done") == (apiStatus == http.StatusOK) {
		d.t.Errorf("exactly one front end must sell the stone; the app says %s, and the API %s", appOutcome, apiAnswer)
	}
	d.invoices = append(d.invoices, name("BAND"), name("APP"), name("TWICE"), winner)
}

// await waits until a condition holds, and fails the test if that takes far too long.
func await(t *testing.T, what string, holds func() bool) {
	giveUp, again := time.After(2*time.Minute), time.Tick(100*time.Millisecond)
	for !t.Failed() && !holds() {
		select {
		case <-giveUp:
			t.Errorf("waited in vain for %s", what)
		case <-again:
		}
	}
}

// accept waits for the shipment that offers an item, and accepts it.
func (c *computer) accept(item string) {
	await(c.t, "the offer of "+item, func() bool {
		for _, shipment := range get[api.ShipmentList](c, "/shipments").Shipments {
			if shipment.Lines[0].Item == item && !shipment.MessageMissing {
				post[api.Result](c, "/shipments/"+shipment.ID+"/answer", item, object{"take": "all"})
				return true
			}
		}
		return false
	})
}

// sellDuringOutage queues a sale in each front end, and waits until the syncs have recorded both.
func (d *day) sellDuringOutage(n *localnet.Net) {
	stone := d.shop.stone("QUEUED")
	d.shop.page("stock")
	n.Nodes()[0].Kill()
	together(
		func() { d.shop.fill("sell", url.Values{"item": {stone}, "invoice": {"QUEUED-APP"}}) },
		func() {
			post[api.Result](d.shop, "/sales", "queued", object{
				"item": "BAND", "invoice": "QUEUED-API", "queue": true, "accept": []string{"not-checked"},
			})
		},
	)
	d.invoices = append(d.invoices, "QUEUED-APP", "QUEUED-API")
	if waiting := d.waitingSales(); waiting != 2 {
		d.t.Errorf("%d sales wait, want 2", waiting)
	}

	must(0, n.Start(d.t.Context()))
	await(d.t, "the queued sales", func() bool {
		together(d.readers()...)
		return d.waitingSales() == 0
	})
}

func (d *day) waitingSales() (count int) {
	for _, sale := range get[api.SaleList](d.shop, "/sales").Sales {
		if sale.Waiting {
			count++
		}
	}
	return count
}

// checkBooks demands that every sale is in the book once, and that the stock of both businesses adds up.
func (d *day) checkBooks() {
	d.shop.types("inbox")
	var invoices []string
	toPartner := 0
	for _, sale := range get[api.SaleList](d.shop, "/sales").Sales {
		if sale.Party == d.partner.party {
			toPartner++
		} else {
			invoices = append(invoices, sale.Invoice)
		}
	}
	slices.Sort(invoices)
	slices.Sort(d.invoices)
	if !slices.Equal(invoices, d.invoices) || toPartner != rounds {
		d.t.Errorf("the shop has %d sales to the partner and the invoices %q, want %d and %q", toPartner, invoices, rounds, d.invoices)
	}

	const bandsSold = 2*rounds + 1
	d.shop.checkStock(map[string]uint32{"BAND": bandsCount - bandsSold, "stones": rounds})
	d.partner.checkStock(map[string]uint32{"stones": rounds})
}

// checkStock compares the counts of bands and of stones that the business has.
func (c *computer) checkStock(want map[string]uint32) {
	c.types("inbox")
	items := get[api.ItemList](c, "/items").Items
	got := map[string]uint32{}
	for _, item := range items {
		switch {
		case item.State != stock.InStock:
			got[string(item.State)]++
		case item.Stock == "BAND":
			got["BAND"] += item.Count
		default:
			got["stones"]++
		}
	}
	if !maps.Equal(got, want) {
		c.t.Errorf("the stock is %v, want %v: %s", got, want, must(json.Marshal(items)))
	}
}
