package node

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestStartCompletesAnInterruptedInstall(t *testing.T) {
	t.Parallel()
	order := []string{ledgerFolder, raftFolder, serverFile}
	c := found(t)
	m := c.members[0]
	for moved := range len(order) + 1 {
		staging := filepath.Join(m.config.DataDir, installingFolder)
		must(t, os.Mkdir(staging, 0o700))
		must(t, moveAll(m.config.DataDir, staging, order[moved:]))
		if _, err := Rejoin(m.config, false, rand.Reader); err == nil || !strings.Contains(err.Error(), "custodyd run") {
			t.Fatalf("rejoin after %d moves: %v", moved, err)
		}
		c.start(m)
		c.stop(m)
	}
}

func TestFoundingContinuesOnceAfterItsMarker(t *testing.T) {
	t.Parallel()
	config := found(t).members[0].config
	staging := filepath.Join(config.DataDir, foundingFolder)
	must(t, os.Mkdir(staging, 0o700))
	must(t, moveAll(config.DataDir, staging, []string{ledgerFolder, raftFolder, serverFile}))
	must(t, Found(config))
	must(t, retire(config.DataDir, "test"))
	if err := Found(config); err == nil || !strings.Contains(err.Error(), "founded before") {
		t.Fatalf("a second founding: %v", err)
	}
}

func TestRetireContinuesAndKeepsRequests(t *testing.T) {
	order := []string{serverFile, ledgerFolder, raftFolder}
	for moved := range len(order) + 1 {
		dir := filepath.Join(t.TempDir(), "data")
		for _, name := range append([]string{"joining", retiringFolder}, order...) {
			must(t, os.MkdirAll(filepath.Join(dir, name), 0o700))
		}
		must(t, moveAll(dir, filepath.Join(dir, retiringFolder), order[:moved]))
		must(t, retire(dir, "test"))
		left, _ := contentOf(dir)
		kept, _ := contentOf(dir + ".before-test")
		if !slices.Equal(left, []string{"joining"}) || len(kept) != len(order) {
			t.Errorf("after %d moves: left %v, kept %v", moved, left, kept)
		}
	}
}

func TestLinkToAMissingDiskIsRefused(t *testing.T) {
	t.Parallel()
	config := found(t).members[0].config
	must(t, os.RemoveAll(config.DataDir))
	must(t, os.Symlink("unmounted", config.DataDir))
	if _, err := Rejoin(config, false, rand.Reader); err == nil || !strings.Contains(err.Error(), "mount its disk") {
		t.Fatal(err)
	}
}
