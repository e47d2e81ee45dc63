package cli

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/node/contract"
)

// TestDamagedFolder: what a store says of its own files is a finding, at its entry if
// it is about one.
func TestDamagedFolder(t *testing.T) {
	for _, c := range []struct {
		entry int64
		want  string
	}{{7, "folder x: entry 7: data-damaged: "}, {-1, "folder x: data-damaged: "}} {
		err := (&DataFolder{path: "x"}).errorOf(&contract.FolderFault{Damaged: true, Entry: c.entry})
		if ExitCode(err) != ExitTampered || !strings.Contains(err.Error(), c.want) {
			t.Errorf("exit code %d, %v; want %q", ExitCode(err), err, c.want)
		}
	}
}
