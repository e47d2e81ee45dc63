package localnet_test

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/store"
)

// A node without a reserve ends when its disk is full; the others carry on, whether it
// led them or not. With room again it catches up.
func TestFullDisk(t *testing.T) {
	suitetest.NeedLong(t)
	if os.Geteuid() != 0 {
		suitetest.Missing(t, "mounting a small file system takes root")
	}
	var small *localnet.Node
	n := start(t, func(net *localnet.Net) {
		small = net.Nodes()[0]
		if err := mountSmall(t, small.DataDir(), 192<<20); err != nil {
			suitetest.Missing(t, "no small file system can be mounted here: %v", err)
		}
		if err := small.Configure("limits: {disk_reserve_bytes: 0}\n"); err != nil {
			t.Fatal(err)
		}
	})
	load := n.trade(100)
	n.finish(load)

	// The node may write into space that it has reserved, or free a file after the disk was filled.
	const roundsMax = 20
	var fillers []func()
	for len(fillers) < roundsMax && small.Running() {
		fillers = append(fillers, n.fill(small, 0))
		n.finish(n.trade(500)) // by the two others, if need be
	}
	t.Logf("the disk was filled %d times", len(fillers))
	n.endedSaying(small, "Free some space")
	for _, free := range fillers {
		free()
	}
	n.must(small.Restart(n.ctx))
	n.verify()
}

// mountSmall puts a file system in memory in a folder's place, with the folder's content.
// If mounting is not allowed, the folder stays as it is.
func mountSmall(t testing.TB, dir string, sizeBytes int) error {
	content := t.TempDir()
	if err := os.CopyFS(content, os.DirFS(dir)); err != nil {
		return err
	}
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%d,mode=0700", sizeBytes)); err != nil {
		return err
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	return os.CopyFS(dir, os.DirFS(content))
}

// fill takes all but leftBytes of the small disk of a node, until free is called.
func (n *network) fill(node *localnet.Node, leftBytes uint64) (free func()) {
	n.t.Helper()
	f, err := os.CreateTemp(node.DataDir(), "filler")
	n.must(err)
	defer f.Close()
	block := make([]byte, 1<<20)
	for {
		left, _, err := store.DiskSpace(node.DataDir())
		n.must(err)
		if left <= leftBytes {
			return func() { n.must(os.Remove(f.Name())) }
		}
		if _, err := f.Write(block); !errors.Is(err, syscall.ENOSPC) {
			n.must(err)
		}
	}
}
