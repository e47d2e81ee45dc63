package consensus

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync"

	"github.com/hashicorp/raft"
)

// termStepMax is how far a peer's term may be above this node's. Elections raise the term by a few per second at
// worst. Without a limit, a peer could name the largest possible term and make further elections impossible.
const termStepMax = 1 << 32

// gate stands between the transport and raft and refuses requests that raft
// would take on trust, or panic on. A refusal is an answer to the peer; the
// connection and this node go on.
//
//	raft → sender → heartbeatRouter → gate → network
type gate struct {
	raft.Transport
	cluster [32]byte
	check   func(term uint64, command []byte) error
	opens   func(openCommand) error // nil: any
	rewrite func(request any) any   // see Node.admitCandidate
	view    *raftView
	logger  *slog.Logger
	refusal refusal

	out  chan raft.RPC
	stop chan struct{}
	once sync.Once
	done chan struct{}
}

func newGate(inner raft.Transport, c Config, opens func(openCommand) error, rewrite func(any) any, view *raftView) *gate {
	g := &gate{
		Transport: inner, cluster: c.Cluster, check: c.CheckCommand, opens: opens, view: view, logger: c.Logger,
		rewrite: rewrite, out: make(chan raft.RPC), stop: make(chan struct{}), done: make(chan struct{}),
	}
	go g.run()
	return g
}

// run passes admitted requests on to Raft and refuses the others, until the gate is closed.
func (g *gate) run() {
	defer close(g.done)
	for {
		select {
		case rpc := <-g.Transport.Consumer():
			before, err := g.admit(rpc.Command)
			repeated := g.refusal.note(rpc.Command, err)
			if err == nil && rpc.Reader != nil {
				go g.passWithData(rpc)
				continue
			}
			if err == nil {
				if r, ok := rpc.Command.(*raft.AppendEntriesRequest); ok {
					rpc.Command = firstOf(r, len(r.Entries)) // keeps all entries, and caps the commit index
				} else {
					rpc.Command = g.rewrite(rpc.Command)
				}
				if !g.pass(rpc) {
					return
				}
				continue
			}
			if !repeated {
				g.logger.Error("refused a raft request", "error", err)
			}

			// Raft still gets the entries before the refused entry; see admit.
			if before != nil && !g.pass(raft.RPC{Command: before, RespChan: make(chan raft.RPCResponse, 1)}) {
				return
			}
			refuse(rpc, err)
		case <-g.stop:
			return
		}
	}
}

// refuse answers a request with an error. A snapshot request is followed by data, which the transport would mistake
// for the next request, so that data is drained first. A goroutine drains it, because the peer may send slowly.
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

// passWithData receives the data of a snapshot request before Raft sees the request. Raft would read the data in its
// main loop, so a peer that stops sending could make that loop hang, which ends the process.
func (g *gate) passWithData(rpc raft.RPC) {
	data, err := io.ReadAll(io.LimitReader(rpc.Reader, pointerBytesMax))
	if err != nil {
		rpc.Respond(emptyResponse(rpc.Command), err)
		return
	}
	rpc.Reader = bytes.NewReader(data)
	g.pass(rpc)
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

// admit returns an error for a request that Raft must not see. For a refused append request, before holds the
// entries that precede the refused entry, which Raft should still get. Those entries may contain what makes the
// refused entry valid, such as a change of keys; without them, the entry would be refused forever.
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

// firstOf cuts an append request down to its first entries, and caps the commit index at the last of them. The
// request proves that the two logs match only up to there. raft v1.7.3 applies the commit index to its whole log,
// and would otherwise commit stale entries that only this node has.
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

// admitTerm refuses a term more than termStepMax above this node's, because Raft adopts any higher term that it
// sees.
func (g *gate) admitTerm(term uint64) error {
	r, started := g.view.get()
	if !started {
		return nil
	}
	if own := r.CurrentTerm(); term > own && term-own > termStepMax {
		return fmt.Errorf("consensus: a peer names term %d, this node is in term %d", term, own)
	}
	return nil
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
	}
	return 0
}

// admitEntry checks that an entry has the expected index, a possible term, and content that this node accepts.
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

// Close ends the gate and the transport behind it; the node is silent from
// then on.
func (g *gate) Close() error {
	var err error
	g.once.Do(func() {
		close(g.stop)
		if t, ok := g.Transport.(raft.WithClose); ok {
			err = t.Close()
		}
		if t, ok := g.Transport.(interface{ CloseStreams() }); ok {
			t.CloseStreams()
		}
	})
	return err
}

func (g *gate) Consumer() <-chan raft.RPC { return g.out }
