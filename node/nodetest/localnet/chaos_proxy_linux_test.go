package localnet_test

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// quality is what a link does to the bytes on it. The zero value is a perfect link.
type quality struct {
	cut           bool // nothing arrives and nobody is told, as with a pulled cable
	delay         time.Duration
	bitsPerSecond int // 0: no limit
}

// slowLink is 10 Mbit/s with a round trip of 200 ms.
var slowLink = quality{delay: 100 * time.Millisecond, bitsPerSecond: 10_000_000}

// link is one direction between two nodes. All their connections share its bandwidth.
type link struct {
	mu        sync.Mutex
	quality   quality
	busyUntil time.Time
	resets    int
	bytes     atomic.Int64 // carried so far
}

func (l *link) set(q quality) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.quality = q
}

// reset breaks every connection that is open now, in the middle of its next packet.
func (l *link) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.resets++
}

func (l *link) state() (cut bool, resets int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.quality.cut, l.resets
}

// schedule says when so many bytes have left the sender, and when they arrive.
func (l *link) schedule(bytes int) (sent, arrival time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now := time.Now(); l.busyUntil.Before(now) {
		l.busyUntil = now
	}
	if rate := l.quality.bitsPerSecond; rate > 0 {
		l.busyUntil = l.busyUntil.Add(time.Duration(8*bytes) * time.Second / time.Duration(rate))
	}
	return l.busyUntil, l.busyUntil.Add(l.quality.delay)
}

type packet struct {
	data    []byte
	arrival time.Time
}

// carry copies one direction of a connection until either end closes.
func (l *link) carry(ctx context.Context, from, to net.Conn) {
	packets := make(chan packet, 256)
	go l.send(ctx, from, packets)
	l.deliver(ctx, packets, to)
	from.Close()
	to.Close()
	for range packets { // lets send end
	}
}

func (l *link) send(ctx context.Context, from net.Conn, packets chan<- packet) {
	defer close(packets)
	// queue is how far a sender may be ahead, so that a late timer leaves the link busy.
	const queue = 20 * time.Millisecond
	buffer := make([]byte, 16<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		l.bytes.Add(int64(n))
		sent, arrival := l.schedule(n)
		packets <- packet{append([]byte(nil), buffer[:n]...), arrival}
		pass(ctx, time.Until(sent)-queue)
	}
}

func (l *link) deliver(ctx context.Context, packets <-chan packet, to net.Conn) {
	_, resetsBefore := l.state()
	for p := range packets {
		pass(ctx, time.Until(p.arrival))
		cut, resets := l.state()
		for cut && pass(ctx, pollPause) {
			cut, resets = l.state()
		}
		if resets != resetsBefore {
			_, _ = to.Write(p.data[:len(p.data)/2])
			return
		}
		if _, err := to.Write(p.data); err != nil {
			return
		}
	}
}

// proxy forwards connections to a node's port over two links, until ctx ends.
func proxy(ctx context.Context, target string, out, back *link) (address string, err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	go func() {
		for {
			caller, err := listener.Accept()
			if err != nil {
				return
			}
			callee, err := net.Dial("tcp", target)
			if err != nil {
				caller.Close()
				continue
			}
			go out.carry(ctx, caller, callee)
			go back.carry(ctx, callee, caller)
		}
	}()
	return listener.Addr().String(), nil
}

// pass lets time pass, as a fault or a paced load must. It reports whether ctx is still alive.
func pass(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}
