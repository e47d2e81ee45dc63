package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
)

var (
	reportEntries = flag.Uint64("report-entries", 0, "entries of the ledger in TestLargeReport and TestLargeTables; 0 skips those tests")
	reportMix     = flag.String("report-mix", "plain", "trade in those tests: plain (registrations, sales and memos) or trade (everything)")
)

// TestLargeReport compares the processor time and the memory of a report with those of an audit.
func TestLargeReport(t *testing.T) {
	compareWithAudit(t, 1.5, "report", "--auditor", "Example Audit")
}

// TestLargeTables does the same for the tables.
func TestLargeTables(t *testing.T) { compareWithAudit(t, 2, "tables", "tables") }

// compareWithAudit runs a command and an audit as real processes.
func compareWithAudit(t *testing.T, ratioMax float64, command ...string) {
	if *reportEntries == 0 {
		t.Skip("run make bench-" + command[0])
	}
	mix, ok := map[string]play.Mix{"plain": play.Plain, "trade": play.Trade}[*reportMix]
	if !ok {
		t.Fatalf("-report-mix %q: expected plain or trade", *reportMix)
	}
	program := filepath.Join(t.TempDir(), "custody-audit")
	if out, err := exec.Command("go", "build", "-o", program, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	folder := playedExport(t, mix, *reportEntries)
	source := []string{"--dir", folder, "--genesis", filepath.Join(folder, tile.GenesisPath)}

	// The machine's speed varies, so the commands take turns, and the fastest run of each counts.
	const rounds = 3
	auditTime, commandTime, commandPeak := time.Duration(1<<63-1), time.Duration(1<<63-1), 0
	for range rounds {
		used, _ := measure(t, program, append([]string{"audit"}, source...))
		auditTime = min(auditTime, used)
		used, peak := measure(t, program, append(command, source...))
		commandTime, commandPeak = min(commandTime, used), max(commandPeak, peak)
	}
	ratio := float64(commandTime) / float64(auditTime)
	t.Logf("%d entries: '%s' takes %.2f times the processor time of the audit, and %d MiB", *reportEntries, command[0], ratio, commandPeak)
	if ratio > ratioMax || commandPeak > 500 {
		t.Errorf("the target is at most %v times, within 500 MiB", ratioMax)
	}
}

// playedExport exports a made-up ledger whose entries all lie in one past quarter, which needs the most memory.
func playedExport(t *testing.T, mix play.Mix, entries uint64) string {
	w := pastWorld(t)
	cast, _ := w.Cast(1)
	world := play.New(cast, play.Options{Seed: 1, Mix: mix, StepMs: 1000})
	for world.Ledger.Head.Size < entries {
		world.Next()
	}
	w.Ledger.Ledger, w.Now = world.Ledger, world.Ledger.Head.RecordedAt
	return w.Exported()
}

// measure runs a command with the program's own settings of the garbage collector.
func measure(t *testing.T, program string, args []string) (used time.Duration, peakMiB int) {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env, cmd.Stderr = t.TempDir(), []string{}, os.Stderr
	defer os.RemoveAll(cmd.Dir) // the tables of a large ledger are large
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	// The peak that Wait reports would include the memory of this test. An ended process has no line VmHWM.
	var peakKiB int
	for range time.Tick(20 * time.Millisecond) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
		_, figure, _ := strings.Cut(string(status), "VmHWM:")
		if _, err := fmt.Sscan(figure, &peakKiB); err != nil {
			break
		}
	}
	if err := cmd.Wait(); err != nil {
		t.Fatal(args[0], ": ", err)
	}
	used = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	t.Logf("%s: %.1f s of processor time, %d MiB", args[0], used.Seconds(), peakKiB>>10)
	return used, peakKiB >> 10
}
