package main

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// loneNode is a ledger's only node, founded with the defaults.
type loneNode struct {
	t    *testing.T
	dir  string
	http string
}

func foundLoneNode(t *testing.T) *loneNode {
	t.Parallel()
	n := &loneNode{t: t, dir: t.TempDir(), http: must(localnet.FreeAddress())}
	peer, client := must(localnet.FreeAddress()), must(localnet.FreeAddress())
	config := fmt.Sprintf("data_dir: data\nidentity_dir: identity\ngenesis: genesis.json\npeer_listen: %s\nclient_listen: %s\nhttp_listen: %s\n",
		peer, client, n.http)
	must(0, os.WriteFile(n.path("node.yaml"), []byte(config), 0o600))
	must(0, os.WriteFile(n.path("passphrase"), []byte("made up for this test\n"), 0o600))
	n.run(0, "init node --id node-a --association guild-a.example.org --country BE --dir identity --sheet sheet.txt --peer-address "+peer+" --client-address "+client)
	n.run(0, "init genesis --name ledger.example.org/trade identity/part.json")
	n.run(0, "init found -c node.yaml")
	return n
}

func (n *loneNode) path(name string) string { return filepath.Join(n.dir, name) }

func (n *loneNode) command(line string) *exec.Cmd {
	command := exec.CommandContext(n.t.Context(), "custodyd", strings.Fields(line)...)
	command.Dir = n.dir
	command.Env = append(os.Environ(), keyfile.PassphraseFileVariable+"="+n.path("passphrase"))
	return command
}

// run demands an exit code, and returns all output.
func (n *loneNode) run(code int, line string) string {
	n.t.Helper()
	command := n.command(line)
	output, err := command.CombinedOutput()
	if command.ProcessState.ExitCode() != code {
		n.t.Fatalf("custodyd %s: %v, want exit code %d\n%s", line, err, code, output)
	}
	return string(output)
}

// start returns when the node is ready.
func (n *loneNode) start(log io.Writer) *exec.Cmd {
	n.t.Helper()
	process := n.command("run -c node.yaml")
	process.Stderr = log
	must(0, process.Start())
	n.t.Cleanup(func() { _ = process.Wait() }) // the end of the test has killed it
	n.awaitMetric(`custody_ready 1`)
	return process
}

func (n *loneNode) awaitMetric(pattern string) {
	n.t.Helper()
	client := http.Client{Timeout: 5 * time.Second}
	for tick, end := time.Tick(20*time.Millisecond), time.After(time.Minute); ; {
		if answer, err := client.Get("http://" + n.http + "/metrics"); err == nil {
			metrics, _ := io.ReadAll(answer.Body)
			answer.Body.Close()
			if regexp.MustCompile(`(?m)^` + pattern + `$`).Match(metrics) {
				return
			}
		}
		select {
		case <-tick:
		case <-end:
			n.t.Fatalf("the node does not show %s", pattern)
		}
	}
}

func wantExit(t *testing.T, process *exec.Cmd, code int) {
	t.Helper()
	if err := process.Wait(); process.ProcessState.ExitCode() != code {
		t.Errorf("the node ended with %v, want exit code %d", err, code)
	}
}

func TestNodeRunsAndStopsBehindAFullPipe(t *testing.T) {
	suitetest.NeedLong(t)
	n := foundLoneNode(t)
	var ends [2]int
	must(0, syscall.Pipe2(ends[:], syscall.O_NONBLOCK|syscall.O_CLOEXEC))
	defer syscall.Close(ends[0])
	for err := error(nil); err == nil; {
		_, err = syscall.Write(ends[1], []byte{'\n'})
	}
	must(0, syscall.SetNonblock(ends[1], false))
	full := os.NewFile(uintptr(ends[1]), "a full pipe")
	defer full.Close()

	process := n.start(full)
	must(0, process.Process.Signal(syscall.SIGTERM))
	wantExit(t, process, 0)
}

func TestNodeOutlivesAClosedPipeAndSIGHUP(t *testing.T) {
	n := foundLoneNode(t)
	reader, writer, err := os.Pipe()
	must(0, err)
	defer writer.Close()
	must(0, reader.Close())

	process := n.start(writer)
	must(0, process.Process.Signal(syscall.SIGHUP))
	n.awaitMetric(`custody_log_dropped_lines_total [1-9]\d*`)
	must(0, process.Process.Signal(syscall.SIGTERM))
	wantExit(t, process, 0)
}

func TestIdleNodeEndsWhenItsFolderIsReplaced(t *testing.T) {
	suitetest.NeedLong(t)
	n := foundLoneNode(t)
	var log strings.Builder
	process := n.start(&log)
	must(0, os.Rename(n.path("data"), n.path("data.away")))
	must(0, os.Mkdir(n.path("data"), 0o700))
	wantExit(t, process, 1)
	var last string
	for lines := bufio.NewScanner(strings.NewReader(log.String())); lines.Scan(); {
		if strings.Contains(lines.Text(), "msg=stopped") {
			last = lines.Text()
		}
	}
	if !strings.Contains(last, "deleted, emptied or replaced") || !strings.Contains(last, "put it back") {
		t.Errorf("the node's last word is %q", last)
	}

	// The node has left the replacement empty, and the advice works.
	must(0, os.Remove(n.path("data")))
	must(0, os.Rename(n.path("data.away"), n.path("data")))
	n.start(io.Discard)
}
