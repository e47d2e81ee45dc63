package consensus

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// lateAnswers holds one answer to a heartbeat on its way back.
type lateAnswers struct {
	*raft.InmemTransport
	mu   sync.Mutex
	from raft.ServerID // whose answer is held next
	held chan struct{} // closed when it is
	free chan struct{} // closed by the test: the answer arrives
	then func()        // after TimeoutNow
}

func (l *lateAnswers) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	err := l.InmemTransport.AppendEntries(id, to, q, a)
	l.mu.Lock()
	hold := l.from == id && err == nil && len(q.Entries) == 0 && q.PrevLogEntry == 0 && q.LeaderCommitIndex == 0
	if hold {
		l.from = ""
		close(l.held)
	}
	l.mu.Unlock()
	if hold {
		<-l.free
	}
	return err
}

func (l *lateAnswers) TimeoutNow(id raft.ServerID, to raft.ServerAddress, q *raft.TimeoutNowRequest, a *raft.TimeoutNowResponse) error {
	err := l.InmemTransport.TimeoutNow(id, to, q, a)
	l.mu.Lock()
	then := l.then
	l.mu.Unlock()
	if then != nil {
		then()
	}
	return err
}

// An answer that a follower gave before a read began does not confirm it: since
// then others may have acknowledged what the old leader does not know.
func TestVerifyLeaderByAnOldAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		links := map[string]*lateAnswers{}
		c := newCluster(t, 3, func(cfg *Config) {
			l := &lateAnswers{InmemTransport: cfg.seams.transport.(*raft.InmemTransport), held: make(chan struct{}), free: make(chan struct{})}
			links[cfg.Server.Node] = l
			cfg.seams.transport = l
		})
		defer c.close()
		c.propose("before", 5)
		old := c.leader()
		c.settle()
		follower, successor := c.others(old)[0], c.others(old)[1]
		link := links[old.id.Node]
		link.mu.Lock()
		link.from = raft.ServerID(follower.id.String())
		link.then = func() { c.isolate(old, true) }
		link.mu.Unlock()
		<-link.held
		for _, m := range c.others(old) { // nobody tells the old leader that it leads no more
			m.trans.Disconnect(old.trans.LocalAddr())
		}
		old.node.raft.LeadershipTransferToServer(raft.ServerID(successor.id.String()), raft.ServerAddress(successor.id.String()))
		c.until("the successor to lead", func() bool { return successor.node.IsLeader() })
		if _, err := successor.node.Propose(t.Context(), []byte("new")); err != nil {
			t.Fatal(err)
		}
		if !old.node.IsLeader() {
			t.Fatal("the old leader knows already that it leads no more")
		}
		read := make(chan error, 1)
		go func() { read <- old.node.Barrier(t.Context()) }()
		synctest.Wait()
		close(link.free)
		var notLeader *NotLeaderError
		if err := <-read; !errors.As(err, &notLeader) {
			t.Errorf("a read at the old leader, which does not know what was acknowledged before it: %v", err)
		}
		c.isolate(old, false)
		c.audit()
	})
}

// Whom a majority is made of.
func TestAnswersOfAMajority(t *testing.T) {
	voter := func(id raft.ServerID) raft.Server { return raft.Server{ID: id, Suffrage: raft.Voter} }
	watcher := func(id raft.ServerID) raft.Server { return raft.Server{ID: id, Suffrage: raft.Nonvoter} }
	for name, c := range map[string]struct {
		servers  []raft.Server
		accepted []raft.ServerID
		want     bool
	}{
		"alone":                       {[]raft.Server{voter("self")}, nil, true},
		"one of three":                {[]raft.Server{voter("self"), voter("b"), voter("c")}, nil, false},
		"two of three":                {[]raft.Server{voter("self"), voter("b"), voter("c")}, []raft.ServerID{"c"}, true},
		"two of four":                 {[]raft.Server{voter("self"), voter("b"), voter("c"), voter("d")}, []raft.ServerID{"c"}, false},
		"a server without a vote":     {[]raft.Server{voter("self"), voter("b"), voter("c"), watcher("d")}, []raft.ServerID{"d"}, false},
		"a server that is no member":  {[]raft.Server{voter("self"), voter("b"), voter("c")}, []raft.ServerID{"gone"}, false},
		"a leader that was removed":   {[]raft.Server{voter("b"), voter("c")}, []raft.ServerID{"c"}, false},
		"everybody but such a leader": {[]raft.Server{voter("b"), voter("c")}, []raft.ServerID{"b", "c"}, true},
	} {
		a := newAnswers()
		early := a.now()
		since := a.begin()
		for _, asked := range []struct {
			when string
			sent uint64
			want bool
		}{{"before", early, c.want && len(c.accepted) == 0}, {"after", since, c.want}} {
			for _, id := range c.accepted {
				a.accept(id, 7, asked.sent)
				a.accept(id, 6, since+1) // in an earlier term
			}
			members := raft.Configuration{Servers: c.servers}
			if got, _ := a.majority(members, "self", 7, since); got != asked.want {
				t.Errorf("%s, asked %s the read began: %v", name, asked.when, got)
			}
			if got, _ := a.majority(members, "self", 8, since); got && len(c.accepted) > 0 {
				t.Errorf("%s: an answer of term 7 confirms term 8", name)
			}
		}
	}
}

// A read on a quiet cluster has its heartbeats sent at once and waits for their
// answers alone, not for the next ones.
func TestReadTakesOneRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3, nil)
		defer c.close()
		c.propose("before", 5)
		c.settle()
		leader := c.leader()
		for range 20 {
			begun := time.Now()
			if err := leader.node.Barrier(t.Context()); err != nil {
				t.Fatal(err)
			}
			if took := time.Since(begun); took != 0 { // of virtual time, of which a message takes none
				t.Errorf("took %v", took)
			}
			c.until("some time to pass", func() bool { return time.Since(begun) > 7*time.Millisecond })
		}
	})
}

// deafToHeartbeats is a network on which the connections for heartbeats are broken.
type deafToHeartbeats struct {
	*raft.InmemTransport
	broken *atomic.Bool
}

func (d deafToHeartbeats) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	if d.broken.Load() {
		return errors.New("connection reset by peer")
	}
	return d.InmemTransport.AppendEntries(id, to, q, a)
}

// Followers that answer a leader's requests with entries keep it in office, and
// confirm its reads.
func TestReadWithoutHeartbeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var broken atomic.Bool
		c := newCluster(t, 3, func(cfg *Config) {
			cfg.seams.transport = deafToHeartbeats{cfg.seams.transport.(*raft.InmemTransport), &broken}
		})
		defer c.close()
		c.propose("before", 5)
		c.settle()
		leader := c.leader()
		broken.Store(true)
		for range 20 {
			ctx, cancel := context.WithTimeout(t.Context(), leader.node.config.HeartbeatTimeout)
			if err := leader.node.Barrier(ctx); err != nil {
				t.Fatal(err)
			}
			cancel()
		}
		broken.Store(false)
		c.audit()
	})
}
