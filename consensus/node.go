package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
	"github.com/custodyledger/custodyledger/ledger"
)

// Node is one member of a raft cluster that replicates a ledger. Its methods
// may be called from any goroutine.
type Node struct {
	config    Config
	logger    *slog.Logger
	raft      *raft.Raft
	fsm       *fsm
	log       *raftLog
	disk      *raftlog.Disk // under log
	pointers  *pointerStore
	transport *sender
	view      raftView

	ctx    context.Context // done when Shutdown begins
	cancel context.CancelFunc
	loops  sync.WaitGroup

	fatalOnce    sync.Once
	readyTerm    atomic.Uint64 // term in which this node, as leader, has applied all of its predecessors; 0 when not
	handingOn    atomic.Int32  // calls of HandOn during which raft may refuse commands
	transferTerm atomic.Uint64 // the last term in which raft was asked for a transfer
	learned      atomic.Uint64 // highest index that learn has told raft of
	isStalled    atomic.Bool   // this leader's entries have waited for a majority for stalledLooks
	finished     atomic.Uint64 // see watchdog.finished
	proposals    inFlight
	unfit        unfit
	futures      pending
	reads        *ReadRounds
	rejoining    slowLock
}

// Start checks what is on disk, starts raft and returns; it does not wait for
// a leader. An error that wraps ErrStateLost means that this server may never
// vote again under its id.
//
// On a ledger that was catching up it goes on with that.
func Start(c Config) (*Node, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	c = c.withDefaults()
	c.Logger = c.Logger.With("server", c.Server.String())
	n := &Node{config: c, logger: c.Logger}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	n.proposals.limit(c.ProposalsMax, c.ProposalBytesMax)
	n.reads = NewReadRounds(n.ctx)
	if err := n.start(); err != nil {
		n.cancel()
		return nil, c.explainRejoin(err)
	}
	return n, nil
}

func (n *Node) start() (err error) {
	c := n.config
	// Open the Raft log, and check its newest entries for damage.
	if n.disk, err = n.openLog(); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, n.disk.Close())
		}
	}()
	if err := checkLog(n.disk.Logs, func(steps int) bool { return steps < startSteps }); err != nil {
		return err
	}
	if n.log, err = newRaftLog(n.disk.Logs, &n.view, watchdog{limit: c.WriteTimeout, fatal: n.fatal, finished: &n.finished}); err != nil {
		return err
	}
	n.log.checkFiles = c.CheckFiles
	votes := &voteStore{StableStore: n.disk.Stable, log: n.log}
	n.fsm = &fsm{
		cluster: c.Cluster, ledger: c.Ledger, machine: c.Machine, log: n.log,
		dog: watchdog{limit: c.ApplyTimeout, fatal: n.fatal, finished: &n.finished}, fatal: n.fatal,
		progress: NewProgress(0), note: c.FinalNote, durable: n.log.WaitDurable,
		limits:     pointerLimits{entries: c.PointerEntries, bytes: c.PointerBytes},
		pointerDue: make(chan struct{}, 1), catchUpDue: make(chan struct{}, 1), membersDue: make(chan struct{}, 1),
		remember: func(base ledger.Position) error {
			return errors.Join(votes.SetUint64(keyBase, base.Index), storeLogStart(votes, base))
		},
	}
	n.pointers = &pointerStore{cluster: c.Cluster, ledger: c.Ledger, fsm: n.fsm, log: n.log, check: c.CheckPointer, fatal: n.fatal, view: &n.view}

	// Refuse to start if this server already runs elsewhere, or if its state on disk is inconsistent.
	starting := startup{c, n.log, votes}
	trans := c.seams.transport
	if trans == nil {
		if err := starting.refuseClone(); err != nil {
			return err
		}
		trans = c.Peers.raftTransport(c.Server, c.Cluster, n.logger)
	}
	n.transport = newSender(newGate(trans, c, n.fsm.mayOpen, n.admitCandidate, &n.view), c, n.log.Durable)
	defer func() {
		if err != nil {
			err = errors.Join(err, n.transport.Close())
			<-n.transport.done
		}
	}()
	if err := starting.prepare(n.pointers, n.transport); err != nil {
		return err
	}

	// Start Raft, and only then accept Raft connections and start the background loops.
	n.fsm.start()
	if n.raft, err = raft.NewRaft(c.raftConfig(), n.fsm, n.log, votes, n.pointers, n.transport); err != nil {
		return fmt.Errorf("consensus: start raft: %w", err)
	}
	n.view.set(n.raft)
	if c.Peers != nil {
		c.Peers.admitServers(n.admits)
	}
	catchUp := &catchingUp{fsm: n.fsm, log: n.log, source: c.CatchUp, logger: n.logger}
	n.loops.Go(func() { catchUp.run(n.ctx) })
	n.loops.Go(n.leadershipLoop)
	n.loops.Go(n.pointerLoop)
	n.loops.Go(func() { n.reads.Run(n.confirmRead) })
	n.loops.Go(n.membersLoop)
	n.loops.Go(n.electionLoop)
	n.loops.Go(n.scrubLoop)
	n.loops.Go(n.probeLoop)
	return nil
}

