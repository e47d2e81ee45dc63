package main

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
)

// watchedFolder is set for the process in which TestWatchOutlivesAClosedPipeAndSIGHUP runs the watch.
const watchedFolder = "CUSTODY_TEST_WATCHED_FOLDER"

func watchArguments(export, state string) []string {
	return []string{"watch", "--genesis", filepath.Join(export, tile.GenesisPath), "--dir", export, "--state", state}
}

func TestWatchOutlivesAClosedPipeAndSIGHUP(t *testing.T) {
	if export := os.Getenv(watchedFolder); export != "" {
		arguments := watchArguments(export, filepath.Join(os.Getenv(settings.Variable), "state"))
		os.Args = append(append(os.Args[:1], arguments...), "--witness", "audit.example.org", "--witness-listen", "127.0.0.1:0")
		main()
	}
	watch := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	home := t.TempDir()
	watch.Env = append(os.Environ(), watchedFolder+"="+auditortest.New(t).Exported(), settings.Variable+"="+home)
	reader, closedPipe, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer closedPipe.Close()
	reader.Close()
	watch.Stdout = closedPipe
	stderr, err := watch.StderrPipe()
	if err == nil {
		err = watch.Start()
	}
	if err != nil {
		t.Fatal(err)
	}

	// The first round ends with this line, and with a checkpoint for the closed pipe.
	for lines := bufio.NewScanner(stderr); lines.Scan() && !strings.Contains(lines.Text(), "ready to cosign"); {
	}
	_ = watch.Process.Signal(syscall.SIGHUP) // Wait reports a process that has ended
	_ = watch.Process.Signal(syscall.SIGTERM)
	said, _ := io.ReadAll(stderr)
	if err := watch.Wait(); err != nil {
		t.Errorf("the watch ended with %v: %s", err, said)
	}
}

// Nobody reads the verdict, but the exit code still tells of the finding.
func TestWatchEndsBehindAStalledReader(t *testing.T) {
	w := auditortest.New(t)
	one, other := w.Grown(2, time.Minute).Exported(), w.Grown(2, time.Hour).Exported()
	reader, stalled := io.Pipe()
	defer reader.Close()
	arguments := append(watchArguments(one, filepath.Join(t.TempDir(), "state")), "--dir", other)
	if code := run(t.Context(), arguments, homeIn(t.TempDir()), stalled, stalled); code != exit.Tampered {
		t.Errorf("exit code %d, want %d", code, exit.Tampered)
	}
}
