package consensus

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// termStepMax is how far above this node's own term that of a peer may be. Terms
// grow by elections, some a second at the worst; a peer that names the greatest
// number there is would end them for good.
const termStepMax = 1 << 32

// gate stands between the transport and raft and refuses requests that raft
// would take on trust, or panic on. A refusal is an answer to the peer; the
// connection and this node go on.
type gate struct {
	inner     raft.Transport
	cluster   [32]byte
	check     func(term uint64, command []byte) error
	opens     func(openCommand) error // nil: any
	durable   func() uint64           // raft index up to which this node's log is on its disk
	logger    *slog.Logger
	self      atomic.Pointer[selfFunc] // nil before raft has started
	answers   *answers
	refusal   refusal
	admission Admission // that of Config

	heartbeatTimeout time.Duration // that of Config

	beside           sync.RWMutex // held for reading while raft answers a heartbeat beside its main loop
	heartbeatsOnMain bool         // under beside: it answers none there any more

	out  chan raft.RPC
	stop chan struct{}
	once sync.Once
	done chan struct{}
}

// selfFunc gives raft's own term, and whether it is a follower in it.
type selfFunc func() (term uint64, follower bool)

func newGate(inner raft.Transport, cluster [32]byte, check func(uint64, []byte) error, opens func(openCommand) error, durable func() uint64, logger *slog.Logger) *gate {
	g := &gate{
		inner: inner, cluster: cluster, check: check, opens: opens, durable: durable, logger: logger, answers: newAnswers(),
		out: make(chan raft.RPC), stop: make(chan struct{}), done: make(chan struct{}),
	}
	go g.run()
	return g
}

func (g *gate) run() {
	defer close(g.done)
	for {
		select {
		case rpc := <-g.inner.Consumer():
			before, err := g.admit(rpc.Command)
			repeated := g.refusal.note(rpc.Command, err)
			if err == nil {
				if r, ok := rpc.Command.(*raft.AppendEntriesRequest); ok {
					rpc.Command = firstOf(r, len(r.Entries))
				}
				if !g.pass(rpc) {
					return
				}
				continue
			}
			if !repeated {
				g.logger.Error("refused a raft request", "error", err)
			}
			if before != nil && !g.pass(raft.RPC{Command: before, RespChan: make(chan raft.RPCResponse, 1)}) {
				return
			}
			refuse(rpc, err)
		case <-g.stop:
			return
		}
	}
}

// refuse answers with an error. The data of a pointer follows its request, and the
// transport would take what is left of it for the next request: it is read first, up
// to the length that a pointer can have, beside everything else, because it comes as
// fast as the peer likes.
func refuse(rpc raft.RPC, err error) {
	if rpc.Reader == nil {
		rpc.Respond(emptyResponse(rpc.Command), err)
		return
	}
	go func() {
		io.CopyN(io.Discard, rpc.Reader, pointerBytesMax)
		rpc.Respond(emptyResponse(rpc.Command), err)
	}()
}

func (g *gate) pass(rpc raft.RPC) bool {
	select {
	case g.out <- rpc:
		return true
	case <-g.stop:
		return false
	}
}

// tell gives raft a request of this node's own; nobody hears the answer.
func (g *gate) tell(ctx context.Context, request *raft.AppendEntriesRequest) {
	select {
	case g.out <- raft.RPC{Command: request, RespChan: make(chan raft.RPCResponse, 1)}:
	case <-g.stop:
	case <-ctx.Done():
	}
}

// admit refuses a request with an error. Of a refused append request before is
// the part without the refused entry and those after it: raft gets it all the
// same, with what of it is committed, and nobody its answer. What an entry
// is held against, such as whose keys hold, may be in the entries before it;
// refused with them, it would be refused for ever.
func (g *gate) admit(request any) (before *raft.AppendEntriesRequest, err error) {
	if err := g.admitTerm(termOf(request)); err != nil {
		return nil, err
	}
	switch r := request.(type) {
	case *raft.AppendEntriesRequest:
		for i, l := range r.Entries {
			if err := g.admitEntry(l, r.PrevLogEntry+uint64(i)+1, r.Term); err != nil {
				return firstOf(r, i), err
			}
		}
	case *raft.InstallSnapshotRequest:
		if r.Size < 0 || r.Size > pointerBytesMax {
			return nil, fmt.Errorf("consensus: a pointer of %d bytes", r.Size)
		}
		_, err := decodeMembers(r.Configuration)
		return nil, err
	}
	return nil, nil
}

// firstOf is a request with its first entries alone. It names no commit after the
// last of them: that is all of this node's log that the request has held against the
// leader's. raft v1.7.3 takes the commit index for its whole log, and would commit
// entries of its own that stand there and that nobody else has.
func firstOf(r *raft.AppendEntriesRequest, entries int) *raft.AppendEntriesRequest {
	last := r.PrevLogEntry + uint64(entries)
	if entries == len(r.Entries) && r.LeaderCommitIndex <= last {
		return r
	}
	part := *r
	part.Entries = r.Entries[:entries:entries]
	part.LeaderCommitIndex = min(r.LeaderCommitIndex, last)
	return &part
}

