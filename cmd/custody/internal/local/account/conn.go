package account

import (
	"bufio"
	"context"
	"encoding/gob"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// pipelineMax is how many requests are sent at once. Their answers must fit a socket's buffer.
const pipelineMax = 64

// AgentConn is a connection to an agent. It is safe for concurrent use, and signatures that are
// asked for at the same time share a round trip.
type AgentConn struct {
	greeting
	conn  net.Conn
	calls chan *call
	open  context.Context // ends with Close
	end   context.CancelFunc
	lost  atomic.Bool
}

type call struct {
	request
	signature chan []byte // gets nil after a failure
}

// Open gives the key of a file if an agent holds it; else the Conn is nil. The key signs until
// the Conn is closed, and has no Seed.
func (as Agents) Open(file *keyfile.File) (keyfile.Key, *AgentConn) {
	if as.checkDir() != nil {
		return keyfile.Key{}, nil
	}
	c, err := dial(as.socket(file.Public))
	if err != nil {
		return keyfile.Key{}, nil
	}
	if c.Party != file.Party { // the file was rewritten
		c.Close()
		return keyfile.Key{}, nil
	}
	private := sign.Delegate(file.Public, func(message []byte) sign.Signature { return c.ask(request{Message: message}) })
	return keyfile.Key{Private: private, Party: c.Party, ReferenceSecret: c.Secret}, c
}

func dial(socket string) (*AgentConn, error) {
	conn, err := net.DialTimeout("unix", socket, agentTimeout)
	if err != nil {
		return nil, err
	}
	c, in := &AgentConn{conn: conn, calls: make(chan *call)}, gob.NewDecoder(conn)
	if err := errors.Join(conn.SetDeadline(time.Now().Add(agentTimeout)), in.Decode(&c.greeting)); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	c.open, c.end = context.WithCancel(context.Background())
	go c.exchange(in)
	return c, nil
}

func (c *AgentConn) ask(r request) []byte {
	call := &call{r, make(chan []byte, 1)}
	select {
	case c.calls <- call:
		return <-call.signature
	case <-c.open.Done():
		c.lost.Store(true)
		return nil
	}
}

// exchange serves calls until Close.
func (c *AgentConn) exchange(in *gob.Decoder) {
	buffer := bufio.NewWriterSize(c.conn, bufferBytes)
	out := gob.NewEncoder(buffer)
	for calls := c.waiting(); calls != nil; calls = c.waiting() {
		ok := !c.Lost() && c.conn.SetDeadline(time.Now().Add(agentTimeout)) == nil
		for _, call := range calls {
			ok = ok && out.Encode(call.request) == nil
		}
		ok = ok && buffer.Flush() == nil
		for _, call := range calls {
			var signature []byte
			if ok = ok && in.Decode(&signature) == nil; !ok {
				c.lost.Store(true)
				signature = nil
			}
			call.signature <- signature
		}
	}
}

// waiting gives the next call with all that wait beside it; nil after Close.
func (c *AgentConn) waiting() (calls []*call) {
	select {
	case first := <-c.calls:
		calls = append(calls, first)
	case <-c.open.Done():
		return nil
	}
	for len(calls) < pipelineMax {
		select {
		case next := <-c.calls:
			calls = append(calls, next)
		default:
			return calls
		}
	}
	return calls
}

// Alive asks whether the agent still signs.
func (c *AgentConn) Alive() bool { return c.ask(request{}) != nil }

// Lost tells whether a signature has failed because the agent ended.
func (c *AgentConn) Lost() bool { return c.lost.Load() }

// Close ends the connection, not the agent.
func (c *AgentConn) Close() {
	c.end()
	_ = c.conn.Close()
}
