package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// TestLargeDeclaration measures; it asserts only that everything is declared and verifies.
func TestLargeDeclaration(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("declares 10,000 pieces; run 'make bench-declare'")
	}
	for _, count := range []int{1_000, 10_000} {
		t.Run(fmt.Sprint(count), func(t *testing.T) {
			d := newPageDealer(t, pageLedgerOn(t, 3, ledger.RulesVersion3), 0, "Corner Shop")
			d.importPieces(count)
			d.types("inbox") // the book catches up with the import
			for _, args := range [][]string{{"declare", "--all", "--out", "out"}, {"verify", "out"}} {
				var out strings.Builder
				cmd := d.command(args...)
				cmd.Stdout, cmd.Stderr = &out, &out
				started := time.Now()
				sure(0, cmd.Start())
				peak := peakMemory(cmd.Process.Pid)
				if err := cmd.Wait(); err != nil || !strings.Contains(out.String(), fmt.Sprintf("with %d materials", 5*count)) {
					t.Fatalf("%v: %v\n%s", args, err, &out)
				}
				busy := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
				t.Logf("%s: %.1f s, %.1f s of processor time, %d MiB", args[0], time.Since(started).Seconds(), busy.Seconds(), peak>>10)
			}
		})
	}
}