// admitTerm looks at the term of a request or an answer: raft takes over any that
// is above its own.
func (g *gate) admitTerm(term uint64) error {
	self := g.self.Load()
	if self == nil {
		return nil
	}
	if own, _ := (*self)(); term > own && term-own > termStepMax {
		return fmt.Errorf("consensus: a peer names term %d, this node is in term %d", term, own)
	}
	return nil
}

// follows reports whether raft is a follower in this term.
func (g *gate) follows(term uint64) bool {
	self := g.self.Load()
	if self == nil {
		return false
	}
	own, follower := (*self)()
	return follower && own == term
}

// termOf is 0 for a message without a term that raft takes over.
func termOf(message any) uint64 {
	switch m := message.(type) {
	case *raft.AppendEntriesRequest:
		return m.Term
	case *raft.InstallSnapshotRequest:
		return m.Term
	case *raft.RequestVoteRequest:
		return m.Term
	case *raft.RequestPreVoteRequest:
		return m.Term
	case *raft.RequestVoteResponse:
		return m.Term
	case *raft.RequestPreVoteResponse:
		return m.Term
	}
	return 0
}

func (g *gate) admitEntry(l *raft.Log, index, termMax uint64) error {
	if l == nil || l.Index != index || l.Term == 0 || l.Term > termMax {
		return fmt.Errorf("consensus: a raft entry that cannot stand at %d", index)
	}
	switch l.Type {
	case raft.LogCommand:
		c, err := decodeCommand(l.Data)
		if err == nil && c.kind == kindOpen && c.open.cluster != g.cluster {
			err = fmt.Errorf("it opens cluster %x, this node belongs to %x", c.open.cluster, g.cluster)
		}
		if err == nil && c.kind == kindOpen && g.opens != nil {
			err = g.opens(c.open)
		}
		if err == nil && c.kind == kindBatch && g.check != nil {
			err = g.check(l.Term, c.batch)
		}
		if err != nil {
			return fmt.Errorf("consensus: raft entry %d: %w", index, err)
		}
	case raft.LogConfiguration:
		if _, err := decodeMembers(l.Data); err != nil {
			return fmt.Errorf("consensus: raft entry %d: %w", index, err)
		}
	case raft.LogNoop, raft.LogBarrier:
	default:
		return fmt.Errorf("consensus: raft entry %d of type %d", index, l.Type)
	}
	return nil
}

// emptyResponse is the answer beside an error: in-memory transports copy it
// without a look at the error.
func emptyResponse(request any) any {
	switch request.(type) {
	case *raft.AppendEntriesRequest:
		return &raft.AppendEntriesResponse{}
	case *raft.InstallSnapshotRequest:
		return &raft.InstallSnapshotResponse{}
	case *raft.RequestVoteRequest:
		return &raft.RequestVoteResponse{}
	case *raft.RequestPreVoteRequest:
		return &raft.RequestPreVoteResponse{}
	}
	return nil
}

// close ends the gate and the transport behind it; the node is silent from
// then on.
func (g *gate) close() error {
	var err error
	g.once.Do(func() {
		close(g.stop)
		if t, ok := g.inner.(raft.WithClose); ok {
			err = t.Close()
		}
		if t, ok := g.inner.(interface{ CloseStreams() }); ok {
			t.CloseStreams()
		}
	})
	return err
}

// Close implements raft.WithClose.
func (g *gate) Close() error { return g.close() }

func (g *gate) Consumer() <-chan raft.RPC     { return g.out }
func (g *gate) LocalAddr() raft.ServerAddress { return g.inner.LocalAddr() }

// SetHeartbeatHandler implements raft.Transport. A heartbeat comes through
// Consumer only if it would change raft's state or term. raft is to change them
// in its main loop alone, and answers heartbeats beside it (v1.7.3): a leader
// that is deposed that way between two steps of dispatchLogs stores its own
// command as an entry of its successor's term, and takes it for the successor's
// entry of the same index.
func (g *gate) SetHeartbeatHandler(h func(raft.RPC)) {
	g.inner.SetHeartbeatHandler(func(rpc raft.RPC) {
		if err := g.admitTerm(termOf(rpc.Command)); err != nil {
			g.logger.Error("refused a heartbeat", "error", err)
			rpc.Respond(emptyResponse(rpc.Command), err)
			return
		}
		if !g.answerBeside(h, rpc) {
			g.pass(rpc)
		}
	})
}

func (g *gate) answerBeside(h func(raft.RPC), rpc raft.RPC) bool {
	g.beside.RLock()
	defer g.beside.RUnlock()
	if g.heartbeatsOnMain || !g.follows(termOf(rpc.Command)) {
		return false
	}
	h(rpc)
	return true
}

// endBeside waits for the heartbeats that raft answers beside its main loop and
// has it answer no more of them there. It comes before raft's shutdown: raft
// waits for none of them, takes a node that shuts down for one that must become
// a follower, and then writes to a log that may be closed.
func (g *gate) endBeside() {
	g.beside.Lock()
	g.heartbeatsOnMain = true
	g.beside.Unlock()
}

