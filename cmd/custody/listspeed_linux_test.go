package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

var listItems = flag.Int("list-items", 50_000, "the number of rings in TestLargeList")

// TestLargeList measures; it asserts only that every ring is listed with its parts.
func TestLargeList(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("lists 50,000 rings; run 'make bench-import'")
	}
	d := newPageDealer(t, pageLedger(t, 1), 0, "North Gems")
	sure(0, os.WriteFile(filepath.Join(d.home, "list.csv"), madeUpRings(*listItems), 0o600))
	d.measureImport(fmt.Sprint("registered ", *listItems), "list.csv", "--confirm-materials")
	d.types("list", "--limit", "1") // completes the book's copy
	for range 3 {
		d.measureList()
	}
}

func (d *pageDealer) measureList() {
	out := sure(os.Create(filepath.Join(d.home, "list.json")))
	defer out.Close()
	cmd := d.command("list", "-o", "json").Cmd
	cmd.Stdout = out
	started := time.Now()
	sure(0, cmd.Start())
	peak := peakMemory(cmd.Process.Pid)
	sure(0, cmd.Wait())
	took := time.Since(started)
	busy := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	printed := sure(os.ReadFile(out.Name()))
	d.t.Logf("list: %.1f s, %.1f s of processor time, %d MiB, for %d MB", took.Seconds(), busy.Seconds(), peak>>10, len(printed)/1e6)
	if got := bytes.Count(printed, []byte(`"species": "ruby"`)); got != *listItems {
		d.t.Errorf("%d rubies, want %d", got, *listItems)
	}
}
