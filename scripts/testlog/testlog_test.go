package main

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

const sample = "./scripts/testlog/testdata/sample"

// runSample records a real run of the sample's tests, and returns what record printed.
func runSample(t *testing.T, folder, mode string, flags ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), "go", append([]string{"test", "-json", "-count=1", "-vet=off", sample}, flags...)...)
	command.Dir, command.Env = "../..", append(os.Environ(), "SAMPLE="+mode)
	events, _ := command.Output() // the events say whether the run failed
	var printed strings.Builder
	if err := record(bytes.NewReader(events), &printed, folder); err != nil {
		t.Fatal(err)
	}
	return printed.String()
}

func mustLoad(t *testing.T, folder string) []result {
	t.Helper()
	results, err := load(folder)
	if err != nil {
		t.Fatal(err)
	}
	return results
}

func TestSecondRunTakesExactlyWhatTheFirstSkipped(t *testing.T) {
	folder := t.TempDir()
	if printed := runSample(t, folder, ""); !strings.HasPrefix(printed, "ok") || strings.Count(printed, "\n") != 1 {
		t.Errorf("a run that passes printed %q", printed)
	}
	left := neverRun(mustLoad(t, folder))
	if packages := packagesOf(left); !slices.Equal(packages, []string{sample}) {
		t.Errorf("packages %q", packages)
	}
	runSample(t, folder, "long", "-run", patternOf(left))

	results := mustLoad(t, folder)
	var passed []string
	for _, r := range results {
		if r.Action == "pass" && r.Test != "" {
			passed = append(passed, r.Test)
		}
	}
	slices.Sort(passed)
	want := []string{"TestLong", "TestLongerName", "TestTable", "TestTable", "TestTable/long_(a|b)/[c", "TestTable/quick"}
	if !slices.Equal(passed, want) {
		t.Errorf("passed %q, want %q", passed, want)
	}

	var printed strings.Builder
	if err := report(&printed, results, "# skip: "+sample+" TestOther TestNever\n"); err != nil {
		t.Error(err)
	}
	for _, text := range []string{" s  " + sample + "\n", sample + " TestNever: sample_test.go:", "needs a moon\n", "\n5 passed, 0 failed, 1 skipped\n"} {
		if !strings.Contains(printed.String(), text) {
			t.Errorf("the report lacks %q:\n%s", text, &printed)
		}
	}
	if err := report(io.Discard, results, "# skip: "+sample+" TestNev\n"); err == nil || !strings.HasSuffix(err.Error(), sample+" TestNever") {
		t.Errorf("a skip that is not listed gave %v", err)
	}
}

func TestFailureShowsItsCause(t *testing.T) {
	for _, mode := range []string{"fail", "exit"} {
		folder := t.TempDir()
		if printed := runSample(t, folder, mode, "-run", "TestLongerName"); !strings.Contains(printed, "the cause") {
			t.Errorf("%s: printed %q", mode, printed)
		}
		if err := report(io.Discard, mustLoad(t, folder), ""); err == nil || !strings.HasPrefix(err.Error(), "these failed") {
			t.Errorf("%s: the report gave %v", mode, err)
		}
	}
}

func FuzzRecord(f *testing.F) {
	f.Add(`{"Action":"output","Package":"p","Test":"T","Output":"why\n"} {"Action":"skip","Package":"p","Test":"T"} {"Action":"pass","Package":"p"}`)
	f.Fuzz(func(t *testing.T, events string) {
		folder := t.TempDir()
		if record(strings.NewReader(events), io.Discard, folder) == nil {
			mustLoad(t, folder)
		}
	})
}
