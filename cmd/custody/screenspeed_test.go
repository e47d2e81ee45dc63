package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	screenItems   = flag.Int("screen-items", 20_000, "items in the stock of TestLargeScreening")
	screenEntries = flag.Int("screen-entries", 1_000_000, "entries in the ledger of TestLargeScreening")
)

// TestLargeScreening measures; it asserts only the totals. All names are made up. With CUSTODY_OFAC_DIR,
// OFAC's list is loaded too.
func TestLargeScreening(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("screens 20,000 items; run 'make bench-screen'")
	}
	n := pageLedger(t, 3)
	d := newPageDealer(t, n, 0, "Corner Shop")
	other := newPageDealer(t, n, 1, "North Gems")
	c := sure(n.NewClient(0))
	defer c.Close()
	stream := c.Stream(t.Context(), 2_048, func(r client.Result) { sure(0, r.Err) })
	every, flagged := max(1, *screenEntries / *screenItems), 0
	for i := range every * *screenItems { // the shop's goods are spread over the whole ledger
		author, stone := other.author, ledgertest.Stone()
		if item := i / every; i%every == 0 {
			author = d.author
			stone.Origin[0].Kind = custodyv1.OriginKind_ORIGIN_KIND_MINED
			stone.Origin[0].Countries = []string{"BW"}
			stone.Origin[0].Producer = fmt.Sprintf("Example Mining %d", item%500)
			if item%100 == 0 {
				stone.Origin[0].Producer = "Vornaq"
				flagged++
			}
		}
		sure(stream.Send(client.Write{Event: sure(author.Register(stone))}))
	}
	sure(0, stream.Close())

	d.types("sanctions", "add", sure(filepath.Abs("internal/files/sanctions/testdata/table.csv")))
	if dir := os.Getenv("CUSTODY_OFAC_DIR"); dir != "" {
		d.types("sanctions", "add", dir)
	}
	d.types("sanctions", "rules", "us-russian-diamonds")
	started := time.Now()
	d.types("inbox")
	t.Logf("the book's first sync: %.1f s", time.Since(started).Seconds())
	for range 3 {
		started = time.Now()
		cmd := d.command("screen", "--stock", "--passphrase-file", "passphrase").Cmd
		out := string(sure(cmd.CombinedOutput()))
		busy := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
		t.Logf("%d items on a ledger of %d entries: %.1f s, %.1f s of the command's processor time",
			*screenItems, every**screenItems, time.Since(started).Seconds(), busy.Seconds())
		if want := fmt.Sprintf("%d flagged, 0 undetermined, %d clear", flagged, *screenItems-flagged); !strings.Contains(out, want) {
			t.Errorf("want %s:\n%s", want, out)
		}
	}
}
