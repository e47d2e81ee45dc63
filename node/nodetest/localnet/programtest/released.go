package programtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// previousRelease is the commit of release 0.9.0, from which a rolling upgrade must work.
const previousRelease = "10cfb50d"

// releasedPrograms is the absolute path of a folder in which 'make released' has built the previous release.
var releasedPrograms = os.Getenv("CUSTODY_RELEASED_PROGRAMS")

// ReleasedNode returns the path of the previous release's custodyd. Unless CUSTODY_RELEASED_PROGRAMS names its folder,
// the first call builds that program from the repository's history.
func ReleasedNode(tb testing.TB) string {
	tb.Helper()
	if releasedPrograms != "" {
		program := filepath.Join(releasedPrograms, "custodyd")
		if _, err := os.Stat(program); err != nil {
			tb.Fatalf("CUSTODY_RELEASED_PROGRAMS: %v; run 'make released'", err)
		}
		return program
	}
	if run(workDir, "git", "cat-file", "-e", previousRelease) != nil {
		suitetest.Missing(tb, "mixed builds need git, and commit %s in the history", previousRelease)
	}
	dir := Dir(tb)
	if err := buildReleased(); err != nil {
		tb.Fatal(err)
	}
	return filepath.Join(dir, previousRelease, "custodyd")
}

var buildReleased = sync.OnceValue(func() error {
	if err := unpack(previousRelease, folder); err != nil {
		return err
	}
	return run(filepath.Join(folder, previousRelease), "go", "build", "-trimpath", "-buildvcs=false", "-ldflags=-w", "-o", ".", "./cmd/custodyd")
})

// unpack writes the files of a commit into a folder of that name below dir.
func unpack(commit, dir string) error {
	module, err := goCommand("list", "-f", "{{.Module.Dir}}")
	if err != nil {
		return err
	}
	root, _, _ := strings.Cut(module, "\n")
	archive := filepath.Join(dir, commit+".tar")
	if err := run(root, "git", "archive", "--prefix", commit+"/", "--output", archive, commit); err != nil {
		return err
	}
	return run(dir, "tar", "-xf", archive)
}

// run runs a command to its end.
func run(dir string, line ...string) error {
	command := exec.Command(line[0], line[1:]...)
	command.Dir, command.Env = dir, environment
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", command, err, output)
	}
	return nil
}
