package consensus

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A follower that is told of a commit applies it at once; it does not wait for the
// leader's next request.
func TestWaitCommittedNeedsNoRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		c.propose("before", 5)
		leader := c.leader()
		for i := range 20 {
			c.settle()
			index := leader.node.raft.LastIndex() + 1
			if _, err := leader.node.Propose(t.Context(), []byte{byte(i)}); err != nil {
				t.Fatal(err)
			}
			begun := time.Now()
			entry := EntryID{Index: index, Term: leader.node.raft.CurrentTerm()}
			for _, m := range c.members {
				if err := m.node.WaitCommitted(t.Context(), entry); err != nil {
					t.Fatal(err)
				}
			}
			if took := time.Since(begun); took >= commitTimeout { // of virtual time
				t.Errorf("command %d: took %v", i, took)
			}
		}
		c.audit()
	})
}

// What was said about another entry, another term, or by nobody in particular
// commits nothing.
func TestWaitCommittedBelievesNothingElse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		c.propose("before", 5)
		c.settle()
		old := c.leader()
		term := old.node.raft.CurrentTerm()
		at := old.node.AppliedIndex()
		for _, m := range c.members {
			if m != old {
				c.isolate(m, true) // the command reaches nobody
			}
		}
		p, err := old.node.Begin([]byte("on one disk"))
		if err != nil {
			t.Fatal(err)
		}
		c.until("the command in the old leader's log", func() bool { return old.node.raft.LastIndex() > at })
		c.isolate(old, true)
		for _, m := range c.members {
			if m != old {
				c.isolate(m, false)
			}
		}
		c.until("another leader", func() bool { l := c.leader(); return l != nil && l != old })
		for what, entry := range map[string]EntryID{
			"the own entry, of the old term":           {at + 1, term},
			"an entry that is not there":               {at + 1000, term},
			"the own index with the new leader's term": {at + 1, c.leader().node.raft.CurrentTerm()},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			if err := old.node.WaitCommitted(ctx, entry); err == nil {
				t.Errorf("%s was believed", what)
			}
			cancel()
		}
		if now := old.node.AppliedIndex(); now != at {
			t.Errorf("applied up to %d", now)
		}
		c.isolate(old, false)
		c.audit()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := p.Wait(ctx); err == nil {
			t.Error("a command that was never committed was answered")
		}
	})
}

// hangDisk has the writes to a member's disk wait until lift is called.
func (c *cluster) hangDisk(m *member) (lift func()) {
	hang := make(chan struct{})
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	m.disk.hang = hang
	return sync.OnceFunc(func() {
		m.disk.mu.Lock()
		m.disk.hang = nil
		m.disk.mu.Unlock()
		close(hang)
	})
}

// A follower reads through a leader whose own disk has not the newest command yet.
// It gets to see nothing that the leader may still lose.
func TestReadThroughFollowerBeforeLeadersDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		c.propose("before", 10)
		leader := c.leader()
		c.settle()
		others := c.others(leader)
		reader, away := others[0], others[1]
		c.isolate(away, true)
		at := leader.node.raft.LastIndex() + 1
		lift := c.hangDisk(leader)
		defer lift()
		if _, err := leader.node.Begin([]byte("on the follower's disk only")); err != nil {
			t.Fatal(err)
		}
		c.until("raft to call it committed", func() bool { return leader.node.raft.CommitIndex() >= at })
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		entry, err := leader.node.ReadIndex(ctx)
		if err != nil {
			t.Fatalf("a read waits for a write that nobody was told of: %v", err)
		}
		if err := reader.node.WaitCommitted(ctx, entry); err != nil {
			t.Fatal(err)
		}
		if now := reader.node.AppliedIndex(); now >= at {
			t.Errorf("the follower applied entry %d, which only its own disk has", at)
		}
		// The leader loses its power, and leads or elects the next one without the entry.
		disk, mem := leader.disk.crash(), leader.ledger.crash()
		c.mu.Lock()
		leader.running = false
		c.mu.Unlock()
		c.connect()
		lift()
		leader.node.Shutdown()
		leader.disk, leader.ledger = disk, mem
		c.isolate(reader, true)
		c.isolate(away, false)
		c.start(leader, ModeRun)
		c.propose("without it", 5)
		c.isolate(reader, false)
		c.audit()
	})
}

