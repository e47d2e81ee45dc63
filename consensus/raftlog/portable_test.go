package raftlog

import (
	"errors"
	"os"
	"testing"
)

// 'make windows-test' runs this where directories cannot be synced.
func TestPortableFiles(t *testing.T) {
	dir, err := os.MkdirTemp("", "custody-")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir) // not t.TempDir, whose cleanup fails the test under Wine 8
	files := newWALFiles(dir, true)
	if _, err := files.Load(dir); err != nil {
		t.Fatal(err)
	}
	defer files.Close()
	file, err := files.Create(dir, "segment", 4096)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(file.Sync(), file.Close(), files.Delete(dir, "segment")); err != nil {
		t.Fatal(err)
	}
	if err := files.Delete(dir, "segment"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("second Delete = %v, want ErrNotExist", err)
	}
}
