// Package follower keeps a read-only copy of the ledger outside the Raft cluster.
//
// It fetches entries from one node and verifies them as an auditor does. Once a second it
// has that node confirm with the leader how long the ledger is. Reads rely on the last
// confirmation and ask nobody, so they cost the cluster nothing. docs/association/services.md is the
// manual.
package follower

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Config is what a Follower is made of. Every field is required.
type Config struct {
	Name   string
	Store  *store.Store
	Source custodyv1.FollowerServiceClient
	// CheckSpace fails while nothing more may be stored.
	CheckSpace func() error
	Logger     *slog.Logger
}

// Follower is the copy as the client port sees it. Safe for concurrent use.
type Follower struct {
	config     Config
	store      *store.Store
	statements statementCache
	others     atomic.Pointer[[]other]

	mu       sync.Mutex
	progress progress      // guarded by mu
	changed  chan struct{} // guarded by mu; closed and replaced after every fetch
}

// progress is what the fetches so far have found out.
type progress struct {
	// complete: the copy has every write that was acknowledged before this time.
	complete      time.Time
	confirmedSize uint64                       // as the leader last confirmed it
	source        *custodyv1.GetStatusResponse // nil before the first answer
	pass          []byte                       // for the other nodes; nil unless the source leads
	err           error                        // of the last fetch
}

// New makes a follower, which is behind until Run has caught up.
func New(config Config) *Follower {
	f := &Follower{config: config, store: config.Store, changed: make(chan struct{})}
	f.SetOthers(nil)
	return f
}

func (f *Follower) publish(p progress) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.progress = p
	close(f.changed)
	f.changed = make(chan struct{})
}

func (f *Follower) current() (progress, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.progress, f.changed
}

// Complete gives the time up to which the copy is known to have everything; zero for none.
func (f *Follower) Complete() time.Time {
	p, _ := f.current()
	return p.complete
}

// Behind is nil while the copy may be served, and else wraps contract.ErrBehind.
func (f *Follower) Behind() error {
	p, _ := f.current()
	// The monotonic clock stands still while a machine sleeps, and the other can be set back.
	if max(time.Since(p.complete), time.Since(p.complete.Round(0))) <= contract.FollowerLagMax {
		return nil
	}
	if p.err != nil {
		return fmt.Errorf("%w: it cannot copy from its node: %v", contract.ErrBehind, p.err)
	}
	return fmt.Errorf("%w: it has not caught up with its node in the last %v", contract.ErrBehind, contract.FollowerLagMax)
}

// wait returns when a condition holds, or the copy is behind.
func (f *Follower) wait(ctx context.Context, done func() bool) error {
	for {
		_, changed := f.current()
		if done() {
			return nil
		}
		if err := f.Behind(); err != nil {
			return err
		}
		select {
		case <-changed:
		case <-time.After(confirmEvery): // a fetch from a source that is cut off takes long to fail
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (f *Follower) has(size uint64) bool {
	own, _ := f.store.Head()
	return own >= size
}

// Read gives a snapshot, which the caller closes. Unless a stale one is asked for, it is at
// most contract.FollowerLagMax old.
func (f *Follower) Read(_ context.Context, consistency *custodyv1.Consistency) (*store.Snapshot, error) {
	if err := f.Behind(); err != nil && !consistency.GetStale() {
		return nil, err
	}
	return f.store.Snapshot(), nil
}

// Reach returns when the copy has a size, or all that the ledger had at the call.
func (f *Follower) Reach(ctx context.Context, size uint64) error {
	called := time.Now()
	return f.wait(ctx, func() bool { return f.has(size) || f.Complete().After(called) })
}

// WaitSize returns when the copy has at least size entries. If the copy is behind only because no leader confirms it
// through its source, the error is that of a node without a leader.
func (f *Follower) WaitSize(ctx context.Context, size uint64) error {
	err := f.wait(ctx, func() bool { return f.has(size) })
	if p, _ := f.current(); errors.Is(err, contract.ErrBehind) && f.has(p.confirmedSize) && f.config.CheckSpace() == nil {
		return fmt.Errorf("%w: %w", &consensus.NotLeaderError{}, err)
	}
	return err
}

// Final gives the last final checkpoint; ok is false before the first.
func (f *Follower) Final() (final store.Final, ok bool) { return f.store.Final() }

// WaitFinal gives the last final checkpoint once it has at least size entries.
func (f *Follower) WaitFinal(ctx context.Context, size uint64) (final store.Final, err error) {
	err = f.wait(ctx, func() bool {
		final, _ = f.Final()
		return final.Size >= size
	})
	return final, err
}

// Submit always fails.
func (f *Follower) Submit(context.Context, ledger.Submission, contract.Wait) (ledger.Outcome, error) {
	return ledger.Outcome{}, errors.New("follower: the copy is read-only")
}

// LeaderElsewhere names the node that led when the source was last asked.
func (f *Follower) LeaderElsewhere() string {
	p, _ := f.current()
	return p.source.GetLeaderNodeId()
}

// Status describes the copy, and the cluster as its node last described it.
func (f *Follower) Status() *custodyv1.GetStatusResponse {
	p, _ := f.current()
	snapshot := f.store.Snapshot()
	defer snapshot.Close()
	root := snapshot.Root()
	status := &custodyv1.GetStatusResponse{
		NodeId: f.config.Name, State: custodyv1.NodeState_NODE_STATE_READ_ONLY,
		Size: snapshot.Size(), Root: root[:], LedgerTimeMs: snapshot.Head().RecordedAt,
		LeaderNodeId: p.source.GetLeaderNodeId(), RaftTerm: p.source.GetRaftTerm(), Members: p.source.GetMembers(),
	}
	if err := f.Behind(); err != nil {
		status.State = custodyv1.NodeState_NODE_STATE_CATCHING_UP
		status.CatchUpTargetSize = p.source.GetSize()
		status.Alarms = []string{err.Error()}
	}
	return status
}
