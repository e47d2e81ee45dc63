package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/client"
)

// TestLargeShipment measures; it asserts only the total and finality. All names are made up.
func TestLargeShipment(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("sends and accepts 1,000 lines three times; set CUSTODY_LARGE_STOCK")
	}
	n := pageLedger(t, 3)
	seller, buyer := newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 1, "Corner Shop")
	c := sure(n.NewClient(0))
	defer c.Close()
	var times []time.Duration
	for run := range 3 {
		list, number := "Stock number,Price\n", fmt.Sprint("INV-", run)
		stream := c.Stream(t.Context(), 2_048, func(r client.Result) { sure(0, r.Err) })
		for range ledger.GroupEventsMax {
			event := sure(seller.author.Register(ledgertest.Stone()))
			sure(stream.Send(client.Write{Event: event}))
			list += client.RegisteredItem(event).String() + ",900.01 USD\n"
		}
		sure(0, stream.Close())
		sure(0, os.WriteFile(filepath.Join(seller.home, "lines.csv"), []byte(list), 0o600))
		seller.types("inbox") // the books catch up
		buyer.types("inbox")

		started := time.Now()
		seller.types("shipment", "send", "--list", "lines.csv", "--number", number, "--to", buyer.author.Party().String())
		sent := time.Since(started)
		out := buyer.types("shipment", "accept", number, "--wait", "final")
		times = append(times, time.Since(started))
		t.Logf("sent after %.1f s, accepted and final after %.1f s", sent.Seconds(), times[run].Seconds())
		if !strings.Contains(out, "900010 USD") || !strings.Contains(out, "  final  ") {
			t.Errorf("want the total, and final:\n%s", out)
		}
	}
	slices.Sort(times)
	t.Logf("median: %.1f s", times[1].Seconds())
}
