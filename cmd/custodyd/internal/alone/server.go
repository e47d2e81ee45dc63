package alone

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/node"
)

const (
	startTimeout = time.Minute
	startPoll    = 10 * time.Millisecond
	watchPoll    = 100 * time.Millisecond
	notePause    = time.Hour
	// reserveBytes is the free space below which the node stops. It starts with a quarter more.
	reserveBytes = 128 << 20
)

// Server runs a node for as long as it is used.
type Server struct {
	Dir       ownnode.Dir
	Idle      time.Duration // how long it outlives its last caller
	Clock     func() time.Time
	DiskSpace func(dir string) (free, size uint64, err error)
}

// Run calls ready once the folder's node serves. If that is another process, it returns at once.
func (s Server) Run(ctx context.Context, ready func()) (err error) {
	starting, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	lock := flock.New(s.Dir.Path(ownnode.LockFile))
	if err := s.claim(starting, lock); err != nil {
		return err
	}
	if !lock.Locked() {
		ready()
		return nil
	}
	defer lock.Unlock()
	clock := &steadyClock{source: s.Clock, last: s.Clock()}
	if err := cmp.Or(s.withdraw(), s.Dir.CheckClock(clock.last), s.checkDisk(reserveBytes*5/4)); err != nil {
		return err
	}
	logFile, err := os.OpenFile(s.Dir.Path(ownnode.LogFile), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer logFile.Close()
	logger := slog.New(slog.NewTextHandler(logFile, nil))
	defer func() { logger.Info("stopped", "error", err) }()
	g, err := listen()
	if err != nil {
		return err
	}
	defer g.Close()
	n, err := node.Start(configOf(s.Dir), node.Options{Logger: logger, Clock: clock.now, Private: g, CheckWrite: s.Dir.CheckInUse})
	if err != nil {
		return s.forShop(logger, err)
	}
	err = s.awaitReady(starting, n, logger)
	if err == nil {
		err = s.Dir.NoteTime(clock.now())
	}
	if err == nil {
		err = s.Dir.Publish(g.contact)
	}
	if err == nil {
		ready()
		err = s.watch(ctx, n, g, clock, logger)
	}
	if err = errors.Join(err, s.withdraw()); errors.Is(err, node.ErrFatal) {
		return err
	}
	return errors.Join(err, n.Close())
}

// claim waits until it has the lock, or the process that has it serves.
func (s Server) claim(ctx context.Context, lock *flock.Flock) error {
	for tick := time.Tick(startPoll); ctx.Err() == nil; <-tick {
		if locked, err := lock.TryLock(); locked || err != nil {
			return err
		}
		if conn, err := s.Dir.Connect(ctx, ownnode.Calls); err == nil {
			return conn.Close()
		}
	}
	return errors.New("another custodyd has them open and does not answer; restart the computer")
}

func (s Server) withdraw() error { return durable.RemoveAll(s.Dir.Path(ownnode.ContactFile)) }

func (s Server) checkDisk(need uint64) error {
	if free, _, err := s.DiskSpace(string(s.Dir)); err == nil && free < need {
		return ownnode.ErrDiskFull
	}
	return nil
}

func (s Server) awaitReady(ctx context.Context, n *node.Node, logger *slog.Logger) error {
	for tick := time.Tick(startPoll); len(n.NotReady()) > 0; {
		select {
		case <-tick:
		case err := <-n.Fatal():
			return fmt.Errorf("%w: %w", node.ErrFatal, s.forShop(logger, err))
		case <-ctx.Done():
			return fmt.Errorf("not ready: %s", strings.Join(n.NotReady(), "; "))
		}
	}
	return nil
}

// watch makes snapshots, and returns when the node should stop.
func (s Server) watch(ctx context.Context, n *node.Node, g *gate, clock *steadyClock, logger *slog.Logger) error {
	noted := clock.now()
	used := time.Now()
	for tick := time.Tick(watchPoll); time.Since(used) < s.Idle; {
		select {
		case <-tick:
		case conn := <-g.snapshots:
			ownnode.WriteOutcome(conn, s.snapshot(ctx, n, logger))
			conn.Close()
		case err := <-n.Fatal():
			return fmt.Errorf("%w: %w", node.ErrFatal, err)
		case <-ctx.Done():
			return nil
		}
		if _, err := os.Stat(s.Dir.Path(ownnode.ContactFile)); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		now, err := clock.read()
		if err := cmp.Or(err, s.checkDisk(reserveBytes)); err != nil {
			return err
		}
		if now.Round(0).Sub(noted) > notePause && s.Dir.NoteTime(now) == nil {
			noted = now
		}
		if g.inUse() {
			used = time.Now()
		}
	}
	return nil
}

func (s Server) snapshot(ctx context.Context, n *node.Node, logger *slog.Logger) error {
	to := s.Dir.Path(ownnode.SnapshotFolder)
	if err := ownnode.RemoveTree(to); err != nil {
		return err
	}
	if err := n.Snapshot(ctx, to); err != nil {
		return s.forShop(logger, err)
	}
	return nil
}
