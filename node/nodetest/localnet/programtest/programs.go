// Package programtest builds custody, custodyd and custody-audit for the tests that run them.
package programtest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// built is a folder in which 'make test' has built the programs once for all packages.
var built = os.Getenv("CUSTODY_TEST_PROGRAMS")

var (
	folder string // of the programs
	// Tests may change both before one of them asks for the programs.
	workDir     string
	environment []string
)

// Run is m.Run for the TestMain of a package that calls Dir or Path. It removes the
// programs when the tests have ended.
func Run(m *testing.M) int {
	var err error
	if workDir, err = os.Getwd(); err == nil {
		folder, err = os.MkdirTemp("", "custody-programs-")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(folder)
	environment = os.Environ()
	return m.Run()
}

// Dir returns a folder with the programs, built at the first call. Tests may keep
// there what they share.
func Dir(tb testing.TB) string {
	tb.Helper()
	if folder == "" {
		tb.Fatal("this package's TestMain must call programtest.Run")
	}
	if err := build(); err != nil {
		tb.Fatal(err)
	}
	return folder
}

// Path returns the path of "custody", "custodyd" or "custody-audit".
func Path(tb testing.TB, program string) string {
	tb.Helper()
	return filepath.Join(Dir(tb), program)
}

const commands = "github.com/custodyledger/custodyledger/cmd/"

var build = sync.OnceValue(func() error {
	if err := openSources(); err != nil {
		return err
	}
	if built != "" {
		return errors.Join(link("custody"), link("custodyd"), link("custody-audit"))
	}
	// A test binary names no commit. If the programs did, each would discard the summaries that the other has cached.
	_, err := goCommand("build", "-buildvcs=false", "-ldflags=-w", "-o", folder+string(filepath.Separator))
	return err
})

func link(program string) error {
	return os.Symlink(filepath.Join(built, program), filepath.Join(folder, program))
}

// sources makes `go list` print what of this module a package is built from.
const sources = `{{if and .Module .Module.Main}}{{.Module.GoMod}}
{{.Dir}}
{{range .EmbedFiles}}{{$.Dir}}/{{.}}
{{end}}{{end}}`

// openSources ties the result of the tests to the sources of the programs. Go reuses a
// result until a package that the tests import, or a file that they open while they
// run, changes; what the compiler reads for them it does not see.
func openSources() error {
	paths, err := goCommand("list", "-deps", "-f", sources)
	if err != nil {
		return err
	}
	for path := range strings.FieldsFuncSeq(paths, func(r rune) bool { return r == '\n' }) {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		file.Close()
	}
	return nil
}

// goCommand runs the go command on all programs and returns its output.
func goCommand(arguments ...string) (string, error) {
	var complaints strings.Builder
	command := exec.Command("go", append(arguments, commands+"custody", commands+"custodyd", commands+"custody-audit")...)
	command.Dir, command.Env, command.Stderr = workDir, environment, &complaints
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", arguments[0], err, &complaints)
	}
	return string(output), nil
}
