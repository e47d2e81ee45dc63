package consensus

import (
	"bytes"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
)

// A node refuses the leader's entry where its own log has one that was never
// committed. raft gets the part before the refused entry; it must not learn with
// it that its own entries are committed.
func TestRefusedEntryCommitsWhatNobodyCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var refused atomic.Int32
		c := newCluster(t, 3, func(cfg *Config) {
			if cfg.Server.Node == "c" {
				cfg.CheckCommand = func(_ uint64, b []byte) error {
					if bytes.Equal(b, []byte("x")) && refused.Load() < 3 {
						refused.Add(1)
						return errors.New("its time is 31 s ahead of this node's clock")
					}
					return nil
				}
			}
		})
		defer c.close()
		c.propose("before", 5)
		c.settle()
		a, b, f := c.members[0], c.members[1], c.members[2]
		for _, m := range c.members {
			c.stop(m)
		}
		last, now := ^uint64(0), uint64(0)
		for _, m := range c.members {
			_, end := m.disk.bounds()
			last, now = min(last, end), max(now, m.disk.ints["CurrentTerm"]+1)
		}
		for _, m := range c.members { // the same end for all: who led last may have begun a term on its way out
			if _, end := m.disk.bounds(); end > last {
				m.disk.DeleteRange(last+1, end)
			}
			m.disk.ints["CurrentTerm"] = now
		}
		term := a.disk.logs[last].Term
		// a, which led in the term of the last entry, had stored one more command.
		a.disk.logs[last+1] = raft.Log{Index: last + 1, Term: term, Type: raft.LogCommand, Data: encodeBatch([]byte("x"))}
		// f led after that, elected by b, and was cut off with a no-op and a command.
		f.disk.logs[last+1] = raft.Log{Index: last + 1, Term: now, Type: raft.LogNoop}
		f.disk.logs[last+2] = raft.Log{Index: last + 2, Term: now, Type: raft.LogCommand, Data: encodeBatch([]byte("ghost"))}
		c.isolate(f, true)
		c.start(a, ModeRun)
		c.start(b, ModeRun)
		c.propose("after", 5)
		c.start(f, ModeRun)
		c.isolate(f, false)
		c.until("a few refusals", func() bool { return refused.Load() == 3 })
		c.audit()
		if slices.ContainsFunc(f.ledger.entries(), func(e []byte) bool { return bytes.Equal(e, []byte("ghost")) }) {
			t.Error("a command that was never committed was applied")
		}
	})
}

// No request commits more of a node's log than it has been held against.
func TestNoCommitAfterTheLastEntryOfARequest(t *testing.T) {
	_, from := raft.NewInmemTransport("leader")
	to, trans := raft.NewInmemTransport("follower")
	from.Connect(to, trans)
	g := testGate(trans)
	defer func() { g.Close(); <-g.done }()
	for _, q := range []struct{ entries, commit, want uint64 }{
		{0, 3, 3}, {0, 5, 5}, {0, 6, 5}, {2, 6, 6}, {2, 7, 7}, {2, 8, 7}, {2, 1000, 7},
	} {
		request := &raft.AppendEntriesRequest{Term: 1, PrevLogEntry: 5, PrevLogTerm: 1, LeaderCommitIndex: q.commit}
		for i := range q.entries {
			request.Entries = append(request.Entries, &raft.Log{Index: 6 + i, Term: 1, Type: raft.LogNoop})
		}
		go from.AppendEntries("follower", to, request, new(raft.AppendEntriesResponse))
		rpc := <-g.Consumer()
		got := rpc.Command.(*raft.AppendEntriesRequest)
		if got.LeaderCommitIndex != q.want || len(got.Entries) != int(q.entries) {
			t.Errorf("%+v: raft gets %d entries, and %d as committed", q, len(got.Entries), got.LeaderCommitIndex)
		}
		rpc.Respond(&raft.AppendEntriesResponse{}, nil)
	}
}
