package consensus

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"sync"

	"github.com/hashicorp/raft"
)

// termStepMax is how far above this node's own term that of a peer may be. Terms
// grow by elections, some a second at the worst; a peer that names the greatest
// number there is would end them for good.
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

func (g *gate) run() {
	defer close(g.done)
	for {
		select {
		case rpc := <-g.Transport.Consumer():
			before, err := g.admit(rpc.Command)
			repeated := g.refusal.note(rpc.Command, err)
			if err == nil {
				if r, ok := rpc.Command.(*raft.AppendEntriesRequest); ok {
					rpc.Command = firstOf(r, len(r.Entries))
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
