package consensus

import (
	"io"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// slowLayer is a stream layer whose connections carry so many bytes a second.
type slowLayer struct {
	name   string
	accept chan net.Conn
	to     *slowLayer
	rate   int
}

type slowConn struct {
	net.Conn
	rate int
}

func (c *slowConn) Write(b []byte) (n int, err error) {
	for len(b) > 0 && err == nil {
		part := b[:min(len(b), 64<<10)]
		<-time.After(time.Duration(len(part)) * time.Second / time.Duration(c.rate)) // of virtual time
		var m int
		m, err = c.Conn.Write(part)
		n, b = n+m, b[m:]
	}
	return n, err
}

func (l *slowLayer) Accept() (net.Conn, error) {
	if c, ok := <-l.accept; ok {
		return c, nil
	}
	return nil, io.EOF
}
func (l *slowLayer) Close() error   { close(l.accept); return nil }
func (l *slowLayer) Addr() net.Addr { return raftAddr{Node: l.name} }
func (l *slowLayer) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	here, there := net.Pipe()
	l.to.accept <- there
	return &slowConn{here, l.rate}, nil
}

// A follower that was away during a bulk load gets all of it over a slow line: as many
// of the longest batches as raft puts into one request, and as large a single command
// as there is.
func TestAppendOverTenMegabits(t *testing.T) {
	var sizes []int
	for range maxAppendEntries {
		sizes = append(sizes, BatchBytesTarget)
	}
	sizes = append(sizes, CommandBytesMax, 1, CommandBytesMax, CommandBytesMax)
	for name, rate := range map[string]int{"10 Mbit/s": 10_000_000 / 8, "1 Mbit/s": 1_000_000 / 8} {
		for _, pipelined := range []bool{false, true} {
			t.Run(name+map[bool]string{true: ", pipelined"}[pipelined], func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { sendAll(t, sizes, rate, pipelined) })
			})
		}
	}
}

// sendAll sends entries of the given sizes as raft does: what comes next follows from
// what is left in a request after the call.
func sendAll(t *testing.T, sizes []int, rate int, pipelined bool) {
	b := &slowLayer{name: "b", accept: make(chan net.Conn, 1)}
	a := &slowLayer{name: "a", accept: make(chan net.Conn, 1), to: b, rate: rate}
	transport := func(l *slowLayer) *raft.NetworkTransport {
		return raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream: l, MaxPool: raftConnPool, Timeout: raftRPCTimeout, Logger: raftLogger(slog.New(slog.DiscardHandler)),
		})
	}
	last := uint64(len(sizes))
	leader := newSender(testGate(transport(a)), Config{}, func() uint64 { return last })
	follower := transport(b)
	stop := make(chan struct{})
	defer func() {
		close(stop)
		leader.Close()
		<-leader.done
		follower.Close()
		follower.CloseStreams()
	}()
	var arrived uint64
	go func() {
		for {
			select {
			case rpc := <-follower.Consumer():
				q := rpc.Command.(*raft.AppendEntriesRequest)
				for _, l := range q.Entries {
					if l.Index != arrived+1 || len(l.Data) != sizes[arrived] {
						t.Errorf("after entry %d came %d of %d bytes", arrived, l.Index, len(l.Data))
					}
					arrived = l.Index
				}
				if q.LeaderCommitIndex > arrived {
					t.Errorf("entry %d is said to be committed after entry %d was sent", q.LeaderCommitIndex, arrived)
				}
				rpc.Respond(&raft.AppendEntriesResponse{Term: 1, Success: true}, nil)
			case <-stop:
				return
			}
		}
	}()
	send := func(q *raft.AppendEntriesRequest) error {
		return leader.AppendEntries("b", "b", q, new(raft.AppendEntriesResponse))
	}
	if pipelined {
		p, err := leader.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		send = func(q *raft.AppendEntriesRequest) error {
			if _, err := p.AppendEntries(q, new(raft.AppendEntriesResponse)); err != nil {
				return err
			}
			return (<-p.Consumer()).Error()
		}
	}
	for next := uint64(1); next <= last; {
		q := &raft.AppendEntriesRequest{Term: 1, PrevLogEntry: next - 1, LeaderCommitIndex: last}
		for i := next; i <= min(last, next+maxAppendEntries-1); i++ {
			q.Entries = append(q.Entries, &raft.Log{Index: i, Term: 1, Data: make([]byte, sizes[i-1])})
		}
		if err := send(q); err != nil {
			t.Fatalf("a request from entry %d on: %v", next, err)
		}
		next = q.Entries[len(q.Entries)-1].Index + 1
	}
	synctest.Wait()
	if arrived != last {
		t.Errorf("%d of %d entries arrived", arrived, last)
	}
}
