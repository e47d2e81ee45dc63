package consensus

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// stoppedHeir does not answer TimeoutNow: the transport gives up after raftRPCTimeout.
type stoppedHeir struct {
	*raft.InmemTransport
	asked chan struct{} // gets a value for each request
}

func (s stoppedHeir) TimeoutNow(raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse) error {
	s.asked <- struct{}{}
	<-time.After(raftRPCTimeout) // of virtual time
	return errors.New("i/o timeout")
}

// A leader that hands on its office to a node that does not answer says that it
// takes no writes as long as raft takes none, and that is not for long.
func TestHandOnToAStoppedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asked := make(chan struct{}, 100)
		c := newCluster(t, 3, func(cfg *Config) {
			cfg.seams.transport = stoppedHeir{cfg.seams.transport.(*raft.InmemTransport), asked}
		})
		defer c.close()
		c.propose("before", 5)
		leader := c.leader()
		for range 3 {
			begun := time.Now()
			handed := make(chan error, 1)
			go func() { handed <- leader.node.HandOn(t.Context()) }()
			select {
			case <-asked:
			case <-time.After(time.Minute): // of virtual time
				t.Fatal("the successor was not asked")
			}
			if _, leading := leader.node.Leading(); leading || leader.node.IsLeader() || leader.node.Status().Ready {
				t.Error("it says that it takes proposals while raft refuses them")
			}
			if err := leader.node.Barrier(t.Context()); err != nil {
				t.Errorf("it leads still, and serves no reads: %v", err)
			}
			if err := <-handed; err == nil {
				t.Fatal("leadership was handed on to a node that does not answer")
			}
			if _, err := leader.node.Propose(t.Context(), []byte("after")); err != nil {
				t.Errorf("the hand-over is over, and a write is refused: %v", err)
			}
			if took := time.Since(begun); took > 3*leader.node.config.HeartbeatTimeout {
				t.Errorf("no writes for %v", took)
			}
		}
		c.audit()
	})
}

// raft takes the first of the servers that have the longest log for the successor. One
// that stopped when nothing was being written is among them; the next hand-over passes
// it by.
func TestHandOnPassesByAStoppedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		c.propose("before", 5)
		c.settle()
		leader := c.leader()
		stopped, successor := c.others(leader)[0], c.others(leader)[1]
		c.isolate(stopped, true)
		if err := leader.node.HandOn(t.Context()); err == nil {
			t.Fatal("the first hand-over was to fail")
		}
		if err := leader.node.HandOn(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.until("the other one to lead", func() bool { return successor.node.IsLeader() })
		c.isolate(stopped, false)
		c.audit()
	})
}

// stuckLine passes heartbeats, and holds entries for one server until the end of the test.
type stuckLine struct {
	*raft.InmemTransport
	stuck *atomic.Value // raft.ServerID
	end   chan struct{}
}

func (s stuckLine) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (s stuckLine) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	if len(q.Entries) > 0 && s.stuck.Load() == id {
		<-s.end
	}
	return s.InmemTransport.AppendEntries(id, to, q, a)
}

// However often leadership is offered to a server that gets no entries, the others go on writing.
func TestRepeatedTransferToAStuckNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck, end := new(atomic.Value), make(chan struct{})
		c := newCluster(t, 3, func(cfg *Config) {
			cfg.seams.transport = stuckLine{cfg.seams.transport.(*raft.InmemTransport), stuck, end}
		})
		defer c.close()
		release := sync.OnceFunc(func() { close(end) })
		defer release()
		leader := c.leader()
		heir := leader.node.otherVoters()[0]
		stuck.Store(heir.ID)
		c.propose("before", 5)
		for range 3 {
			_ = leader.node.transfer(&heir).Error() // it cannot succeed
			<-time.After(resumePause)               // of virtual time
		}
		c.until("a write", func() bool { return c.proposeOnce(c.leader(), "after") })
		release()
		c.audit()
	})
}
