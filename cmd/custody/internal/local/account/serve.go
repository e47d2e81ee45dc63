package account

import (
	"bufio"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

const (
	ready      = "ready\n"
	checkEvery = time.Second
	// On Linux and macOS the monotonic clock stands still during sleep, and the wall clock does not.
	driftMax = 3 * time.Second
	// Elsewhere, sleep shows only as a long time without a check.
	pauseMax = 20 * time.Second
)

// ServeAgent is the agent: it reads its key from in, reports on out that it listens, and returns when
// the key is to be forgotten. The process must end then.
func ServeAgent(ctx context.Context, in io.Reader, out io.Writer) error {
	s, listener, err := listen(in)
	if err != nil {
		fmt.Fprintln(out, err)
		return err
	}
	ctx, s.end = context.WithCancel(ctx)
	defer s.close(listener)
	fmt.Fprint(out, ready)
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go s.answer(ctx, conn)
		}
		s.end()
	}()
	for tick := time.Tick(checkEvery); s.inTime(ctx) && s.inPlace(); {
		select {
		case <-tick:
		case <-ctx.Done():
		}
	}
	return nil
}

type server struct {
	handover
	key    sign.PrivateKey
	socket fs.FileInfo
	end    context.CancelFunc

	mu      sync.Mutex
	checked time.Time // guarded by mu
}

func listen(in io.Reader) (s *server, listener *net.UnixListener, err error) {
	s = &server{checked: time.Now()}
	if err := errors.Join(protectMemory(), gob.NewDecoder(in).Decode(&s.handover)); err != nil {
		return nil, nil, fmt.Errorf("the agent got no key (%w); it starts by itself when you unlock your key", err)
	}
	if s.key, err = sign.NewPrivateKey(s.Seed); err != nil {
		return nil, nil, err
	}
	if listener, err = net.ListenUnix("unix", &net.UnixAddr{Name: s.Socket}); err != nil {
		return nil, nil, err
	}
	listener.SetUnlinkOnClose(false) // by then it may be the next agent's
	_ = os.Chmod(s.Socket, 0o600)    // the folder is what protects it
	s.socket, err = os.Lstat(s.Socket)
	return s, listener, err
}

func (s *server) close(listener net.Listener) {
	if s.end(); s.hasSocket() {
		os.Remove(s.Socket)
	}
	listener.Close()
}

func (s *server) answer(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	requests, answers := bufio.NewReaderSize(conn, bufferBytes), bufio.NewWriter(conn)
	in, out := gob.NewDecoder(requests), gob.NewEncoder(answers)
	if !s.inTime(ctx) || !s.inPlace() || out.Encode(s.Greeting) != nil {
		return
	}
	for requests.Buffered() > 0 || answers.Flush() == nil {
		var r request
		err := in.Decode(&r)
		if r.Lock {
			s.end()
		}
		if err != nil || !s.inTime(ctx) || out.Encode([]byte(s.key.Sign(r.Message))) != nil {
			return
		}
	}
}

// inTime is asked before each signature too: a command may come before the first tick after sleep.
func (s *server) inTime(ctx context.Context) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if slept(now.Round(0).Sub(s.checked), now.Sub(s.checked)) || now.After(s.Greeting.Until) {
		s.end()
	}
	s.checked = now
	return ctx.Err() == nil
}

// slept judges the time since the last check, by both clocks.
func slept(wall, monotonic time.Duration) bool {
	return (wall-monotonic).Abs() > driftMax || monotonic > pauseMax
}

func (s *server) inPlace() bool {
	_, err := os.Stat(s.KeyPath)
	return err == nil && s.hasSocket() && running(s.Session)
}

func (s *server) hasSocket() bool {
	socket, err := os.Lstat(s.Socket)
	return err == nil && os.SameFile(socket, s.socket)
}
