package bench

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/node/localnet"
)

// disk is what a node's data folder takes.
type disk struct{ ledger, raft uint64 }

// diskOf adds up the files of a node's data folder: the ledger's, and all others, which
// are raft's.
func diskOf(node *localnet.Node) (d disk, err error) {
	inLedger := node.LedgerDir() + string(filepath.Separator)
	err = filepath.WalkDir(node.DataDir(), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return gone(err)
		}
		info, err := entry.Info()
		if err != nil {
			return gone(err)
		}
		if strings.HasPrefix(path, inLedger) {
			d.ledger += uint64(info.Size())
		} else {
			d.raft += uint64(info.Size())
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
func rest(ctx context.Context, pids []int) error {
	tick := time.NewTicker(restInterval)
	defer tick.Stop()
	for began, before := time.Now(), cpuTime(pids); time.Since(began) < restMax; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		now := cpuTime(pids)
		if now-before < restInterval/2 {
			return nil
		}
		before = now
	}
	return nil
}

// memoryInterval is the distance between two looks at a process.
const memoryInterval = 200 * time.Millisecond

// memoryWatch looks again and again at how much anonymous memory processes have.
type memoryWatch struct {
	stop chan struct{}
	done sync.WaitGroup
	once sync.Once
	peak uint64 // of the largest process; owned by the goroutine until done
}

func watchMemory(pids []int) *memoryWatch {
	w := &memoryWatch{stop: make(chan struct{})}
	w.done.Go(func() {
		tick := time.NewTicker(memoryInterval)
		defer tick.Stop()
		for {
			for _, pid := range pids {
				w.peak = max(w.peak, anonymousMemory(pid))
			}
			select {
			case <-tick.C:
			case <-w.stop:
				return
			}
		}
	})
	return w
}

// end gives the most that one of the processes had. It may be called again.
func (w *memoryWatch) end() uint64 {
	w.once.Do(func() { close(w.stop) })
	w.done.Wait()
	return w.peak
}
