package audit

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/export"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// TestDamagedCopy changes a bit in each tile of an export. The export, a full audit and a resumed one all notice.
func TestDamagedCopy(t *testing.T) {
	h := newHistory(t)
	for len(h.Twin.Entries) < 260 { // more than a tile; some are refused
		h.Twin.Apply(h.Now, h.Register(h.Dealers[0]))
	}
	h.final()
	state := filepath.Join(t.TempDir(), "verified.state")
	full := []string{"audit", "--genesis", h.genesis(), "--dir", h.folder, "-o", "json"}
	resumed := append(full[:len(full):len(full)], "--state", state)
	audit := func(args []string) (code int, source auditor.SourceResult, stderr string) {
		var out bytes.Buffer
		code, stderr = commandLine(t.Context(), t, &out, args...)
		var report auditor.Result
		if err := json.Unmarshal(out.Bytes(), &report); err != nil {
			t.Fatal(err, stderr)
		}
		return code, report.Sources[0], stderr
	}
	for range 2 {
		if code, source, stderr := audit(resumed); code != cli.ExitDone || source.Unread != 0 {
			t.Fatalf("the whole copy: exit code %d, %+v, %s", code, source, stderr)
		}
	}
	config := export.Config{Folder: h.folder, Genesis: h.File, Note: h.FinalNote(uint64(len(h.Twin.Entries))), Source: h}
	err := filepath.WalkDir(filepath.Join(h.folder, "tile"), func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		whole, err := os.ReadFile(path)
		for _, at := range []int{len(whole) / 2, len(whole)/2 + len(whole)/100, len(whole) - 1} {
			changed := bytes.Clone(whole)
			changed[at] ^= 1
			err = errors.Join(err, os.WriteFile(path, changed, 0o600))
			if _, err := export.Write(t.Context(), config); !errors.Is(err, export.ErrDamaged) {
				t.Errorf("export after byte %d of %s: %v", at, path, err)
			}
			for _, args := range [][]string{full, resumed} {
				code, source, stderr := audit(args)
				if code != cli.ExitTampered || !source.Finding.Damaged || strings.Contains(source.Finding.Message, sign.EventPayloadType) {
					t.Errorf("%v after byte %d of %s: exit code %d, %+v, %s", args[7:], at, path, code, source.Finding, stderr)
				}
			}
		}
		return errors.Join(err, os.WriteFile(path, whole, 0o600))
	})
	if err != nil {
		t.Fatal(err)
	}
}
