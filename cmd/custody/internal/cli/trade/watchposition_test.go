package trade

import (
	"context"
	"encoding/json"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
)

// TestWatchResumesAndRetries uses a node with local reads, which shows everything to this machine.
func TestWatchResumesAndRetries(t *testing.T) {
	suitetest.NeedLong(t)
	if runtime.GOOS == "windows" {
		t.Skip("the command is for sh")
	}
	w := apitest.New(t)
	w.Backend.Advance(max(time.Since(w.Now()), 0)) // the inbox drops offers that have expired by the real clock
	seller, buyer := w.Dealer(), w.Dealer()
	shop := newShop(t, w, buyer.Party(), w.KeyOf(buyer.Party()), w.Serve(0, w.Backend, func(c *api.Config) { c.LocalReads = true }))
	offer := func() string {
		w.Record(w.Register(seller)) // concerns nobody else
		registration := w.Register(seller)
		item := client.RegisteredItem(registration)
		w.Record(registration)
		w.Record(w.Offer(seller, item, registration.ID(), buyer.Party()))
		return item.String()
	}
	// The command fails at its first run for each item.
	command := `cd '` + shop.folder + `'; mkdir "$CUSTODY_ITEM" 2>/dev/null && exit 1; echo "$CUSTODY_ITEM" >> delivered`
	watchUntil := func(item string, flags ...string) (told []string) {
		ctx, interrupt := context.WithTimeout(t.Context(), 2*time.Minute)
		defer interrupt()
		code, stderr := shop.run(ctx, writing(func(line []byte) {
			var update watched
			if err := json.Unmarshal(line, &update); err != nil {
				t.Error(err)
			}
			if told = append(told, update.Items...); strings.Contains(string(line), item) {
				interrupt()
			}
		}), append([]string{"watch", "-o", "json", "--exec", command}, flags...)...)
		if code != cli.ExitDone || ctx.Err() != context.Canceled {
			t.Fatalf("waiting for %s: %v, exit code %d: %s", item, ctx.Err(), code, stderr)
		}
		return told
	}
	first := offer()
	watchUntil(first) // ends before the command has run
	second := offer()
	third := offer()
	told := watchUntil(third)
	told = append(told, watchUntil(third)...)
	for _, item := range told {
		if item != first && item != second && item != third {
			t.Errorf("it tells of %s, which the seller only registered", item)
		}
	}
	delivered, _ := os.ReadFile(shop.path("delivered"))
	if want := first + "\n" + second + "\n"; !strings.HasPrefix(string(delivered), want) || strings.Count(string(delivered), first) != 1 {
		t.Errorf("delivered\n%sexpected\n%s", delivered, want)
	}

	// With one attempt the command fails, and the watch goes on. The next one delivers that update, once.
	skipped, last := offer(), offer()
	watchUntil(last, "--attempts", "1")
	var counts [2]int // a slow start may tell of an offer both as a line of the inbox and as an entry
	for i := range counts {
		watchUntil(last)
		delivered, _ = os.ReadFile(shop.path("delivered"))
		counts[i] = strings.Count(string(delivered), skipped)
	}
	if counts[0] == 0 || counts[1] != counts[0] {
		t.Errorf("the update that failed was delivered %v times in all", counts)
	}
}
