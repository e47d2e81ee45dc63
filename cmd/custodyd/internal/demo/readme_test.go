package demo

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/transcripttest"
)

const repository = "../../../.."

// makeBlocks are the README's only blocks that are not pasted, because this test is a part of both commands.
var makeBlocks = []string{"make demo\n", "make test\n"}

// pastedPages are the pages whose blocks are pasted beside the running demo, in this order.
var pastedPages = []string{"README.md", "docs/quickstart.md"}

var fencedBlock = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$")

// example is a block of commands, with the excerpt of its output that the page shows, if any.
type example struct{ commands, shown string }

// examplesOf returns a page's sh blocks, each with the text block that follows it. Any block that nothing checks
// fails the test.
func examplesOf(t *testing.T, page string) (examples []example) {
	t.Helper()
	previous := ""
	for _, block := range fencedBlock.FindAllStringSubmatch(readSource(page), -1) {
		language, body := block[1], block[2]
		switch {
		case slices.Contains(makeBlocks, body):
			language = "make"
		case language == "sh":
			examples = append(examples, example{commands: body})
		case language == "text" && previous == "sh":
			examples[len(examples)-1].shown = body
		default:
			t.Errorf("%s has a block that is neither commands nor their output:\n%s", page, block[0])
		}
		previous = language
	}
	if len(examples) == 0 {
		t.Fatalf("%s has no commands", page)
	}
	return examples
}

func readSource(name string) string {
	return string(must(os.ReadFile(filepath.Join(repository, name))))
}

// An interactive zsh takes a comment for a command, or for arguments.
func TestPastedBlocksHaveNoComments(t *testing.T) {
	for _, page := range pastedPages {
		for _, example := range examplesOf(t, page) {
			if strings.Contains(example.commands, "#") {
				t.Errorf("%s has a comment in a block of commands:\n%s", page, example.commands)
			}
		}
	}
}

// newClone makes a folder that stands in for a clone after 'make build', so that the test writes nothing into the repository.
func newClone(t *testing.T, clone string) {
	check(os.Mkdir(clone, 0o700))
	check(os.Symlink(programtest.Dir(t), filepath.Join(clone, "bin")))
	for _, name := range []string{"Makefile", "go.mod", "go.sum", "docs", "ledger", "node", "proto", "scripts"} {
		check(os.Symlink(must(filepath.Abs(filepath.Join(repository, name))), filepath.Join(clone, name)))
	}
}

// makeDemo returns the command that 'make demo' runs after the build. It runs without make, so that it gets the test's signals.
func makeDemo(t *testing.T, clone string) *exec.Cmd {
	t.Helper()
	dryRun := exec.Command("make", "--dry-run", "--no-print-directory", "--old-file=build", "demo", "ARGS=")
	dryRun.Dir, dryRun.Env = clone, append(os.Environ(), "MAKEFLAGS=")
	line, err := dryRun.Output()
	if err != nil {
		t.Fatalf("%s: %v", dryRun, err)
	}
	command := exec.Command("sh", "-c", "exec "+string(line))
	command.Dir = clone
	return command
}

// pastePages pastes each block into a new shell with an empty home folder, and compares the output with the page's.
// printed has the commands that the demo has ended with.
func pastePages(t *testing.T, clone, printed string) {
	dir, home := filepath.Join(clone, "demo"), filepath.Join(clone, "empty home")
	check(os.Mkdir(home, 0o700))
	defer stopShopOnItsOwn(dir)

	// The demo names its env file by the full path, which works in any folder.
	source := "source " + commandLine(filepath.Join(must(filepath.EvalSymlinks(dir)), envFile))
	if want := strings.Replace(examplesOf(t, "README.md")[0].commands, "source demo/env", source, 1); printed != want {
		t.Errorf("the demo ends with\n%s\nbut the README has\n%s", printed, want)
	}

	environment := append(goSettings(), "HOME="+home, "PATH="+os.Getenv("PATH"),
		"CUSTODY_PROFILE=my-own-shop", "CUSTODY_BOOK="+filepath.Join(home, "my-own.custody-book")) // the env file must unset these
	for _, page := range pastedPages {
		for _, example := range examplesOf(t, page) {
			shell := exec.CommandContext(t.Context(), "bash", "-eu", "-c", example.commands)
			shell.Dir, shell.Env = clone, environment
			output, err := shell.CombinedOutput()
			if err != nil {
				t.Fatalf("%s: %v\n%s\n%s", page, err, example.commands, output)
			}
			_, isShown := transcripttest.Excerpt(transcripttest.Lines(example.shown), transcripttest.Lines(string(output)))
			if example.shown != "" && !isShown {
				t.Errorf("%s:\n%s\nprinted\n%s\nbut the page shows\n%s", page, example.commands, output, example.shown)
			}
		}
	}

	// The go command keeps counters in the home folder, but our programs must keep nothing there.
	check(fs.WalkDir(os.DirFS(home), ".", func(path string, _ fs.DirEntry, _ error) error {
		if strings.Contains(path, "custody") {
			t.Errorf("the commands wrote %s into the home folder", path)
		}
		return nil
	}))
}

// goSettings lets 'go run' use the test's caches, which are usually in the real home folder.
func goSettings() (settings []string) {
	for _, name := range []string{"GOCACHE", "GOMODCACHE", "GOFLAGS", "GOTOOLCHAIN", "CGO_ENABLED"} {
		value := must(exec.Command("go", "env", name).Output())
		settings = append(settings, name+"="+strings.TrimSpace(string(value)))
	}
	return settings
}

// stopShopOnItsOwn ends the node that 'custody start' has left in the background, and waits for its end.
func stopShopOnItsOwn(dir string) {
	for _, name := range must(fs.Glob(os.DirFS(dir), homeDir+"/profiles/*/node/node.lock")) {
		path := filepath.Join(dir, name)
		_ = os.Remove(filepath.Join(filepath.Dir(path), "contact.json")) // the node may have stopped by itself
		lock := flock.New(path)
		check(errors.Join(lock.Lock(), lock.Unlock()))
	}
}
