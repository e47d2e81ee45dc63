package consensustest

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus"
)

// A healthy link takes between one and two latencies. Messages on a cut link are
// retransmitted, as by TCP, until their sender gives up.
const (
	latency         = 200 * time.Microsecond
	retransmitPause = 200 * time.Millisecond
)

// ErrReset is the error of a message that was lost, or of a process that has ended.
var ErrReset = errors.New("consensustest: connection reset")

// Link is one direction between two nodes. The zero value is healthy.
type Link struct {
	Cut            bool
	Delay, Jitter  time.Duration
	BytesPerSecond int // 0: unlimited
	LossPercent    int // of messages, whose sender gets ErrReset
	RepeatPercent  int // of raft's requests, which arrive again up to a second later
}

// Network carries messages between processes in virtual time, and checks the elections
// that it sees. It is safe for concurrent use.
type Network struct {
	violation func(error)

	mu        sync.Mutex
	random    *rand.Rand
	links     map[[2]string]Link
	busyUntil map[[2]string]time.Time
	endpoints map[raft.ServerAddress]*Endpoint
	choices   map[choice]raft.ServerAddress
}

// NewNetwork returns a healthy network. violation is told of two leaders in one term, and
// of two votes by one server.
func NewNetwork(random *rand.Rand, violation func(error)) *Network {
	return &Network{
		violation: violation, random: random, links: map[[2]string]Link{}, busyUntil: map[[2]string]time.Time{},
		endpoints: map[raft.ServerAddress]*Endpoint{}, choices: map[choice]raft.ServerAddress{},
	}
}

// SetLink changes the link from one node to another.
func (n *Network) SetLink(from, to string, link Link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.links[[2]string{from, to}] = link
}

// Heal makes every link healthy.
func (n *Network) Heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.links)
	clear(n.busyUntil)
}

// delivery is what a link does with one message.
type delivery struct {
	cut, lost   bool
	delay       time.Duration
	repeatAfter time.Duration // 0: never
}

func (n *Network) nextDelivery(from, to *Endpoint, bytes int) delivery {
	n.mu.Lock()
	defer n.mu.Unlock()
	key := [2]string{from.id.Node, to.id.Node}
	link := n.links[key]
	f := delivery{
		cut: link.Cut || !from.knows(to) || !to.knows(from), lost: n.random.IntN(100) < link.LossPercent,
		delay: latency + link.Delay + time.Duration(n.random.Int64N(int64(latency+link.Jitter))),
	}
	if link.BytesPerSecond > 0 {
		queued := max(0, time.Until(n.busyUntil[key])) + time.Duration(bytes)*time.Second/time.Duration(link.BytesPerSecond)
		n.busyUntil[key], f.delay = time.Now().Add(queued), f.delay+queued
	}
	if n.random.IntN(100) < link.RepeatPercent {
		f.repeatAfter = time.Duration(n.random.Int64N(int64(time.Second)))
	}
	return f
}

// Endpoint is one process's place in a Network.
type Endpoint struct {
	network     *Network
	id          consensus.ServerID
	alive       context.Context
	pinned      atomic.Pointer[[]string] // nil: everybody
	pausedUntil atomic.Int64             // unix nanoseconds

	requests  chan raft.RPC
	heartbeat atomic.Pointer[func(raft.RPC)] // nil until raft runs
	open      context.Context                // ends when raft closes its transport
	close     context.CancelFunc
}

// Attach connects a process, which lives until alive ends.
func (n *Network) Attach(alive context.Context, id consensus.ServerID) *Endpoint {
	e := &Endpoint{network: n, id: id, alive: alive, requests: make(chan raft.RPC)}
	e.open, e.close = context.WithCancel(alive)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.endpoints[e.address()] = e
	return e
}

func (e *Endpoint) address() raft.ServerAddress { return raft.ServerAddress(e.id.String()) }

// Pause holds back everything that the process sends and receives, for a time.
func (e *Endpoint) Pause(d time.Duration) { e.pausedUntil.Store(time.Now().Add(d).UnixNano()) }

// Paused returns what is left of a pause.
func (e *Endpoint) Paused() time.Duration {
	return max(0, time.Until(time.Unix(0, e.pausedUntil.Load())))
}

// Send returns nil when a message of that size has arrived at another process.
func (e *Endpoint) Send(ctx context.Context, to *Endpoint, bytes int) error {
	for Sleep(ctx, e.Paused()) && e.alive.Err() == nil {
		fate := e.network.nextDelivery(e, to, bytes)
		if fate.cut {
			Sleep(ctx, retransmitPause)
			continue
		}
		if Sleep(ctx, fate.delay) && Sleep(ctx, to.Paused()) && !fate.lost && to.alive.Err() == nil {
			return nil
		}
		break
	}
	return ErrReset
}

// Sleep lets virtual time pass, and reports whether ctx still lasts.
func Sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}

// Pin has the process talk to these nodes only, as its TLS pins would.
func (e *Endpoint) Pin(nodes []string) { e.pinned.Store(&nodes) }

func (e *Endpoint) knows(other *Endpoint) bool {
	pinned := e.pinned.Load()
	return pinned == nil || slices.Contains(*pinned, other.id.Node)
}
