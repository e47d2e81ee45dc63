package demo

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/tables/tablestest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

func TestMain(m *testing.M) { os.Exit(programtest.Run(m)) }

// custodyd gives the path of the program.
func custodyd(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("runs whole nodes; left out with -short")
	}
	return programtest.Path(t, "custodyd")
}

// sharedRun is played once for all tests.
var sharedRun struct {
	sync.Once
	output string // empty if the run failed
}

// played returns the folder and output of the shared run, after it has stopped. The first caller also tests the
// running demo.
func played(t *testing.T) (dir, output string) {
	t.Helper()
	clone := filepath.Join(filepath.Dir(custodyd(t)), "the clone") // the env file and the printed commands must quote it
	sharedRun.Do(func() { sharedRun.output = serveAndInterrupt(t, clone) })
	if sharedRun.output == "" {
		t.Fatal("the demo failed in an earlier test")
	}
	return filepath.Join(clone, "demo"), sharedRun.output
}

var summaryLine = regexp.MustCompile(`(?m)^events [1-9]\d{4}, transfers [1-9]\d{3}, nodes 3, root [0-9a-f]{64}, audit: ok$`)

// TestDemo runs the whole demo, as `make demo` does.
func TestDemo(t *testing.T) {
	suitetest.NeedLong(t)
	dir, told := played(t)
	order := regexp.MustCompile(`(?s)Three associations .*gRPC.*refused\s+with\s+[A-Z_]+.*kill -9 .*custody audit .*custody import .*custody answer 'Example Makers' .*custody undo .*` +
		`custody shipment send .*custody declare --shipment .*custody paper certificate .*custody answer 'Example Estates' .*mined in Peru.*` + summaryLine.String())
	if at := order.FindStringIndex(told); at == nil || strings.Count(told[:at[1]], "\n") > 125 {
		t.Errorf("want the ledger, the jeweler's steps and then the summary line, in at most 125 lines:\n%s", told)
	}
	for _, name := range []string{ // as released
		"jeweler/jewelry.csv", "jeweler/letter.txt", "jeweler/origin-request-example-makers.eml", "jeweler/declaration/proof.zip",
		"customer/certificate.html", "customer/policy.txt", "customer/ring.custody", "customer/ring.advisories",
	} {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		}
	}
	page, err := os.ReadFile(filepath.Join(dir, "index.html"))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"STALE_PREV", "UNKNOWN_KEY", "leader killed", "audit: ok", "signature-bad", "audit: does not hold",
		"The bundle verifies.", "does not verify", "Ask for a newer bundle.", "The evidence holds: bad-entry.", "PAPER_SPENT", "ALLOCATION_INVALID", "may be mined in RU", "no ledger can see what was melted",
		"The evidence holds: two-heads."} {
		if !bytes.Contains(page, []byte(want)) {
			t.Errorf("the page does not tell of %q", want)
		}
	}
	for _, elsewhere := range []string{`="http`, "url(", "@import", "<script", "<link", "src="} {
		if bytes.Contains(page, []byte(elsewhere)) {
			t.Errorf("the page contains %q: it must need nothing but itself", elsewhere)
		}
	}
	for name, want := range map[string]string{ringReport: "where it came from is unknown", ringLineage: "<svg", ringEPCIS: "eventList", auditorReport: "second history"} {
		if file, err := os.ReadFile(filepath.Join(dir, name)); err != nil || !bytes.Contains(file, []byte(want)) {
			t.Errorf("%s lacks %q: %v", name, want, err)
		}
	}
	if left := processesIn(t, dir); len(left) > 0 {
		t.Errorf("the demo left processes behind: %v", left)
	}
}

func TestViewsOfTheDemoMissNoGoods(t *testing.T) {
	suitetest.NeedLong(t)
	dir, _ := played(t)
	export, tables := filepath.Join(dir, exportDir), filepath.Join(t.TempDir(), "tables")
	write := exec.CommandContext(t.Context(), programtest.Path(t, "custody-audit"), "tables", tables, "--genesis", filepath.Join(export, tile.GenesisPath), "--dir", export)
	if out, err := write.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	tablestest.SQLite(t, tables, ".read schema.sql")
	if demanded := tablestest.Compare(t, tables, export); demanded["origins"] < 10 {
		t.Errorf("the summaries demand only %v", demanded)
	}
}

