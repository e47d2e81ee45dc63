package node

import (
	"fmt"
	"testing"

	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/version"
	"github.com/custodyledger/custodyledger/node/store"
)

func TestVersionNamesTheFormatsOfANode(t *testing.T) {
	if want := fmt.Sprintf("%s, %s, store %d to %d", datadir.Format, backup.Format, store.Format, store.FormatNewest); version.NodeFormats != want {
		t.Errorf("--version says %q, the node writes %q", version.NodeFormats, want)
	}
}
