package durable

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// 'make windows-test' runs this where an open file cannot be replaced.
func TestRenameOverOpenFile(t *testing.T) {
	dir, err := os.MkdirTemp("", "custody-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir) // not t.TempDir, whose cleanup fails the test under Wine 8
	from := filepath.Join(dir, "new")
	to := filepath.Join(dir, "old")
	if err := os.WriteFile(from, []byte("new"), 0o600); err != nil {
		t.Fatal(err)
	}
	scanner, err := os.Create(to)
	if err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(50*time.Millisecond, func() { scanner.Close() })
	if err := Rename(from, to); err != nil {
		t.Fatal(err)
	}
	if err := SyncDir(dir); err != nil {
		t.Error(err)
	}
	if got, err := os.ReadFile(to); string(got) != "new" {
		t.Errorf("content = %q, %v; want the new one", got, err)
	}
}
