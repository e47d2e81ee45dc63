package programtest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/suitetest"
)

// releasedSteps has a func() error for each step of building a release, which takes that step once for all tests.
var releasedSteps sync.Map

// Released returns the path of "custody" or "custodyd" as a commit in the repository's history has it. The first call
// builds the program.
func Released(tb testing.TB, commit, program string) string {
	tb.Helper()
	if run(workDir, "git", "cat-file", "-e", commit) != nil {
		suitetest.Missing(tb, "mixed builds need git, and commit %s in the history", commit)
	}
	dir := Dir(tb)
	once := func(name string, step func() error) {
		tb.Helper()
		known, _ := releasedSteps.LoadOrStore(name, sync.OnceValue(step))
		if err := known.(func() error)(); err != nil {
			tb.Fatal(err)
		}
	}
	once(commit, func() error { return unpack(commit, dir) })
	once(commit+" "+program, func() error {
		return run(filepath.Join(dir, commit), "go", "build", "-trimpath", "-buildvcs=false", "-o", ".", "./cmd/"+program)
	})
	return filepath.Join(dir, commit, program)
}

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