// By no way does an index leave a leader, or show on it, before its own disk has the
// entry; by each it does afterwards. DESIGN.md has the list.
func TestNothingLeavesBeforeTheLeadersDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		c.propose("before", 10)
		leader := c.leader()
		c.settle()
		followers := c.others(leader)
		ways := map[string]func() uint64{
			"a read": func() uint64 {
				entry, err := leader.node.ReadIndex(t.Context())
				if err != nil {
					t.Error(err)
				}
				return entry.Index
			},
			"a rejoining server's goal": func() uint64 {
				var asked uint64
				progress := func(context.Context) (PeerProgress, error) {
					asked++
					return PeerProgress{AppliedIndex: asked}, nil
				}
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				if err := leader.node.awaitPeer(ctx, followers[0].id, progress); err != nil {
					t.Error(err)
				}
				return asked
			},
			"the status": func() uint64 { return leader.node.Status().CommitIndex },
			"applying":   leader.node.AppliedIndex,
			"the ledger, of which heads and statements are made": func() uint64 { return leader.ledger.Position().Index },
			"a pointer": func() uint64 {
				leader.node.raft.Snapshot() // its answer waits for what is being applied
				synctest.Wait()
				p, _ := leader.ledger.Pointer()
				return p.Index
			},
			"append requests": func() uint64 {
				return max(followers[0].node.raft.CommitIndex(), followers[1].node.raft.CommitIndex())
			},
		}
		at := leader.node.raft.LastIndex() + 1
		lift := c.hangDisk(leader)
		defer lift()
		p, err := leader.node.Begin([]byte("on two disks of three"))
		if err != nil {
			t.Fatal(err)
		}
		c.until("raft to call it committed", func() bool { return leader.node.raft.CommitIndex() >= at })
		time.Sleep(time.Second) // of virtual time: heartbeats and commit indexes go round
		for way, index := range ways {
			if got := index(); got >= at {
				t.Errorf("%s: %d, and the leader's disk ends at %d", way, got, at-1)
			}
		}
		select {
		case <-p.done:
			t.Error("the command was answered")
		default:
		}
		lift()
		if _, err := p.Wait(t.Context()); err != nil {
			t.Fatal(err)
		}
		for way, index := range ways {
			c.until(way+" to follow", func() bool { return index() >= at })
		}
		c.audit()
	})
}

// raft hands a follower no barrier, and a quiet ledger brings nothing after it. Whatever the
// leader names, to a reader or as the mark for a server without a vote, must be reached all the same.
func TestFollowersReachWhatFollowsAPointerAtABarrier(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		c.propose("before", 5)
		c.settle()
		leader := c.leader()
		if err := leader.node.raft.Barrier(0).Error(); err != nil {
			t.Fatal(err)
		}
		t.Log("the pointer:", leader.node.raft.Snapshot().Error())
		entry, err := leader.node.ReadIndex(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range c.others(leader) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if err := m.node.WaitCommitted(ctx, entry); err != nil {
				t.Errorf("a read at %s waits for entry %d: %v", m.id, entry.Index, err)
			}
			if err := m.node.WaitApplied(ctx, leader.node.AppliedIndex()); err != nil {
				t.Errorf("%s does not apply as much as its leader: %v", m.id, err)
			}
		}
		c.propose("after", 1)
		if err := leader.node.raft.Snapshot().Error(); err != nil {
			t.Errorf("no pointer after the next command: %v", err)
		}
		c.audit()
	})
}