// Withdraw ends the node's part in the cluster at once, as a fatal error does: the node votes, leads and
// acknowledges no more. Config.Fatal is called, unless it has been.
func (n *Node) Withdraw(reason error) { n.fatal(reason) }

// fatal ends the node's part in the cluster at once and asks for the end of
// the process. It does not block: it is called with locks held, and while a
// write hangs.
func (n *Node) fatal(err error) {
	n.fatalOnce.Do(func() {
		err = n.config.explainRejoin(err)
		n.logger.Error("fatal consensus error", "error", err)
		n.readyTerm.Store(0)
		if n.transport != nil {
			go n.transport.Close()
		}
		n.config.Fatal(err)
	})
}

// pointerLoop takes a pointer whenever enough has been applied. raft then
// truncates its log.
func (n *Node) pointerLoop() {
	for signaled(n.ctx, n.fsm.pointerDue) {
		if err := n.await(n.ctx, func() raft.Future { return n.raft.Snapshot() }); err != nil {
			n.logger.Debug("snapshot skipped", "error", err)
		}
	}
}

// membersLoop closes the connections of servers that are members no more.
func (n *Node) membersLoop() {
	for signaled(n.ctx, n.fsm.membersDue) {
		if n.config.Peers != nil {
			n.config.Peers.recheck()
		}
	}
}

// Shutdown stops the node: leadership is handed on, what is proposed gets its
// answer if the cluster still gives one, raft stops, and the raft log is
// closed. When it returns nothing of the node runs, and nothing more is
// applied. After Fatal it may take until a hanging write returns.
func (n *Node) Shutdown() error {
	if !n.futures.stop() {
		n.loops.Wait()
		return nil
	}
	if n.raft.State() == raft.Leader {
		n.handOn()
	}
	n.cancel()
	n.readyTerm.Store(0)
	if !n.futures.drain(n.config.seams.shutdownPatience) {
		n.logger.Warn("shutting down with commands in flight")
	}
	if n.config.Peers != nil {
		n.config.Peers.admitServers(nil)
	}
	n.transport.endBeside()
	// raft waits for its requests, which a silent or stopping peer leaves unanswered.
	// Closing the transport ends them.
	stopping := n.raft.Shutdown()
	err := n.transport.Close()
	err = errors.Join(stopping.Error(), err)
	<-n.transport.done
	n.loops.Wait()
	n.log.Flush() // its error has ended the process
	return errors.Join(err, n.disk.Close())
}

// handOn asks another voter to become leader.
func (n *Node) handOn() error {
	f := n.transfer(nil)
	done := make(chan error, 1)
	n.futures.add()
	go func() {
		defer n.futures.done()
		done <- f.Error()
	}()
	select {
	case err := <-done:
		return err
	case <-time.After(2 * n.config.HeartbeatTimeout):
		return errors.New("consensus: leadership was not handed on in time")
	}
}

// await waits for a raft future. raft answers a future when it likes, so the
// wait ends with ctx too.
func (n *Node) await(ctx context.Context, begin func() raft.Future) error {
	if !n.futures.begin() {
		return ErrStopped
	}
	done := make(chan error, 1)
	go func() {
		defer n.futures.done()
		done <- begin().Error()
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// pending counts the Raft futures that callers wait for. Raft never answers a future that is still queued when it
// stops, so Shutdown first waits for these futures.
type pending struct {
	mu      sync.Mutex
	open    int
	stopped bool
	idle    chan struct{} // closed when stopped and open is 0
}

// begin counts one more, unless the node stops.
func (p *pending) begin() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return false
	}
	p.open++
	return true
}

// add counts one more while the node stops.
func (p *pending) add() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open++
}

func (p *pending) done() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.open--; p.open == 0 && p.idle != nil {
		close(p.idle)
		p.idle = nil
	}
}

// stop reports whether it was the first to stop.
func (p *pending) stop() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	first := !p.stopped
	p.stopped = true
	return first
}

// drain waits until none is open.
func (p *pending) drain(patience time.Duration) bool {
	p.mu.Lock()
	if p.open == 0 {
		p.mu.Unlock()
		return true
	}
	idle := make(chan struct{})
	p.idle = idle
	p.mu.Unlock()
	select {
	case <-idle:
		return true
	case <-time.After(patience):
		return false
	}
}
