package consensustest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// callTimeout is that of the product's transport.
	callTimeout = 10 * time.Second
	// messageBytes is about the size of a message without entries.
	messageBytes = 200
)

// transport is raft's transport over a Network. Unlike raft's in-memory one it can delay
// an answer apart from its request, and it has the real one's fast path for heartbeats.
type transport struct{ *Endpoint }

func (t transport) Consumer() <-chan raft.RPC                               { return t.requests }
func (t transport) LocalAddr() raft.ServerAddress                           { return t.address() }
func (t transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (t transport) DecodePeer(b []byte) raft.ServerAddress                  { return raft.ServerAddress(b) }
func (t transport) SetHeartbeatHandler(h func(raft.RPC))                    { t.heartbeat.Store(&h) }

func (t transport) Close() error {
	t.close()
	return nil
}

func (t transport) AppendEntries(_ raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	t.choose(choice{q.Term, "the cluster"})
	return call(t, to, *q, a, nil)
}

func (t transport) RequestVote(_ raft.ServerID, to raft.ServerAddress, q *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	err := call(t, to, *q, a, nil)
	if err == nil && a.Granted {
		t.choose(choice{q.Term, to})
	}
	return err
}

func (t transport) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, q *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	return call(t, to, *q, a, nil)
}

func (t transport) TimeoutNow(_ raft.ServerID, to raft.ServerAddress, q *raft.TimeoutNowRequest, a *raft.TimeoutNowResponse) error {
	return call(t, to, *q, a, nil)
}

func (t transport) InstallSnapshot(_ raft.ServerID, to raft.ServerAddress, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, data io.Reader) error {
	pointer, err := io.ReadAll(data)
	if err != nil {
		return err
	}
	return call(t, to, *q, a, pointer)
}

// choice is made once: a server's vote in a term, or the cluster's leader.
type choice struct {
	term uint64
	by   raft.ServerAddress
}

// choose notes that a choice has fallen on this server.
func (t transport) choose(c choice) {
	if t.alive.Err() != nil {
		return
	}
	t.network.mu.Lock()
	before := t.network.choices[c]
	t.network.choices[c] = t.address()
	t.network.mu.Unlock()
	if before != "" && before != t.address() {
		t.network.violation(fmt.Errorf("in term %d, %s elected both %s and %s", c.term, c.by, before, t.address()))
	}
}

// call takes the request by value, because raft reuses its own.
func call[Request, Answer any](t transport, address raft.ServerAddress, q Request, a *Answer, data []byte) error {
	to, err := t.dial(address)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(t.open, callTimeout)
	defer cancel()
	return receive(ctx, to, t.Endpoint, t.deliver(ctx, to, &q, data), a)
}

func (t transport) dial(address raft.ServerAddress) (*Endpoint, error) {
	t.network.mu.Lock()
	defer t.network.mu.Unlock()
	if to := t.network.endpoints[address]; to != nil {
		return to, nil
	}
	return nil, ErrReset
}

// deliver returns when the other end has answered; the answer has yet to travel.
func (t transport) deliver(ctx context.Context, to *Endpoint, request any, data []byte) raft.RPCResponse {
	size := messageBytes + len(data)
	if q, ok := request.(*raft.AppendEntriesRequest); ok {
		for _, entry := range q.Entries {
			size += len(entry.Data)
		}
	}
	if err := t.Send(ctx, to, size); err != nil {
		return raft.RPCResponse{Error: err}
	}
	if after := t.network.nextDelivery(t.Endpoint, to, 0).repeatAfter; after > 0 {
		time.AfterFunc(after, func() { to.serve(to.open, request, data) })
	}
	return to.serve(ctx, request, data)
}

func (e *Endpoint) serve(ctx context.Context, request any, data []byte) raft.RPCResponse {
	answer, requests, heartbeat := make(chan raft.RPCResponse, 1), e.requests, e.heartbeat.Load()
	rpc := raft.RPC{Command: request, RespChan: answer}
	if data != nil {
		rpc.Reader = bytes.NewReader(data)
	}
	if heartbeat == nil || e.open.Err() != nil {
		return raft.RPCResponse{Error: ErrReset}
	}
	if q, ok := request.(*raft.AppendEntriesRequest); ok && q.PrevLogEntry == 0 && len(q.Entries) == 0 && q.LeaderCommitIndex == 0 {
		go (*heartbeat)(rpc) // it may block; the caller's timeout still applies
		requests = nil
	}
	for {
		select {
		case requests <- rpc:
			requests = nil
		case response := <-answer:
			return response
		case <-e.open.Done():
			return raft.RPCResponse{Error: ErrReset}
		case <-ctx.Done():
			return raft.RPCResponse{Error: ctx.Err()}
		}
	}
}

// receive carries an answer back.
func receive[Answer any](ctx context.Context, from, to *Endpoint, response raft.RPCResponse, a *Answer) error {
	if response.Response == nil {
		return response.Error
	}
	if err := from.Send(ctx, to, messageBytes); err != nil {
		return err
	}
	*a = *response.Response.(*Answer)
	return response.Error
}

// pipeline sends a request while the answer to the previous one travels.
type pipeline struct {
	from     transport
	to       *Endpoint
	open     context.Context
	close    context.CancelFunc
	answered chan *future
	done     chan raft.AppendFuture
}

func (t transport) AppendEntriesPipeline(_ raft.ServerID, address raft.ServerAddress) (raft.AppendPipeline, error) {
	to, err := t.dial(address)
	if err != nil {
		return nil, err
	}
	p := &pipeline{from: t, to: to, answered: make(chan *future), done: make(chan raft.AppendFuture)}
	p.open, p.close = context.WithCancel(t.open)
	go p.run()
	return p, nil
}

func (p *pipeline) AppendEntries(q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	ctx, cancel := context.WithTimeout(p.open, callTimeout)
	defer cancel()
	f := &future{start: time.Now(), request: q, answer: a}
	if f.response = p.from.deliver(ctx, p.to, q, nil); f.response.Response == nil {
		return nil, f.response.Error
	}
	select {
	case p.answered <- f:
		return f, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (p *pipeline) run() {
	for {
		select {
		case f := <-p.answered:
			ctx, cancel := context.WithTimeout(p.open, callTimeout)
			f.response.Error = receive(ctx, p.to, p.from.Endpoint, f.response, f.answer)
			cancel()
			select {
			case p.done <- f:
			case <-p.open.Done():
			}
		case <-p.open.Done():
			return
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

func (p *pipeline) Close() error {
	p.close()
	return nil
}

// future is complete once the pipeline's consumer has it.
type future struct {
	start    time.Time
	request  *raft.AppendEntriesRequest
	answer   *raft.AppendEntriesResponse
	response raft.RPCResponse
}

func (f *future) Error() error                          { return f.response.Error }
func (f *future) Start() time.Time                      { return f.start }
func (f *future) Request() *raft.AppendEntriesRequest   { return f.request }
func (f *future) Response() *raft.AppendEntriesResponse { return f.answer }
