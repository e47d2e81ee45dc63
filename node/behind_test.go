package node

import (
	"crypto/rand"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/host/identity"
)

// TestNodeLeftBehindTheRaftLogCatchesUp takes about a minute and a half, for
// the raft log keeps consensus.TrailingLogsMin entries.
func TestNodeLeftBehindTheRaftLogCatchesUp(t *testing.T) {
	t.Parallel()
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	leader, others := c.leader()
	behind := others[0]
	c.awaitSettled(3, c.members...)
	c.stop(behind)
	_, err := identity.AddNodeKeys(others[1].config.IdentityDir, rand.Reader)
	must(t, err)
	c.stop(others[1])
	c.startWithoutWaiting(others[1])
	c.changeNodeKeys(others[1], leader) // which it misses too
	const pointers = 2 * 1024
	var load sync.WaitGroup
	for range 3 {
		load.Go(func() {
			for leader.running.Replica().Status().RaftCommitIndex < consensus.TrailingLogsMin+pointers {
				c.record(leader, c.submission(c.registration(dealer)))
			}
		})
	}
	load.Wait()
	c.start(behind)
	c.stone(behind, dealer)
	c.awaitEqual()
	caughtUp := 0.0
	families, err := behind.running.Metrics().Gather()
	must(t, err)
	for _, f := range families {
		if f.GetName() == "custody_catch_up_entries_total" {
			caughtUp = f.GetMetric()[0].GetCounter().GetValue()
		}
	}
	if caughtUp == 0 {
		t.Error("it came back through the raft log alone")
	}
}