func (g *gate) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	if g.setAside(id) { // its answers are looked at one by one
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	inner, err := g.inner.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	c := &clamped{AppendPipeline: inner, gate: g, to: id, moments: make(map[*raft.AppendEntriesRequest]uint64)}
	return newPipeline(c, c.answered), nil
}

// clamped is a pipeline whose requests name only commits that stand on this
// leader's disk. While there is nothing new, raft repeats its last request every
// commitTimeout; most of these are left out, because they were most of the work of
// an idle node. Some are sent: by their answers raft finds a follower that has
// come back. So are those that come without a pause: a leader that hands on its
// office waits with them for answers that are on their way (raft v1.7.3).
type clamped struct {
	raft.AppendPipeline
	gate  *gate
	asked time.Time // when the last request came from raft
	told  uint64    // commit index of the last one that was sent
	sent  time.Time

	to      raft.ServerID
	mu      sync.Mutex
	moments map[*raft.AppendEntriesRequest]uint64 // when each request was sent that has no answer yet, see answers
}

func (c *clamped) AppendEntries(q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if c.gate.setAside(c.to) {
		return nil, errSetAside
	}
	if err := c.gate.withhold(c.to, q.Entries...); err != nil {
		return nil, err
	}
	q = c.gate.clamp(q)
	now := time.Now()
	paused := now.Sub(c.asked) >= commitTimeout
	c.asked = now
	if paused && len(q.Entries) == 0 && q.LeaderCommitIndex == c.told && now.Sub(c.sent) < repeatTimeout {
		return nil, nil // raft looks at the error only
	}
	c.told, c.sent = q.LeaderCommitIndex, now
	c.mu.Lock()
	c.moments[q] = c.gate.answers.now()
	c.mu.Unlock()
	return c.AppendPipeline.AppendEntries(q, a)
}

// answered notes whom an answer came from. Heartbeats would do for reads, as long as
// their connection works; raft keeps a leader whose followers answer on this one.
func (c *clamped) answered(f raft.AppendFuture) {
	c.mu.Lock()
	sent := c.moments[f.Request()]
	delete(c.moments, f.Request())
	c.mu.Unlock()
	c.gate.answers.hear(c.to, f.Request(), f.Response(), sent)
}

// clamp makes a request of this leader's raft fit to be sent.
//
// It cuts the entries to appendBytesTarget, in place: raft looks at them after the
// call to see what is next, and what a follower has acknowledged.
//
// It lowers the commit index to what is on this leader's disk, because raft counts the
// leader for entries whose write has not returned, and to the last entry that is left.
func (g *gate) clamp(q *raft.AppendEntriesRequest) *raft.AppendEntriesRequest {
	bytes := 0
	for i, l := range q.Entries {
		if bytes += len(l.Data); bytes > appendBytesTarget && i > 0 {
			q.Entries = q.Entries[:i]
			break
		}
	}
	commit := min(q.LeaderCommitIndex, g.durable(), q.PrevLogEntry+uint64(len(q.Entries)))
	if q.LeaderCommitIndex == commit {
		return q
	}
	lowered := *q
	lowered.LeaderCommitIndex = commit
	return &lowered
}

func (g *gate) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	sent := g.answers.now()
	err := g.call(id, q.Term, &a.Term, func() error { return g.inner.AppendEntries(id, to, g.clamp(q), a) }, q.Entries...)
	if err == nil {
		g.answers.hear(id, q, a, sent)
	}
	return err
}

func (g *gate) RequestVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	return g.answered(a, g.call(id, q.Term, &a.Term, func() error { return g.inner.RequestVote(id, to, q, a) }))
}

// answered refuses an answer with a term that cannot be.
func (g *gate) answered(answer any, err error) error {
	if err != nil {
		return err
	}
	return g.admitTerm(termOf(answer))
}

func (g *gate) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, data io.Reader) error {
	return g.call(id, q.Term, &a.Term, func() error { return g.inner.InstallSnapshot(id, to, q, a, data) })
}

// TimeoutNow asks a successor to take over. raft refuses all commands until it
// returns, and a transport waits much longer for an answer than a cluster should go
// without writes. A successor that hears of it later still stands for election, which
// costs the cluster one more change of leader.
func (g *gate) TimeoutNow(id raft.ServerID, to raft.ServerAddress, q *raft.TimeoutNowRequest, a *raft.TimeoutNowResponse) error {
	if g.setAside(id) {
		return errSetAside
	}
	if err := g.withhold(id); err != nil {
		return err
	}
	answer, done := new(raft.TimeoutNowResponse), make(chan error, 1)
	go func() { done <- g.inner.TimeoutNow(id, to, q, answer) }()
	select {
	case err := <-done:
		*a = *answer
		return err
	case <-time.After(g.heartbeatTimeout):
		return fmt.Errorf("consensus: server %s has not taken over leadership in %v", id, g.heartbeatTimeout)
	}
}

func (g *gate) EncodePeer(id raft.ServerID, a raft.ServerAddress) []byte {
	return g.inner.EncodePeer(id, a)
}
func (g *gate) DecodePeer(b []byte) raft.ServerAddress { return g.inner.DecodePeer(b) }
