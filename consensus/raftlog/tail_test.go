package raftlog

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// walFilesIn names the files of a WAL, the newest last.
func walFilesIn(t testing.TB, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	if err != nil || len(files) == 0 {
		t.Fatalf("write-ahead log files in %s: %v, %v", dir, files, err)
	}
	return files
}

func edit(t testing.TB, path string, change func([]byte) []byte) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, change(b), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// After damage from outside the log is whole or refused, never shorter.
func TestJournalDamage(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	const count = 20
	flip := func(find func(file, word []byte) int) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			files := walFilesIn(t, dir)
			edit(t, files[len(files)-1], func(b []byte) []byte {
				if at := find(b, []byte("command")); at >= 0 {
					b[at] ^= 1
				}
				return b
			})
		}
	}
	remove := func(name func(*testing.T, string) string) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			if err := os.Remove(name(t, dir)); err != nil {
				t.Fatal(err)
			}
		}
	}
	newest := func(t *testing.T, dir string) string { return slices.Max(walFilesIn(t, dir)) }
	for name, harm := range map[string]func(t *testing.T, ahead string){
		"the newest file is missing":      remove(newest),
		"the list of files is missing":    remove(func(_ *testing.T, dir string) string { return filepath.Join(dir, metadb.FileName) }),
		"one bit of the last entry flips": flip(bytes.LastIndex),
		"one bit of an older entry flips": flip(bytes.Index),
		"the newest file is cut short": func(t *testing.T, dir string) {
			if err := os.Truncate(newest(t, dir), 700); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			ended, killed := t.TempDir(), t.TempDir()
			log, err := openForTest(t, ended)
			if err != nil {
				t.Fatal(err)
			}
			for index := range uint64(count) {
				if err := log.Logs.StoreLogs(commands(index+1, index+1)); err != nil {
					t.Fatal(err)
				}
			}
			if err := errors.Join(os.CopyFS(killed, os.DirFS(ended)), log.Close()); err != nil {
				t.Fatal(err)
			}

			harm(t, filepath.Join(killed, WALDir))
			if log, err := openForTest(t, killed); !errors.Is(err, ErrStateLost) {
				t.Errorf("after a kill: %v", err)
				if err == nil {
					t.Errorf("%d of %d entries are left", len(contents(t, log.Logs)), count)
				}
			}

			harm(t, filepath.Join(ended, WALDir))
			log, err = openForTest(t, ended)
			if errors.Is(err, ErrStateLost) {
				return
			}
			if err != nil {
				t.Fatalf("after an orderly end: %v", err)
			}
			if got := len(contents(t, log.Logs)); got != count {
				t.Errorf("after an orderly end %d of %d entries are left", got, count)
			}
			if err := log.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

// writtenWALFile gives what is written of a file of writes, and where the last one begins.
func writtenWALFile(t *testing.T, writes int) (file []byte, last int) {
	t.Helper()
	dir := t.TempDir()
	ahead, err := wal.Open(dir, wal.WithSegmentSize(64<<10))
	if err != nil {
		t.Fatal(err)
	}
	random := rand.NewChaCha8([32]byte{})
	for index := range uint64(writes) {
		data := make([]byte, 700)
		random.Read(data)
		if err := ahead.StoreLogs([]*raft.Log{{Index: 2*index + 1, Data: data}, {Index: 2*index + 2, Data: data[:300]}}); err != nil {
			t.Fatal(err)
		}
	}
	if err := ahead.Close(); err != nil {
		t.Fatal(err)
	}
	if file, err = os.ReadFile(walFilesIn(t, dir)[0]); err != nil {
		t.Fatal(err)
	}
	file = file[:len(bytes.TrimRight(file, "\x00"))+1024]
	whole := readWALFile(file)
	if whole.damaged || whole.entries != 2*writes {
		t.Fatalf("%+v of %d writes", whole, writes)
	}
	for at := whole.end - frameHeaderBytes; ; at -= 8 {
		if read := readWALFile(file[:at]); read.end < whole.end {
			return file, read.end
		}
	}
}

// Whatever a power cut leaves of the last write, the file opens.
func TestAnyPartOfTheLastWriteMayBeMissing(t *testing.T) {
	whole, last := writtenWALFile(t, 3)
	random := rand.New(rand.NewPCG(1, 1))
	for _, unit := range []int{tornBytes, 512, 4096} {
		for range 2000 {
			file, lost := slices.Clone(whole), random.Float64()
			for at := last / unit * unit; at < len(file); at += unit {
				if random.Float64() < lost {
					clear(file[max(at, last):min(at+unit, len(file))])
				}
			}
			read := readWALFile(file)
			if read.damaged || read.followed || read.entries < 4 || read.entries < 6 && bytes.Equal(file, whole) {
				t.Fatalf("units of %d bytes: %+v", unit, read)
			}
		}
	}
}

// No flipped bit of an entry is taken for a write that was cut off.
func TestAnyFlippedBitOfAnEntryIsFound(t *testing.T) {
	file, _ := writtenWALFile(t, 3)
	entry := false
	for at := walHeaderBytes; at < len(bytes.TrimRight(file, "\x00")); {
		next := at + frameHeaderBytes
		if entry = file[at] == frameEntry; entry {
			next += (int(file[at+4]) + int(file[at+5])<<8 + 7) &^ 7
		}
		for i := at + frameHeaderBytes; i < next; i++ {
			for bit := range 8 {
				file[i] ^= 1 << bit
				if read := readWALFile(file); !read.damaged {
					t.Fatalf("byte %d, bit %d: %+v", i, bit, read)
				}
				file[i] ^= 1 << bit
			}
		}
		at = next
	}
}

const killedWriterFolder = "CUSTODY_TEST_KILLED_WRITER"

// A process that is killed at any moment loses nothing that it had stored, and the log
// goes on, through full files too.
func TestKilledWriter(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	if dir := os.Getenv(killedWriterFolder); dir != "" {
		writeUntilKilled(t, dir)
	}
	if testing.Short() {
		t.Skip("writes some 50 MB; left out with -short")
	}
	dir := t.TempDir()
	for _, left := range []int{1, 45, 7} { // 36 fill a file
		process := exec.Command(os.Args[0], "-test.run=^TestKilledWriter$")
		process.Env = append(os.Environ(), killedWriterFolder+"="+dir)
		output, err := process.StdoutPipe()
		if err == nil {
			err = process.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		var stored uint64
		lines := bufio.NewScanner(output)
		for ; left > 0 && lines.Scan(); left-- {
			if _, err := fmt.Sscanf(lines.Text(), "stored %d", &stored); err != nil {
				t.Fatalf("%q: %v", lines.Text(), err)
			}
		}
		process.Process.Kill()
		for lines.Scan() { // what it had stored before it died
			fmt.Sscanf(lines.Text(), "stored %d", &stored)
		}
		process.Wait()
		log, err := openForTest(t, dir)
		if err != nil {
			t.Fatal(err)
		}
		contents(t, log.Logs) // without a gap
		first, last, err := Span(log.Logs)
		if err != nil || last < stored || stored == 0 {
			t.Fatalf("the log ends at %d, %d was stored: %v", last, stored, err)
		}
		if err := errors.Join(log.Logs.DeleteRange(first, last-1), log.Close()); err != nil {
			t.Fatal(err)
		}
	}
}

func writeUntilKilled(t *testing.T, dir string) {
	log, err := openForTest(t, dir)
	if err != nil {
		t.Fatal(err)
	}
	_, last, err := Span(log.Logs)
	for ; err == nil; fmt.Println("stored", last) {
		last++
		if err := log.Logs.StoreLogs([]*raft.Log{{Index: last, Term: 1, Data: []byte(strings.Repeat("x", 900<<10))}}); err != nil {
			t.Fatal(err)
		}
	}
	t.Fatal(err)
}

// A disk that ignores fsync can leave a WAL that ends before its own first entry.
func TestJournalOlderThanItsList(t *testing.T) {
	dir, left := t.TempDir(), t.TempDir()
	log, err := openForTest(t, dir)
	if err == nil {
		err = log.Logs.StoreLogs(commands(1, 3))
	}
	if err != nil {
		t.Fatal(err)
	}
	old, err := os.ReadFile(walFilesIn(t, filepath.Join(dir, WALDir))[0])
	if err := errors.Join(err, log.Logs.StoreLogs(commands(4, 9)), log.Logs.DeleteRange(1, 6), os.CopyFS(left, os.DirFS(dir)), log.Close()); err != nil {
		t.Fatal(err)
	}
	edit(t, walFilesIn(t, filepath.Join(left, WALDir))[0], func([]byte) []byte { return old })
	if _, err := openForTest(t, left); !errors.Is(err, ErrStateLost) {
		t.Errorf("without entries 7 to 9: %v", err)
	}
}
