package bench

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// disk is what a node's data folder takes.
type disk struct{ ledger, index, raft uint64 }

// diskOf adds up the files of a node's data folder: the ledger's, the advisory index's, and all others,
// which are Raft's.
func diskOf(node *localnet.Node) (d disk, err error) {
	inLedger := node.LedgerDir() + string(filepath.Separator)
	inIndex := filepath.Join(node.DataDir(), datadir.AdvisoriesFolder) + string(filepath.Separator)
	err = filepath.WalkDir(node.DataDir(), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return gone(err)
		}
		info, err := entry.Info()
		if err != nil {
			return gone(err)
		}
		switch size := uint64(info.Size()); {
		case strings.HasPrefix(path, inLedger):
			d.ledger += size
		case strings.HasPrefix(path, inIndex):
			d.index += size
		default:
			d.raft += size
		}
		return nil
	})
	return d, err
}

// gone forgives a file that a node deletes while its folder is walked.
func gone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

const (
	// restInterval is how long processes must do next to nothing to be at rest, and
	// restMax how long that is waited for.
	restInterval = 500 * time.Millisecond
	restMax      = 10 * time.Second
)

// rest waits until processes take less than half a core together: two idle ledgers with
// their checkpoints take a fifth.
func rest(ctx context.Context, pids []int) {
	for began := time.Now(); time.Since(began) < restMax; {
		before := cpuTime(pids)
		wait(ctx, restInterval)
		if cpuTime(pids)-before < restInterval/2 {
			return
		}
	}
}

// memoryInterval is the distance between two looks at a process.
const memoryInterval = 200 * time.Millisecond

// watchMemory looks again and again at the anonymous memory of processes. The function that
// it returns ends that, and gives the most that one of them had; it may be called again.
func watchMemory(pids []int) func() uint64 {
	ctx, stop := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	var peak uint64
	watcher.Go(func() {
		for ; ctx.Err() == nil; wait(ctx, memoryInterval) {
			for _, pid := range pids {
				peak = max(peak, anonymousMemory(pid))
			}
		}
	})
	return func() uint64 {
		stop()
		watcher.Wait()
		return peak
	}
}
