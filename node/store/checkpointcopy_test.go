package store

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestCopyingFSSharesNoFile(t *testing.T) {
	table, copied := filepath.Join(t.TempDir(), "000001.sst"), filepath.Join(t.TempDir(), "000001.sst")
	if err := os.WriteFile(table, []byte("made up"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := vfs.LinkOrCopy(bufferedFS{copyingFS{vfs.Default}}, table, copied); err != nil {
		t.Fatal(err)
	}
	a, _ := os.Stat(table)
	b, _ := os.Stat(copied)
	if content, _ := os.ReadFile(copied); os.SameFile(a, b) || string(content) != "made up" {
		t.Errorf("the copy is a link, or has %q", content)
	}
}
