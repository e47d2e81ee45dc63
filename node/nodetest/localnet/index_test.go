package localnet_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// An operator may delete the advisory index before stopping the node, instead of afterward.
func TestNodeStopsWithoutItsIndex(t *testing.T) {
	suitetest.NeedLong(t)
	n := start(t, nil)
	node := n.followers()[0]
	n.must(os.RemoveAll(filepath.Join(node.DataDir(), "advisories")))
	n.must(node.Stop(n.ctx))
	log, err := node.Log()
	n.must(err)
	if count := bytes.Count(log, []byte("index failed")); count != 1 {
		t.Errorf("the failure is logged %d times", count)
	}
	n.must(node.Restart(n.ctx))
}
