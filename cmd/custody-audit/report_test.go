package main

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/report"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// pastWorld founds a ledger on January 4, 2025, because a report covers no time after the present.
func pastWorld(t *testing.T, edits ...func(*ledger.Genesis)) auditortest.World {
	const founded = 1_736_000_000_000
	l := ledgertest.New(t, 3, ledgertest.OnVersion5, func(g *ledger.Genesis) {
		g.CreatedMs = founded
		for _, edit := range edits {
			edit(g)
		}
	})
	l.Now = founded
	return auditortest.World{Ledger: l, T: t}
}

// reportDesk has a ledger, its export, and a folder for an auditor's files.
type reportDesk struct {
	auditortest.World
	export, state, page string
}

func newReportDesk(t *testing.T) reportDesk {
	w := pastWorld(t)
	w.Dealer = w.Admit(w.Founders[0], custodyv1.Role_ROLE_RETAILER)
	return reportDesk{
		World: w, export: w.Grown(3, 48*time.Hour).Exported(),
		state: filepath.Join(t.TempDir(), "verified.state"), page: filepath.Join(t.TempDir(), "report.html"),
	}
}

func (d reportDesk) args(command string, more ...string) []string {
	return append([]string{command, "--genesis", filepath.Join(d.export, tile.GenesisPath), "--state", d.state}, more...)
}

// report runs the command, demands an exit code, and returns the facts that it printed.
func (d reportDesk) report(code int, args ...string) (facts report.Facts) {
	d.T.Helper()
	var stdout, stderr bytes.Buffer
	args = append(d.args("report", "--auditor", "Example Audit", "--out", d.page, "-o", "json"), args...)
	if got := run(d.T.Context(), args, homeIn(d.T.TempDir()), &stdout, &stderr); got != code {
		d.T.Fatalf("%v: exit code %d, want %d\n%s%s", args, got, code, &stdout, &stderr)
	}
	if code == exit.Local {
		return facts
	}
	page, _ := os.ReadFile(d.page)
	if err := json.Unmarshal(stdout.Bytes(), &facts); err != nil || !bytes.Contains(page, []byte(`class="verdict `+facts.Verdict.Grade)) {
		d.T.Fatalf("%v: the page does not have the verdict of the JSON: %v\n%s", args, err, &stdout)
	}
	return facts
}

type callOnWrite func()

func (call callOnWrite) Write(b []byte) (int, error) {
	call()
	return len(b), nil
}

// watch returns once a watch has printed its first checkpoint, or has ended.
func (d reportDesk) watch(sources ...string) (stop func() (code int)) {
	ctx, cancel := context.WithCancel(d.T.Context())
	printed, ended := make(chan struct{}), make(chan int, 1)
	signal := sync.OnceFunc(func() { close(printed) })
	go func() {
		ended <- run(ctx, d.args("watch", sources...), homeIn(d.T.TempDir()), callOnWrite(signal), io.Discard)
		signal()
	}()
	<-printed
	stop = sync.OnceValue(func() int {
		cancel()
		return <-ended
	})
	d.T.Cleanup(func() { stop() })
	return stop
}

func (d reportDesk) stateFiles() map[string]string {
	files := map[string]string{}
	names, _ := filepath.Glob(d.state + "*")
	for _, name := range names {
		content, _ := os.ReadFile(name)
		files[name] = string(content)
	}
	return files
}