// With --exit the summary is the last line, and no node stays behind.
func TestExit(t *testing.T) {
	suitetest.NeedLong(t)
	var out bytes.Buffer
	p := &play{options: Options{Exit: true, Custodyd: custodyd(t), Out: &out}, dir: t.TempDir(), transfers: 4_000}
	p.final.Size = 10_001
	defer p.close()
	if err := attempt(func() {
		p.founding(t.Context())
		p.finish(t.Context())
	}); err != nil {
		t.Fatal(err)
	}
	if last := summaryLine.FindString(out.String()); last == "" || !strings.HasSuffix(out.String(), last+"\n") {
		t.Errorf("the output ends with %q", &out)
	}
	if left := processesIn(t, p.dir); len(left) > 0 {
		t.Errorf("the demo left processes behind: %v", left)
	}
}

// serveAndInterrupt runs the demo, tries its pages and the README, interrupts it, and returns its output.
func serveAndInterrupt(t *testing.T, clone string) string {
	newClone(t, clone)
	dir := filepath.Join(clone, "demo")

	// An earlier demo has left its files, which 'make demo' must replace.
	check(os.MkdirAll(filepath.Join(dir, keysDir), 0o700))
	check(os.WriteFile(filepath.Join(dir, lockFile), nil, 0o600))

	command := makeDemo(t, clone)
	command.Env = append(os.Environ(), "CUSTODY_PROFILE=my-own-shop") // must not reach the demo's commands
	output, err := command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	var complaints bytes.Buffer
	command.Stderr = &complaints
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	var said bytes.Buffer
	script, err := commandsIn(io.TeeReader(output, &said))
	if err != nil {
		_ = errors.Join(command.Process.Kill(), command.Wait())
		t.Fatalf("%v\n%s", err, complaints.Bytes())
	}
	t.Run("pages", func(t *testing.T) { clickThrough(t, dir, said.String()) })
	if printed, err := makeDemo(t, clone).CombinedOutput(); err == nil || !bytes.Contains(printed, []byte(errFolderInUse.Error())) {
		t.Errorf("a second demo in the same folder: %v\n%s", err, printed)
	}
	t.Run("README", func(t *testing.T) { pastePages(t, clone, script) })
	if err := command.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	_, _ = io.Copy(io.Discard, output)
	if err := command.Wait(); err != nil {
		t.Errorf("after an interrupt: %v\n%s", err, complaints.Bytes())
	}
	return said.String()
}

// commandsIn reads what the demo prints up to its commands, and gives them as a
// script.
func commandsIn(output io.Reader) (string, error) {
	var script strings.Builder
	inCommands := false
	for lines := bufio.NewScanner(output); lines.Scan(); {
		line := lines.Text()
		switch {
		case strings.Contains(line, "in another terminal:"):
			inCommands = true
		case inCommands && strings.HasPrefix(line, "  "):
			fmt.Fprintln(&script, strings.TrimSpace(line))
		case line == readyLine:
			return script.String(), nil
		}
	}
	return "", errors.New("the demo ended before its nodes served")
}

// processesIn lists the processes that were started with a path in a folder.
func processesIn(t *testing.T, dir string) []string {
	t.Helper()
	var found []string
	paths, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, path := range paths {
		if b, err := os.ReadFile(path); err == nil && bytes.Contains(b, []byte(dir)) {
			found = append(found, strings.ReplaceAll(string(b), "\x00", " "))
		}
	}
	return found
}

func TestDemoNeedsItsFolderAndCustody(t *testing.T) {
	dir := t.TempDir()
	custody := filepath.Join(dir, "custody")
	err := Run(t.Context(), Options{Dir: filepath.Join(dir, "demo"), Custody: custody, Out: io.Discard})
	if !errors.Is(err, ErrNoCustody) || !strings.Contains(err.Error(), "make build") {
		t.Errorf("without custody: %v", err)
	}
	if err := os.WriteFile(custody, nil, 0o700); err != nil {
		t.Fatal(err)
	}
	err = Run(t.Context(), Options{Dir: dir, Custody: custody, Out: io.Discard})
	if err == nil || !strings.Contains(err.Error(), "not empty") {
		t.Errorf("in a folder that is not empty: %v", err)
	}
}
