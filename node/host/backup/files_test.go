package backup_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/node/host/backup"
)

func TestDamageToAnyFileIsFound(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, s, trade := dataFolder(t)
	must(s.Close())
	must(os.Mkdir(filepath.Join(dir, "joining"), 0o700))
	must(os.WriteFile(filepath.Join(dir, "joining", "invitations.json"), []byte(`{"next_number":1}`), 0o600))
	to := t.TempDir()
	_, err := backup.Make(t.Context(), dir, to, "node-a", nil)
	must(err)
	files, err := filepath.Glob(filepath.Join(to, "*", "*"))
	must(err)
	sums := filepath.Join(to, "SHA256SUMS")
	for _, file := range append(files, sums) {
		content, err := os.ReadFile(file)
		must(err)
		if len(content) == 0 {
			continue
		}
		flipped := slices.Clone(content)
		flipped[min(20, len(content)-1)] ^= 1
		for _, damaged := range [][]byte{nil, content[:len(content)-1], flipped} {
			must(os.WriteFile(file, damaged, 0o600))
			if _, err := backup.Verify(t.Context(), to, trade.File, nil); err == nil || strings.Contains(err.Error(), "carrier") {
				t.Errorf("%s, %d of %d bytes: %v", file, len(damaged), len(content), err)
			}
		}
		must(os.WriteFile(file, content, 0o600))
	}

	must(os.Remove(sums)) // as older releases write it
	_, err = backup.Verify(t.Context(), to, trade.File, nil)
	must(err)
	must(os.Truncate(filepath.Join(to, "joining", "invitations.json"), 5))
	if _, err := backup.Verify(t.Context(), to, trade.File, nil); !errors.Is(err, backup.ErrDamaged) {
		t.Errorf("cut invitations without checksums: %v", err)
	}
}
