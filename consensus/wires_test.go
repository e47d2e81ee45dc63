package consensus

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// wires takes the place of TCP, so that TLS and raft's real transport run in virtual time.
type wires struct {
	sliceBytes atomic.Int64 // if positive, data arrives in pieces of this size

	mu        sync.Mutex
	listeners map[string]*acceptQueue
	open      []*wire
}

// wire is one connection, with a buffer each way.
type wire struct {
	halfOpen  atomic.Bool  // nothing arrives, not even the end
	bytesLeft atomic.Int64 // until it is reset
}

func (w *wires) listen() net.Listener {
	w.mu.Lock()
	defer w.mu.Unlock()
	l := newAcceptQueue(&net.UnixAddr{Name: fmt.Sprint("machine-", len(w.listeners))})
	w.listeners[l.Addr().String()] = l
	return l
}

func (w *wires) dial(ctx context.Context, _, address string) (net.Conn, error) {
	client, near := net.Pipe()
	server, far := net.Pipe()
	line := new(wire)
	line.bytesLeft.Store(math.MaxInt64)
	w.mu.Lock()
	listener := w.listeners[address]
	w.open = append(w.open, line)
	w.mu.Unlock()
	if err := listener.put(ctx, server); err != nil {
		return nil, err
	}
	go w.carry(line, near, far)
	go w.carry(line, far, near)
	return client, nil
}

func (w *wires) carry(line *wire, from, to net.Conn) {
	buffer := make(chan []byte, 1<<14)
	go func() {
		defer close(buffer)
		for line.bytesLeft.Load() > 0 {
			piece := make([]byte, cmp.Or(w.sliceBytes.Load(), 256))
			n, err := from.Read(piece)
			if err != nil {
				return
			}
			line.bytesLeft.Add(-int64(n))
			buffer <- piece[:n]
		}
		from.Close()
	}()
	for piece := range buffer {
		if !line.halfOpen.Load() {
			to.Write(piece)
		}
	}
	if !line.halfOpen.Load() {
		to.Close()
	}
}

func (w *wires) each(harm func(*wire)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, line := range w.open {
		harm(line)
	}
}

func resetSoon(line *wire) { line.bytesLeft.Store(1) }

func overWires(t *testing.T, script func(*testing.T, *realCluster, *wires)) {
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // for raft's untracked goroutines
		w := &wires{listeners: map[string]*acceptQueue{}}
		c := newRealClusterOn(t, w, nil)
		c.replicate("before")
		script(t, c, w)
	})
}

// replicate proposes a command until it is acknowledged, and waits until all nodes have it.
func (c *realCluster) replicate(command string) {
	c.t.Helper()
	c.until("acknowledgement", func() bool {
		_, err := c.leader().node.Propose(c.t.Context(), []byte(command))
		return err == nil
	})
	c.settle()
}

func TestBrokenConnectionsAreReplaced(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	for name, harm := range map[string]func(*wires){
		"half-open":                      func(w *wires) { w.each(func(line *wire) { line.halfOpen.Store(true) }) },
		"reset in the middle of a frame": func(w *wires) { w.each(resetSoon) },
		"sliced":                         func(w *wires) { w.sliceBytes.Store(3) },
	} {
		t.Run(name, func(t *testing.T) {
			overWires(t, func(t *testing.T, c *realCluster, w *wires) {
				harm(w)
				began, command := time.Now(), strings.Repeat("whole ", 300)
				c.replicate(command)
				if took := time.Since(began); took > 5*time.Second {
					t.Errorf("all nodes had the next write after %v", took)
				}
				for _, entry := range c.members[0].ledger.entries()[2:] {
					if string(entry) != command {
						t.Errorf("an entry of %d bytes that nobody proposed", len(entry))
					}
				}
			})
		})
	}
}

// The second transfer of a term is made without raft (see transfer), so only the real
// transport shows that its request is understood.
func TestRepeatedTransferOverTLS(t *testing.T) {
	overWires(t, func(t *testing.T, c *realCluster, _ *wires) {
		leader := c.leader()
		if leader.node.transfer(&raft.Server{ID: "nobody", Address: "nobody"}).Error() == nil {
			t.Fatal("the first transfer was to fail")
		}
		leader.node.resume()
		if err := leader.node.HandOn(t.Context()); err != nil {
			t.Fatal(err)
		}
		if c.leader() == leader {
			t.Error("the same node leads")
		}
		c.replicate("after")
	})
}

// A node is who holds its key, so nobody is counted under another's address.
func TestSwappedAddresses(t *testing.T) {
	overWires(t, func(t *testing.T, c *realCluster, w *wires) {
		swap := func() {
			c.net.mu.Lock()
			defer c.net.mu.Unlock()
			c.net.addresses["b"], c.net.addresses["c"] = c.net.addresses["c"], c.net.addresses["b"]
		}
		swap()
		w.each(resetSoon)
		a, b := c.members[0], c.members[1]
		_, err := newRaftLayer(a.peers, a.id, testCluster).connect(b.id, time.Second)
		if err == nil || !strings.Contains(err.Error(), "does not hold the key of node b") {
			t.Errorf("a call to b at the address of c: %v", err)
		}
		time.Sleep(3 * time.Second)
		if _, err := c.leader().node.Propose(t.Context(), []byte("b and c still reach a")); err != nil {
			t.Error(err)
		}
		swap()
		c.replicate("after")
	})
}

// copyOf puts a member's folder on another machine. With ownAddress, the copy is configured
// with that machine's address and not with the original's.
func (c *realCluster) copyOf(original *realMember, ownAddress bool) *realMember {
	c.t.Helper()
	config := c.net.config(original.id.Node)
	if known := config.Address; ownAddress {
		config.Address = func(node string) (string, error) {
			if node == config.Node {
				return config.Listener.Addr().String(), nil
			}
			return known(node)
		}
	}
	peers, err := ListenPeers(config)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { peers.Close() })
	synctest.Wait()
	copied := &realMember{id: original.id, dir: c.t.TempDir(), ledger: original.ledger.reopen(), peers: peers}
	if err := os.CopyFS(copied.dir, os.DirFS(original.dir)); err != nil {
		c.t.Fatal(err)
	}
	return copied
}

// refuses tries twice: a refused start must not make the copy forget where its original is.
func (c *realCluster) refuses(clone *realMember) {
	c.t.Helper()
	for range 2 {
		node, err := Start(c.config(clone, ModeRun))
		if err == nil {
			node.Shutdown()
		}
		if err == nil || !strings.Contains(err.Error(), "already running") {
			c.t.Fatalf("the start of a clone: %v", err)
		}
	}
}

func TestCloneOnAnotherMachineIsRefused(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	for name, ownAddress := range map[string]bool{"with the original's address": false, "with its own address": true} {
		t.Run(name, func(t *testing.T) {
			overWires(t, func(_ *testing.T, c *realCluster, _ *wires) {
				c.refuses(c.copyOf(c.members[0], ownAddress))
				c.replicate("after")
			})
		})
	}
}

func TestMovedNodeStartsAndItsCloneDoesNot(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	overWires(t, func(_ *testing.T, c *realCluster, _ *wires) {
		c.members[0].node.Shutdown()
		moved := c.copyOf(c.members[0], true)
		c.net.mu.Lock()
		c.net.addresses[moved.id.Node] = moved.peers.Addr().String()
		c.net.mu.Unlock()
		c.members[0] = moved
		c.start(moved, ModeRun)
		c.replicate("moved")
		c.refuses(c.copyOf(moved, true))
	})
}