func TestReportBesideAWatch(t *testing.T) {
	d := newReportDesk(t)
	down := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }))
	t.Cleanup(down.Close)
	stop := d.watch("--dir", d.export, "--tiles", down.URL)
	beside := d.report(exit.Done, "--dir", d.export)
	if !beside.Watch.HasJournal || beside.Audit.Saved != (report.Comparison{Outcome: report.Continued, Size: 5}) {
		t.Errorf("beside the watch: %+v, %+v", beside.Watch, beside.Audit.Saved)
	}
	if code := stop(); code != exit.Done {
		t.Fatalf("the watch ended with %d", code)
	}

	// No report changes the files of the watch, whatever it finds.
	before := d.stateFiles()
	another := d.Grown(4, time.Hour).Exported()
	d.report(exit.Unreachable, "--dir", d.export, "--tiles", down.URL)
	d.report(exit.Tampered, "--dir", another)
	after := d.report(exit.Done, "--dir", d.export)
	if !maps.Equal(before, d.stateFiles()) {
		t.Error("a report has changed the files of the watch")
	}
	if outages := after.Watch.Outages; len(outages) != 1 || !strings.Contains(outages[0].Source, down.URL) || outages[0].Ended {
		t.Errorf("outages %+v", outages)
	}

	// Without the checkpoint's file, the state file has the checkpoint.
	if err := os.Remove(d.state + ".checkpoint"); err != nil {
		t.Fatal(err)
	}
	d.report(exit.Tampered, "--dir", another)
}

func TestReportRemembersTheFindingOfAWatch(t *testing.T) {
	d := newReportDesk(t)
	d.watch("--dir", d.export)()
	if code := d.watch("--dir", d.Grown(5, time.Hour).Exported())(); code != exit.Tampered {
		t.Fatalf("the watch of another history ended with %d", code)
	}
	if f := d.report(exit.Tampered, "--dir", d.export); f.Watch.OpenFinding == nil {
		t.Error("no open finding")
	}
	if err := os.Remove(d.state + ".finding"); err != nil {
		t.Fatal(err)
	}
	if f := d.report(exit.Tampered, "--dir", d.export); !slices.Contains(f.Verdict.Reasons, report.WatchFinding) || f.Watch.OpenFinding != nil {
		t.Errorf("%+v", f.Verdict)
	}
}

func TestReportFlags(t *testing.T) {
	d := newReportDesk(t)
	d.report(exit.Local, "--dir", d.export) // the state file is misspelled, or no audit has run
	d.state = ""
	for _, wrong := range [][]string{
		{"--auditor", " "}, {"--for", "press"}, {"--from", "4/1/2025"}, {"--from", "2025-02-02", "--to", "2025-02-01"},
		{"--to", "2025-01-03"}, {"--from", "9999-01-01"}, {"--out", filepath.Join(t.TempDir(), "verified.state")},
		{"--out", filepath.Join(t.TempDir(), "missing", "report.html")},
	} {
		d.report(exit.Local, append(wrong, "--dir", d.export)...)
	}
	if _, err := os.Stat(d.page); err == nil {
		t.Error("a refused command has written a page")
	}

	// Both days belong to the period.
	for day, entries := range map[string]uint64{"2025-01-04": 2, "2025-01-05": 0, "2025-01-06": 3} {
		f := d.report(exit.Done, "--dir", d.export, "--from", day, "--to", day)
		if f.Entries.Total != entries || !slices.Equal(f.Watch.NotWatched, []report.Span{f.Period}) {
			t.Errorf("%s: %d entries, want %d; not watched %v", day, f.Entries.Total, entries, f.Watch.NotWatched)
		}
	}
}

// The nodes show only one history by the time of the report, so the watch must have described the other one.
func TestReportTellsOfAForkThatIsOver(t *testing.T) {
	d := newReportDesk(t)
	if code := d.watch("--dir", d.export, "--dir", d.Grown(2, time.Hour).Exported())(); code != exit.Tampered {
		t.Fatalf("the watch of two histories ended with %d", code)
	}
	const remark = "The associations have explained the fork."
	f := d.report(exit.Tampered, "--dir", d.export, "--remark", remark)
	if len(f.Forks) != 1 || len(f.Forks[0].Histories) != 2 || len(f.Forks[0].Convicted) != 3 || f.Watch.UnreadableLines != 0 {
		t.Fatalf("%+v", f.Forks)
	}
	if kept, lost := f.Forks[0].Histories[0], f.Forks[0].Histories[1]; *f.Forks[0].Followed != kept.First || kept.Registered != 3 || lost.Final != 2 {
		t.Errorf("%+v", f.Forks[0])
	}
	if page, _ := os.ReadFile(d.page); !bytes.Contains(page, []byte(remark)) {
		t.Error("the page lacks the remark")
	}
}
