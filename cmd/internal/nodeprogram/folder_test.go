package nodeprogram

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/internal/exit"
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
		if exit.Code(err) != exit.Tampered || !strings.Contains(err.Error(), c.want) {
			t.Errorf("exit code %d, %v; want %q", exit.Code(err), err, c.want)
		}
	}
}
