package backup

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/node/host/datadir"
)

// TestCopyRequests: what opens the legal names is in a backup, and what a node is writing at
// that moment is not.
func TestCopyRequests(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	if err := CopyRequests(from, to); err != nil {
		t.Fatalf("a node that invited nobody: %v", err)
	}
	dir := filepath.Join(from, datadir.RequestsFolder)
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"invitations.json", "1.request", ".2.request.123"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := CopyRequests(from, to); err != nil {
		t.Fatal(err)
	}
	copied, err := os.ReadDir(filepath.Join(to, datadir.RequestsFolder))
	if err != nil || len(copied) != 2 {
		t.Errorf("%v, %v", copied, err)
	}
	if b, err := os.ReadFile(filepath.Join(to, datadir.RequestsFolder, "1.request")); err != nil || string(b) != "1.request" {
		t.Errorf("%q, %v", b, err)
	}
}
