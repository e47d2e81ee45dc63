package consensus

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

// transfer begins to hand leadership to a voter; if to is nil, to one that keeps up.
//
// raft is asked once in a term. A transfer that times out may leave a request with the
// goroutine that replicates to the successor. A second one then waits for that goroutine, for
// good if the term ends meanwhile, and raft refuses commands in all later terms too
// (v1.7.3 and v1.8.0).
func (n *Node) transfer(to *raft.Server) raft.Future {
	term := n.raft.CurrentTerm()
	switch {
	case n.transferTerm.Swap(term) == term:
		return directTransfer{n, term, to}
	case to == nil:
		return n.raft.LeadershipTransfer()
	}
	return n.raft.LeadershipTransferToServer(to.ID, to.Address)
}

// directTransfer has a successor stand for election without raft's help. One whose log is too
// short loses, which costs the cluster an ordinary election.
type directTransfer struct {
	n    *Node
	term uint64
	to   *raft.Server
}

// Error makes the transfer, and is nil if the term has ended by it.
func (d directTransfer) Error() error {
	n := d.n
	since := n.transport.answers.begin()
	if err := d.replicate(); err != nil {
		return err
	}
	to, ok := d.successor(since)
	if !ok {
		return errors.New("consensus: no other voter answers, so none can take over leadership")
	}
	if !d.leads() {
		return raft.ErrNotLeader
	}
	self := n.config.Server.String()
	request := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{
		ProtocolVersion: raft.ProtocolVersionMax,
		ID:              []byte(self),
		Addr:            n.transport.EncodePeer(raft.ServerID(self), raft.ServerAddress(self)),
	}}
	if err := n.transport.TimeoutNow(to.ID, to.Address, request, new(raft.TimeoutNowResponse)); err != nil {
		return err
	}
	for end := time.Now().Add(n.config.HeartbeatTimeout); d.leads(); wait(n.ctx, resumePause) {
		if n.ctx.Err() != nil || time.Now().After(end) {
			return fmt.Errorf("consensus: server %s has not taken over leadership in %v", to.ID, n.config.HeartbeatTimeout)
		}
	}
	return nil
}

func (d directTransfer) leads() bool {
	return d.n.raft.State() == raft.Leader && d.n.raft.CurrentTerm() == d.term
}

// replicate gives the followers a heartbeat timeout to store the whole log.
func (d directTransfer) replicate() error {
	done := make(chan error, 1)
	d.n.futures.add()
	go func() {
		defer d.n.futures.done()
		done <- d.n.raft.Barrier(0).Error()
	}()
	select {
	case err := <-done:
		return err
	case <-time.After(d.n.config.HeartbeatTimeout):
		return nil
	}
}

// successor is the voter that was named, or else one that has answered since a moment.
func (d directTransfer) successor(since uint64) (raft.Server, bool) {
	if d.to != nil {
		return *d.to, true
	}
	others := d.n.otherVoters()
	at := slices.IndexFunc(others, func(s raft.Server) bool { return d.n.transport.answers.heard(s.ID, d.term, since) })
	if at < 0 {
		return raft.Server{}, false
	}
	return others[at], true
}
