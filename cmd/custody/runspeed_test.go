package main

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

// TestLargeRun measures a run and the list that follows it, which copies and checks every piece. All goods are made up.
func TestLargeRun(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("makes 1,000 rings three times; set CUSTODY_LARGE_STOCK")
	}
	n := pageLedger(t, 3)
	var times []time.Duration
	for range 3 {
		maker := newPageDealer(t, n, 0, "Example Maker")
		maker.registers("MEL", "--carat 200 --pieces 20000 --nature natural --origin BW")
		maker.types("register", "--stock=G", "--is=gold 18k 5000g origin=recycled", "--acquired=produced")
		started := time.Now()
		maker.says("transform assemble MEL --take MEL=12 --take G=4g --count 1000 --stock R-0001 --request-id run --wait final")
		recorded := time.Since(started)
		list := maker.says("list -o json")
		times = append(times, time.Since(started))
		t.Logf("final after %.1f s, listed after %.1f s", recorded.Seconds(), time.Since(started).Seconds())
		if !strings.Contains(list, "R-1000") || strings.Contains(list, string(summary.NotChecked)) {
			t.Errorf("want all rings, checked:\n%.2000s", list)
		}
	}
	slices.Sort(times)
	t.Logf("median: %.1f s", times[1].Seconds())
}
