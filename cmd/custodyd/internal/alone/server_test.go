package alone

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/consensus/raftlog"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/store"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// laptop is a founded ledger, with a clock and a disk that the test sets.
type laptop struct {
	Server
	t     *testing.T
	ahead atomic.Int64
	full  atomic.Bool
}

func newLaptop(t *testing.T) *laptop {
	t.Parallel()
	l := &laptop{t: t}
	l.Server = Server{
		Dir: ownnode.Dir(t.TempDir()), Idle: time.Hour,
		Clock: func() time.Time { return time.Now().Add(time.Duration(l.ahead.Load())) },
		DiskSpace: func(string) (free, size uint64, err error) {
			if !l.full.Load() {
				free = 1 << 40
			}
			return free, 1 << 40, nil
		},
	}
	must(0, Found(l.Dir, "test", "US", must(sign.GenerateKey(rand.Reader)).Public()))
	return l
}

// start returns once the node serves or has failed. wait returns the result of Run.
func (l *laptop) start() (wait func() error) {
	started, done := context.WithCancel(context.Background())
	wait = sync.OnceValue(func() error {
		defer done()
		return l.Run(l.t.Context(), done)
	})
	go wait()
	l.t.Cleanup(func() { _ = wait() })
	<-started.Done()
	return wait
}

func (l *laptop) wantAnswer() {
	l.t.Helper()
	c := must(client.New(client.Config{
		Genesis: must(os.ReadFile(l.Dir.Path(ownnode.GenesisFile))),
		Dial:    func(ctx context.Context) (net.Conn, error) { return l.Dir.Connect(ctx, ownnode.Calls) },
	}))
	defer c.Close()
	status, err := c.Status(l.t.Context())
	if err != nil || status.RulesVersion != ledger.RulesVersionNewest || status.LocalReads || status.OpenReads {
		l.t.Errorf("status: %v, %v", status, err)
	}
}

func (l *laptop) contact() (c ownnode.Contact) {
	must(0, json.Unmarshal(must(os.ReadFile(l.Dir.Path(ownnode.ContactFile))), &c))
	return c
}

func TestStopsWhenIdle(t *testing.T) {
	l := newLaptop(t)
	l.Idle = time.Millisecond
	if err := l.start()(); err != nil || l.Dir.Running() {
		t.Errorf("Run: %v; still running: %t", err, l.Dir.Running())
	}
}

func TestAnswersNothingWithoutTheSecret(t *testing.T) {
	l := newLaptop(t)
	l.start()
	for _, request := range []string{"GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n", ownnode.NewContact(0).Knock + "s"} {
		conn := must(net.Dial("tcp", fmt.Sprint("127.0.0.1:", l.contact().Port)))
		must(io.WriteString(conn, request))
		if answer, _ := io.ReadAll(conn); len(answer) > 0 {
			t.Errorf("%q got the answer %q", request, answer)
		}
		conn.Close()
	}
	if sockets := must(filepath.Glob(l.Dir.Path("data/*.sock"))); sockets != nil {
		t.Errorf("sockets: %v", sockets)
	}
	if logged := must(os.ReadFile(l.Dir.Path(ownnode.LogFile))); !bytes.Contains(logged, []byte(`peers="" clients="" http=""`)) {
		t.Errorf("the node opened ports of its own:\n%s", logged)
	}
	l.wantAnswer()
}

func TestTwoStartsAfterACrashWithThePortTaken(t *testing.T) {
	l := newLaptop(t)
	other := must(net.Listen("tcp", "127.0.0.1:0"))
	defer other.Close()
	stale := ownnode.NewContact(other.Addr().(*net.TCPAddr).Port)
	must(0, l.Dir.Publish(stale))
	ended := make(chan error, 2)
	for range 2 {
		go func() { ended <- l.start()() }()
	}
	must(0, <-ended) // the one that found the other running
	if l.wantAnswer(); l.contact().Port == stale.Port {
		t.Error("the contact still names the other program's port")
	}
	must(0, l.Dir.Stop(t.Context()))
	must(0, <-ended)
}

func TestFullDisk(t *testing.T) {
	l := newLaptop(t)
	wait := l.start()
	l.full.Store(true)
	for _, err := range []error{wait(), l.start()()} {
		var pipe bytes.Buffer
		if ownnode.WriteOutcome(&pipe, err); ownnode.ReadOutcome(&pipe) != ownnode.ErrDiskFull {
			t.Errorf("Run: %v, want ErrDiskFull", err)
		}
	}
	l.full.Store(false)
	l.start()
	l.wantAnswer()
}

func TestClockJump(t *testing.T) {
	const year = 365 * 24 * time.Hour
	l := newLaptop(t)
	for _, jump := range []time.Duration{year, -year} {
		l.ahead.Store(0)
		wait := l.start()
		l.wantAnswer()
		l.ahead.Store(int64(jump))
		for _, err := range []error{wait(), l.start()()} {
			if _, ok := errors.AsType[*ownnode.ClockJump](err); !ok {
				t.Errorf("after a jump of %v: %v", jump, err)
			}
		}
	}
	s := must(store.Open(l.Dir.Path("data/ledger"), store.Options{ReadOnly: true}))
	if head, _ := s.SignedHead(); int64(head.At) > time.Now().Unix() {
		t.Errorf("the node signed with the date %v", time.Unix(int64(head.At), 0))
	}
	must(0, s.Close())

	l.ahead.Store(int64(year)) // the shop really was closed
	must(0, l.Dir.NoteTime(l.Clock()))
	l.start()
	l.wantAnswer()
}

// custody answers Damage with the shop's backup.
func TestDamagedRaftLogIsDamage(t *testing.T) {
	l := newLaptop(t)
	l.Idle = time.Millisecond
	must(0, l.start()())
	must(0, os.Truncate(filepath.Join(l.Dir.Path(ownnode.DataFolder), datadir.RaftFolder, raftlog.StoreFile), int64(2*os.Getpagesize())))
	err := l.start()()
	if _, isDamage := errors.AsType[*ownnode.Damage](err); !isDamage {
		t.Errorf("Run: %v", err)
	}
}

func TestStopsWithoutItsData(t *testing.T) {
	l := newLaptop(t)
	wait := l.start()
	must(0, os.RemoveAll(l.Dir.Path(ownnode.DataFolder)))
	if err := wait(); !errors.Is(err, datadir.ErrGone) || l.Dir.Running() {
		t.Errorf("Run: %v; still running: %t", err, l.Dir.Running())
	}
}
