package node

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

func TestStartCompletesAnInterruptedInstall(t *testing.T) {
	t.Parallel()
	order := []string{datadir.LedgerFolder, datadir.RaftFolder, datadir.ServerFile}
	c := found(t)
	m := c.members[0]
	for moved := range len(order) + 1 {
		staging := filepath.Join(m.config.DataDir, datadir.InstallingFolder)
		must(t, os.Mkdir(staging, 0o700))
		moveInto(t, staging, order[moved:]...)
		if _, err := offline.Rejoin(m.config, false, rand.Reader); err == nil || !strings.Contains(err.Error(), "custodyd run") {
			t.Fatalf("rejoin after %d moves: %v", moved, err)
		}
		c.startWithoutWaiting(m)
		c.stop(m)
	}
}

func TestFoundingContinuesOnceAfterItsMarker(t *testing.T) {
	t.Parallel()
	config := found(t).members[0].config
	staging := filepath.Join(config.DataDir, datadir.FoundingFolder)
	must(t, os.Mkdir(staging, 0o700))
	moveInto(t, staging, datadir.LedgerFolder, datadir.RaftFolder, datadir.ServerFile)
	must(t, datadir.Found(config))
	must(t, datadir.Retire(config.DataDir, "test"))
	if err := datadir.Found(config); err == nil || !strings.Contains(err.Error(), "founded before") {
		t.Fatalf("a second founding: %v", err)
	}
}

func TestLinkToAMissingDiskIsRefused(t *testing.T) {
	t.Parallel()
	config := found(t).members[0].config
	must(t, os.RemoveAll(config.DataDir))
	must(t, os.Symlink("unmounted", config.DataDir))
	if _, err := offline.Rejoin(config, false, rand.Reader); err == nil || !strings.Contains(err.Error(), "mount its disk") {
		t.Fatal(err)
	}
}

// moveInto moves content of a data folder back into one of its staging folders.
func moveInto(t *testing.T, staging string, names ...string) {
	t.Helper()
	for _, name := range names {
		must(t, os.Rename(filepath.Join(filepath.Dir(staging), name), filepath.Join(staging, name)))
	}
}
