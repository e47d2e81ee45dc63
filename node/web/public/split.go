package public

import (
	"bytes"
	"container/list"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"time"
)

const (
	helloTimeout = 5 * time.Second
	acceptPause  = 100 * time.Millisecond
	// waitingMax bounds the connections that have not sent their ClientHello, and browsersMax those of the site.
	waitingMax  = 2048
	browsersMax = 1024
)

// splitter hands each connection of a listener to one of two others, by its ClientHello.
type splitter struct {
	listener         net.Listener
	dealers, site    *branch
	waiting, browser pool
	running          sync.WaitGroup
}

func split(listener net.Listener) *splitter {
	s := &splitter{listener: listener, dealers: newBranch(listener), site: newBranch(listener)}
	s.waiting.limit, s.browser.limit = waitingMax, browsersMax
	s.running.Go(s.accept)
	return s
}

func (s *splitter) accept() {
	for {
		conn, err := s.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files
			time.Sleep(acceptPause)
			continue
		}
		leave := s.waiting.add(conn)
		s.running.Go(func() {
			defer leave()
			s.route(conn)
		})
	}
}

func (s *splitter) route(conn net.Conn) {
	hello, read := readHello(conn)
	replayed := &replayConn{Conn: conn, first: read}
	switch {
	case hello == nil:
		conn.Close()
	case isDealer(hello):
		s.dealers.offer(replayed)
	default:
		replayed.leave = s.browser.add(conn)
		s.site.offer(replayed)
	}
}

// close leaves the connections that were handed on to their servers.
func (s *splitter) close() error {
	err := errors.Join(s.listener.Close(), s.dealers.Close(), s.site.Close())
	s.waiting.closeAll()
	s.running.Wait()
	return err
}

// isDealer recognizes every release of node/client by its server name. Other gRPC libraries may name the host,
// but unlike browsers they offer HTTP/2 without HTTP/1.1.
func isDealer(hello *tls.ClientHelloInfo) bool {
	return hello.ServerName == "custody" || slices.Contains(hello.SupportedProtos, "h2") && !slices.Contains(hello.SupportedProtos, "http/1.1")
}

var errHelloRead = errors.New("the ClientHello is read")

// readHello lets crypto/tls parse the start of a handshake, which bounds its size. It returns nil for anything else.
func readHello(conn net.Conn) (hello *tls.ClientHelloInfo, read []byte) {
	if conn.SetReadDeadline(time.Now().Add(helloTimeout)) != nil {
		return nil, nil
	}
	var copied bytes.Buffer
	config := &tls.Config{GetConfigForClient: func(h *tls.ClientHelloInfo) (*tls.Config, error) {
		hello = h
		return nil, errHelloRead
	}}
	_ = tls.Server(silentConn{conn, io.TeeReader(conn, &copied)}, config).Handshake() // it always fails
	if conn.SetReadDeadline(time.Time{}) != nil {
		return nil, nil
	}
	return hello, copied.Bytes()
}

// silentConn reads from a reader and writes nothing.
type silentConn struct {
	net.Conn
	reader io.Reader
}

func (c silentConn) Read(b []byte) (int, error) { return c.reader.Read(b) }
func (silentConn) Write([]byte) (int, error)    { return 0, io.ErrClosedPipe }

// replayConn first returns what was read from it already.
type replayConn struct {
	net.Conn
	first []byte
	leave func() // may be nil
}

func (c *replayConn) Read(b []byte) (int, error) {
	if len(c.first) == 0 {
		return c.Conn.Read(b)
	}
	n := copy(b, c.first)
	c.first = c.first[n:]
	return n, nil
}

func (c *replayConn) Close() error {
	if c.leave != nil {
		c.leave()
	}
	return c.Conn.Close()
}

// branch is a listener for one side's connections.
type branch struct {
	address net.Addr
	conns   chan net.Conn
	closed  chan struct{}
	once    sync.Once
}

func newBranch(of net.Listener) *branch {
	return &branch{address: of.Addr(), conns: make(chan net.Conn), closed: make(chan struct{})}
}

func (b *branch) offer(conn net.Conn) {
	select {
	case b.conns <- conn:
	case <-b.closed:
		conn.Close()
	}
}

func (b *branch) Accept() (net.Conn, error) {
	select {
	case conn := <-b.conns:
		return conn, nil
	case <-b.closed:
		return nil, net.ErrClosed
	}
}

func (b *branch) Close() error {
	b.once.Do(func() { close(b.closed) })
	return nil
}

func (b *branch) Addr() net.Addr { return b.address }

// pool bounds a set of connections. When it is full, it closes the oldest, so idle ones cannot keep a newcomer out.
type pool struct {
	limit int

	mu    sync.Mutex
	conns list.List
}

// add returns the function that takes the connection out again. It may be called more than once.
func (p *pool) add(conn net.Conn) (leave func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.conns.Len() >= p.limit {
		p.conns.Remove(p.conns.Front()).(net.Conn).Close()
	}
	element := p.conns.PushBack(conn)
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.conns.Remove(element)
	}
}

func (p *pool) closeAll() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.conns.Len() > 0 {
		p.conns.Remove(p.conns.Front()).(net.Conn).Close()
	}
}
