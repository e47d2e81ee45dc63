package datadir

import (
	"os"
	"path/filepath"
	"testing"
)

// The search for a free name must end if no name can be looked up.
func TestRenewFolderThatCannotBeRead(t *testing.T) {
	notAFolder := filepath.Join(t.TempDir(), "data")
	must(t, os.WriteFile(notAFolder, nil, 0o600))
	if err := Renew(notAFolder, Server{}); err == nil {
		t.Error("a file was taken for a data folder")
	}
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
