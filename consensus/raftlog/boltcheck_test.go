package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/metadb"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

const smallWALBytes = 64 << 10

func openSmall(dir string) (*Disk, error) {
	return Open(dir, smallWALBytes, hclog.NewNullLogger(), func(error) {})
}

// killedLog returns the folder of a killed process. Its raft.db has a branch page, a long page and an inline bucket,
// and its WAL has entries 41 to 45.
func killedLog(t *testing.T) string {
	t.Helper()
	dir, killed := t.TempDir(), t.TempDir()
	entries := commands(1, 45)
	for _, entry := range entries {
		entry.Data = make([]byte, 100)
	}
	entries[20].Data = make([]byte, 2*os.Getpagesize())
	for _, part := range [][]*raft.Log{entries[:40], entries[40:]} {
		log, err := openSmall(dir)
		if err != nil {
			t.Fatal(err)
		}
		err = errors.Join(log.Logs.StoreLogs(part), log.Stable.SetUint64([]byte("term"), 1))
		if part[0].Index > 1 {
			err = errors.Join(err, os.CopyFS(killed, os.DirFS(dir)))
		}
		if err = errors.Join(err, log.Close()); err != nil {
			t.Fatal(err)
		}
	}
	return killed
}

func filesOf(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			var content []byte
			content, err = os.ReadFile(filepath.Join(dir, name))
			files[name] = string(content)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Damage to a page is either harmless or is named, by a diagnosis and by a start alike. A panic would end the test.
func TestDamagedPages(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	whole := killedLog(t)
	for _, name := range []string{StoreFile, filepath.Join(WALDir, metadb.FileName)} {
		refused := 0
		try := func(what string, harm func([]byte) []byte) {
			dir := filepath.Join(t.TempDir(), "raft")
			defer os.RemoveAll(dir)
			if err := os.CopyFS(dir, os.DirFS(whole)); err != nil {
				t.Fatal(err)
			}
			edit(t, filepath.Join(dir, name), harm)
			for _, open := range []func(string) (*Disk, error){OpenReadOnly, openSmall} {
				log, err := open(dir)
				if err == nil {
					err = log.Close()
				}
				if errors.Is(err, ErrStateLost) {
					refused++
				} else if err != nil && !errors.Is(err, ErrReadOnly) {
					t.Errorf("%s, %s: %v", name, what, err)
				}
			}
		}
		content, pageBytes := []byte(filesOf(t, whole)[filepath.ToSlash(name)]), os.Getpagesize()
		for start := 0; start < len(bytes.TrimRight(content, "\x00")); start += pageBytes {
			try(fmt.Sprint("cut at ", start+1), func(b []byte) []byte { return b[:start+1] })
			// These are bytes of the page's id, kind, count and length, and of each field of its first element.
			for _, offset := range []int{0, 8, 10, 11, 12, 16, 19, 20, 24, 27, 28, 31} {
				try(fmt.Sprint("a bit of byte ", start+offset), func(b []byte) []byte {
					b[start+offset] ^= 1
					return b
				})
			}
		}
		if refused == 0 {
			t.Errorf("no damage to %s was refused", name)
		}
	}
}

func TestReadOnlyLogHasEverythingAndChangesNothing(t *testing.T) {
	dir := killedLog(t)
	before := filesOf(t, dir)
	log, err := OpenReadOnly(dir)
	if err != nil {
		t.Fatal(err)
	}
	if got := len(contents(t, log.Logs)); got != 45 {
		t.Errorf("the log has %d entries, want 45", got)
	}
	for _, err := range []error{log.Logs.StoreLogs(commands(46, 46)), log.Logs.DeleteRange(1, 45), log.Stable.Set(keyWAL, walAtRest)} {
		if !errors.Is(err, ErrReadOnly) {
			t.Errorf("a write returned %v", err)
		}
	}
	if err := log.Close(); err != nil || !maps.Equal(filesOf(t, dir), before) {
		t.Errorf("the files have changed, or Close failed: %v", err)
	}
}
