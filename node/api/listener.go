package api

import (
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
)

// limited keeps a bounded number of connections, so that no address can shut out another.
// When it is full, the address with the most gives one up: its oldest that has made no
// call, or, to an address with fewer, its newest. Else the newcomer is closed at once: a
// queue would only hide that the node is full.
type limited struct {
	net.Listener
	intake intake

	mu   sync.Mutex
	free int
	open map[netip.Addr][]*limitedConn // oldest first
}

func newLimited(listener net.Listener, connectionsMax int) *limited {
	return &limited{Listener: listener, intake: intake{runnable: runnableGoroutines}, free: connectionsMax, open: map[netip.Addr][]*limitedConn{}}
}

func (l *limited) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		c := &limitedConn{Conn: conn, listener: l, address: addressOf(conn.RemoteAddr())}
		surplus := l.add(c)
		if surplus != nil {
			_ = surplus.Close()
		}
		if surplus != c {
			return c, nil
		}
	}
}

// add takes a connection, and gives the one that has to go for it, if any.
func (l *limited) add(c *limitedConn) (surplus *limitedConn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open[c.address] = append(l.open[c.address], c)
	if l.free--; l.free >= 0 {
		return nil
	}
	most := l.open[c.address]
	for _, conns := range l.open {
		if len(conns) > len(most) {
			most = conns
		}
	}
	if idle := slices.IndexFunc(most, func(c *limitedConn) bool { return !c.called.Load() }); idle >= 0 {
		return most[idle]
	}
	return most[len(most)-1]
}

func (l *limited) remove(c *limitedConn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	conns := l.open[c.address]
	at := slices.Index(conns, c)
	if at < 0 {
		return
	}
	l.free++
	if l.open[c.address] = slices.Delete(conns, at, at+1); len(conns) == 1 {
		delete(l.open, c.address)
	}
}

type limitedConn struct {
	net.Conn
	listener *limited
	address  netip.Addr
	called   atomic.Bool
}

func (c *limitedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.listener.intake.admit(n)
	return n, err
}

func (c *limitedConn) Close() error {
	c.listener.remove(c)
	return c.Conn.Close()
}
