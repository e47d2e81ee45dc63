package raftlog

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

const tracedFolder = "CUSTODY_TEST_TRACED_WRITER"

// The simulation replaces the operating system's files, so this watches the real ones:
// when a call to the log returns, every file that it wrote has been synced since.
func TestRealFilesAreSynced(t *testing.T) {
	if dir := os.Getenv(tracedFolder); dir != "" {
		writeEveryFile(t, dir)
		return
	}
	if err := exec.Command("strace", "true").Run(); err != nil {
		suitetest.Missing(t, "needs a working strace: %v", err)
	}
	traced := exec.Command("strace", "-f", "-y", "-e", "trace=write,pwrite64,fsync,fdatasync", os.Args[0], "-test.run=^TestRealFilesAreSynced$")
	traced.Env = append(os.Environ(), tracedFolder+"="+t.TempDir())
	calls, err := traced.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, calls)
	}
	dirty, written := map[string]bool{}, map[string]bool{}
	for line := range strings.Lines(string(calls)) {
		call, rest, _ := strings.Cut(line, "<")
		path, rest, _ := strings.Cut(rest, ">")
		switch {
		case strings.Contains(call, "pwrite64("):
			dirty[path], written[filepath.Ext(path)] = true, true
		case strings.Contains(call, "sync("):
			delete(dirty, path)
		case strings.Contains(rest, "returned") && len(dirty) > 0:
			t.Fatalf("not synced: %v", dirty)
		}
	}
	if !written[".db"] || !written[".wal"] {
		t.Errorf("strace saw only writes to %v", written)
	}
}

func writeEveryFile(t *testing.T, dir string) {
	returned := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
		fmt.Println("returned")
	}
	log, err := openForTest(t, dir)
	returned(err)
	returned(log.Logs.StoreLogs(commands(1, 5)))
	returned(log.Stable.SetUint64([]byte("CurrentTerm"), 2))
	returned(log.Logs.DeleteRange(4, 5))
	returned(log.Close())
}
