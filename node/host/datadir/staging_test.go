package datadir

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestRetireContinuesAndKeepsRequests(t *testing.T) {
	order := []string{ServerFile, LedgerFolder, RaftFolder}
	for moved := range len(order) + 1 {
		dir := filepath.Join(t.TempDir(), "data")
		for _, name := range append([]string{"joining", retiringFolder}, order...) {
			must(t, os.MkdirAll(filepath.Join(dir, name), 0o700))
		}
		must(t, moveAll(dir, filepath.Join(dir, retiringFolder), order[:moved]))
		must(t, Retire(dir, "test"))
		left, _ := contentOf(dir)
		kept, _ := contentOf(dir + ".before-test")
		if !slices.Equal(left, []string{"joining"}) || len(kept) != len(order) {
			t.Errorf("after %d moves: left %v, kept %v", moved, left, kept)
		}
	}
}
