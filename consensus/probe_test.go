package consensus

import (
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// stallLoop makes Raft's main loop wait, as a blocked log would: the loop cannot deliver its answer to a request.
func stallLoop(n *Node) (release func()) {
	answer := make(chan raft.RPCResponse)
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	n.transport.pass(raft.RPC{Command: &raft.AppendEntriesRequest{RPCHeader: header}, RespChan: answer})
	return func() { <-answer }
}

func TestLeaderWithAHungLoopEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		c.propose("before", 3)
		hung := c.leader()
		defer stallLoop(hung.node)()
		c.until("end of the leader", func() bool { return c.fatalOf(hung) != nil })
		if err := c.fatalOf(hung); !errors.Is(err, ErrLoopHung) {
			t.Errorf("the leader ended with %v", err)
		}
		c.isolate(hung, true)
		c.propose("after", 3)
	})
}

// Nothing is committed for minutes, but no loop hangs.
func TestRefusedEntriesAndSilentPeersAreNoHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var refuses atomic.Bool
		c := newCluster(t, 3, func(config *Config) {
			config.CheckCommand = func(uint64, []byte) error {
				if refuses.Load() {
					return ErrDiskFull
				}
				return nil
			}
		})
		defer c.close()
		leader := c.leader()
		refuses.Store(true)
		if c.proposeOnce(leader, "refused") {
			t.Fatal("the command was committed")
		}
		<-time.After(time.Minute) // virtual time
		c.isolate(leader, true)
		<-time.After(time.Minute)
		for _, m := range c.members {
			if err := c.fatalOf(m); err != nil {
				t.Errorf("%s ended with %v", m.id, err)
			}
		}
	})
}

// The loop waits for the machine when Raft's queue is full, which may last long after a restart.
func TestLoopBehindSlowWorkIsNoHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1, nil)
		defer c.close()
		m := c.leader()
		defer stallLoop(m.node)()
		for range 10 {
			done := m.node.fsm.dog.watch("a slow apply")
			<-time.After(m.node.config.ApplyTimeout * 9 / 10) // virtual time
			done()
		}
		if err := c.fatalOf(m); err != nil {
			t.Errorf("the node ended with %v", err)
		}
	})
}

// A peer must not be able to end a node by announcing a pointer and never sending it.
func TestPeerThatStallsAPointerIsNoHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		leader := c.leader()
		victim := c.others(leader)[0]
		data, peer := io.Pipe()
		defer peer.Close()
		request := &raft.InstallSnapshotRequest{
			RPCHeader:       raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(leader.id.String())},
			SnapshotVersion: raft.SnapshotVersionMax, Term: leader.node.Term(), LastLogIndex: 100, LastLogTerm: leader.node.Term(),
			Size: 100, Configuration: raft.EncodeConfiguration(leader.node.members()),
		}
		go leader.trans.InstallSnapshot("", victim.trans.LocalAddr(), request, new(raft.InstallSnapshotResponse), data)
		if _, err := peer.Write([]byte{1}); err != nil { // returns when the victim reads
			t.Fatal(err)
		}
		<-time.After(time.Minute) // virtual time
		if err := c.fatalOf(victim); err != nil {
			t.Errorf("the node ended with %v", err)
		}
	})
}

func TestNothingIsAcknowledgedWithoutTheFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		errGone := errors.New("the files are gone")
		var isGone atomic.Bool
		c := newCluster(t, 1, func(config *Config) {
			config.CheckFiles = func() error {
				if isGone.Load() {
					return errGone
				}
				return nil
			}
		})
		defer c.close()
		c.propose("before", 1)
		m := c.leader()
		size, _ := m.ledger.Head()
		isGone.Store(true)
		acknowledged := c.proposeOnce(m, "lost")
		if after, _ := m.ledger.Head(); acknowledged || after != size || !errors.Is(c.fatalOf(m), errGone) {
			t.Errorf("acknowledged: %t; the ledger grew from %d to %d; the node ended with %v", acknowledged, size, after, c.fatalOf(m))
		}
	})
}
