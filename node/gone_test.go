package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/store"
)

// Each node loses a file in another way. The rest of each folder stays, so that the test can still close the stores.
func TestNodeWithoutItsFilesConfirmsNothing(t *testing.T) {
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	size, root := c.awaitEqual()
	submission := c.submission(c.registration(dealer))
	leader, _ := c.leader()
	path := func(m int, names ...string) string {
		return filepath.Join(c.members[m].config.DataDir, filepath.Join(names...))
	}
	must(t, os.Remove(path(0, datadir.RaftFolder, raftlog.StoreFile)))
	must(t, os.Remove(path(1, datadir.LedgerFolder, "LOCK")))
	must(t, os.WriteFile(path(2, "other"), nil, 0o600))
	must(t, os.Rename(path(2, "other"), path(2, datadir.LedgerFolder, "LOCK")))

	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if outcome, err := leader.running.Replica().Submit(ctx, submission, contract.UntilCommitted); err == nil {
		t.Errorf("the event was confirmed: %+v", outcome)
	}
	for _, m := range c.members {
		n := m.running
		m.running = nil
		if _, err := (ownLedger{n}).SignHead(size, root, 1); !errors.Is(err, datadir.ErrGone) {
			t.Errorf("%s: signing a head returned %v", n.name, err)
		}
		n.stopProcess(fmt.Errorf("%w: a table is missing", store.ErrCorrupt))
		if err := <-n.Fatal(); !errors.Is(err, datadir.ErrGone) {
			t.Errorf("%s ended with %v", n.name, err)
		}
		if nodefile.Exists(filepath.Join(m.config.DataDir, datadir.DamageFile)) {
			t.Errorf("%s has marked a folder that is not its own", n.name)
		}
		if err := n.Close(); !errors.Is(err, ErrFatal) {
			t.Errorf("%s: Close returned %v", n.name, err)
		}
		_ = n.close() // in place of the end of the process
	}
}

func TestCloseGivesUpIfTheFolderGoesMeanwhile(t *testing.T) {
	t.Parallel()
	closing, gone := context.WithCancel(t.Context())
	err := closeUnlessGone(closing.Err, func() error {
		gone()
		<-t.Context().Done()
		return nil
	})
	if !errors.Is(err, ErrFatal) {
		t.Errorf("closing returned %v", err)
	}
}
