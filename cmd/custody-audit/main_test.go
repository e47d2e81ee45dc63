package main

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
)

// homeIn returns an environment that has nothing but a settings folder.
func homeIn(folder string) func(string) string {
	return func(name string) string { return map[string]string{settings.Variable: folder}[name] }
}

// typed runs a command line as a new user, demands an exit code, and returns the standard output.
func typed(t *testing.T, code int, args ...string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	if got := run(t.Context(), args, homeIn(t.TempDir()), &stdout, &stderr); got != code {
		t.Fatalf("%v: exit code %d, want %d\n%s%s", args, got, code, &stdout, &stderr)
	}
	return stdout.String()
}

func TestHelpFitsOneScreen(t *testing.T) {
	lines := strings.Split(strings.TrimSpace(typed(t, exit.Done, "--help")), "\n")
	if len(lines) > 23 || slices.ContainsFunc(lines, func(line string) bool { return len(line) > 80 }) {
		t.Errorf("the help does not fit 80 columns and 24 lines:\n%s", strings.Join(lines, "\n"))
	}
	for _, cmd := range new(app).rootCommand().Commands() {
		if !slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, "  "+cmd.Name()+" ") }) {
			t.Errorf("the help lacks %s", cmd.Name())
		}
	}
}

// An auditor with nothing but this program finds a fork, and checks the evidence.
func TestAuditAndVerify(t *testing.T) {
	w := auditortest.New(t)
	one, other := w.Grown(2, time.Minute).Exported(), w.Grown(2, time.Hour).Exported()
	genesis, folder := filepath.Join(one, tile.GenesisPath), t.TempDir()
	audit := func(code int, export string) (result auditor.Result) {
		t.Helper()
		out := typed(t, code, "audit", "--genesis", genesis, "--dir", export, "--state", filepath.Join(folder, "state"), "--evidence", folder, "-o", "json")
		if err := json.Unmarshal([]byte(out), &result); err != nil {
			t.Fatal(err)
		}
		return result
	}
	if result := audit(exit.Done, one); !result.OK || result.Size != w.Head.Size+2 {
		t.Fatalf("%+v", result)
	}
	file := audit(exit.Tampered, other).Sources[0].Evidence

	var verdict auditor.EvidenceResult
	if err := json.Unmarshal([]byte(typed(t, exit.Done, "verify", file, "--genesis", genesis, "-o", "json")), &verdict); err != nil || len(verdict.Answerable) != 3 {
		t.Errorf("%+v, %v", verdict, err)
	}
	typed(t, exit.Local, "verify", genesis, "--genesis", genesis)
}

func TestWrongUse(t *testing.T) {
	export := auditortest.New(t).Exported()
	state := filepath.Join(t.TempDir(), "state")
	watch := []string{"watch", "--genesis", filepath.Join(export, tile.GenesisPath), "--dir", export, "--witness-listen", "127.0.0.1:0"}
	for _, args := range [][]string{
		{"sell"},
		{"audit", "--dir", export},
		{"audit", "stray"},
		{"export"},
		{"audit", "-o", "yaml"},
		slices.Concat(watch, []string{"--state", state}),
		slices.Concat(watch, []string{"--witness", "audit.example.org"}),
		slices.Concat(watch, []string{"--state", state, "--witness", "two words"}),
		slices.Concat(watch, []string{"--state", state, "--witness", "audit.example.org", "--witness-give-up", "yes"}),
	} {
		typed(t, exit.Local, args...)
	}
}
