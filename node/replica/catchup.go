package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// catchUp brings the store up to a target with entries from peers, which it verifies as an auditor would. It
// implements consensus.CatchUp.
//
// No peer is trusted. Before a block is stored, a consistency proof must show that the tree with that block is a
// prefix of the target's tree. So even valid entries never reach the store in another order than the cluster's.
type catchUp struct {
	store   *store.Store
	genesis *ledger.Genesis
	peers   Peers
	members func() []string
	self    string
	metrics *Metrics
	logger  *slog.Logger
	grew    func() // called when the ledger's size has grown
	// diverged keeps the evidence and makes the error that ends the process.
	diverged func(*store.DivergedError) error

	first int // index in others of the peer to ask first; of the one goroutine that catches up
}

func newCatchUp(c Config, genesis *ledger.Genesis, grew func(), diverged func(*store.DivergedError) error) *catchUp {
	return &catchUp{
		store: c.Store, genesis: genesis, peers: c.Peers, members: c.Roster.IDs, self: c.Server.Node,
		metrics: c.Metrics, logger: c.Logger, grew: grew, diverged: diverged,
	}
}

// others lists today's other members.
func (u *catchUp) others() []string {
	return slices.DeleteFunc(u.members(), func(id string) bool { return id == u.self })
}

// notJoinedError says that what a peer gave cannot be joined to this ledger.
type notJoinedError struct {
	node string
	err  error
}

func (e *notJoinedError) Error() string { return fmt.Sprintf("what node %s gave: %v", e.node, e.err) }
func (e *notJoinedError) Unwrap() error { return e.err }

// CatchUp implements consensus.CatchUp. It asks one peer after the other.
//
// Data that does not continue this ledger counts as divergence only if a majority of the cluster sent such data, so
// that one lying peer cannot stop this node. A lying leader cannot either; see extendedByFinal.
func (u *catchUp) CatchUp(ctx context.Context, target ledger.Pointer) error {
	var errs []error
	notJoined := 0
	others := u.others()
	for range others {
		node := others[u.first%len(others)]
		before, _ := u.store.Head()
		err := u.from(ctx, node, target)
		if err == nil {
			err = u.checkFinal(target)
		}
		if err == nil || ctx.Err() != nil {
			u.metrics.catchUps.WithLabelValues(catchUpLabel(err)).Inc()
			return errors.Join(err, ctx.Err())
		}
		u.logger.Warn("catch-up from peer failed", "peer", node, "error", err)
		errs = append(errs, err)
		var evidence *notJoinedError
		if errors.As(err, &evidence) {
			notJoined++
		}

		// If the ledger grew, the earlier mismatches were with a shorter ledger, and no longer count.
		if after, _ := u.store.Head(); after > before {
			notJoined = 0
		}
		u.first++
	}
	if notJoined > 0 && notJoined >= (len(others)+1)/2+1 && !u.extendedByFinal(ctx, target) {
		size, root := u.store.Head()
		u.metrics.catchUps.WithLabelValues("diverged").Inc()
		return fmt.Errorf("%w: this ledger has %d entries and root %v, the cluster has %d and %v at raft entry %d: %w",
			consensus.ErrDiverged, size, root, target.Size, target.Root, target.Index, errors.Join(errs...))
	}
	u.metrics.catchUps.WithLabelValues("failed").Inc()
	if len(errs) == 0 {
		return errors.New("replica: there is no other node to catch up from")
	}
	return errors.Join(errs...)
}

// extendedByFinal reports whether a peer can prove that the target's final checkpoint extends this ledger. If so,
// this ledger is the cluster's, and the fault lies with the leader that sent the target.
func (u *catchUp) extendedByFinal(ctx context.Context, target ledger.Pointer) bool {
	note, err := checkpoint.ParseNote(target.FinalNote)
	if err != nil {
		return false
	}
	if _, err := u.store.Governance().For(note.Size).Checkpoint().Verify(note); err != nil {
		return false
	}
	size, root := u.store.Head()
	if note.Size < size {
		return false
	}
	for _, node := range u.others() {
		proof, err := u.peers.Consistency(ctx, node, size, note.Size)
		if err == nil && merkle.VerifyConsistency(size, note.Size, root, note.Root, proof) == nil {
			u.logger.Error("leader's snapshot conflicts with the final checkpoint", "raft_index", target.Index,
				"size", target.Size, "root", target.Root.String(), "final", note.Checkpoint.String())
			return true
		}
	}
	return false
}

// checkFinal compares the target's final note with the ledger that catch-up has produced, before the target's
// position is adopted. A note that is not final under the policy then in force proves nothing, and is only logged.
func (u *catchUp) checkFinal(target ledger.Pointer) error {
	outcome, err := u.store.CheckFinal(target.FinalNote)
	var diverged *store.DivergedError
	switch {
	case errors.As(err, &diverged):
		return u.diverged(diverged)
	case err != nil:
		return err
	case outcome.Contradicted != nil:
		return u.diverged(outcome.Contradicted)
	case outcome.Refused != nil && len(target.FinalNote) > 0:
		u.logger.Warn("rejected final checkpoint of catch-up target", "reason", outcome.Refused)
	}
	return nil
}

func catchUpLabel(err error) string {
	if err == nil {
		return "done"
	}
	return "ended"
}

// from fetches everything that is missing from one peer.
func (u *catchUp) from(ctx context.Context, node string, target ledger.Pointer) error {
	replayer, err := u.replayer()
	if err != nil {
		return err
	}
	f := fetching{catchUp: u, node: node, target: target, replayer: replayer}
	start := replayer.TreeHead()
	switch {
	case start.Size == target.Size && start.Root == target.Root:
		return nil
	case start.Size >= target.Size:
		return fmt.Errorf("%w: this ledger has %d entries and root %v, the cluster has %d and %v at raft entry %d",
			consensus.ErrDiverged, start.Size, start.Root, target.Size, target.Root, target.Index)
	}

	// Check that this ledger is a prefix of the target before fetching any entries.
	if err := f.prove(ctx); err != nil {
		return err
	}
	if err := f.stream(ctx, start.Size); err != nil {
		return err
	}
	return f.finish()
}

// replayer continues at the end of this node's own ledger.
func (u *catchUp) replayer() (*audit.Replayer, error) {
	snapshot := u.store.Snapshot()
	defer snapshot.Close()
	frontier, err := merkle.LoadFrontier(snapshot.Size(), snapshot)
	if err != nil {
		return nil, err
	}
	return audit.NewReplayer(u.genesis, u.store.LedgerID(), snapshot.Head(), frontier), nil
}

// fetching is one stretch of catch-up from one peer.
type fetching struct {
	*catchUp
	node     string
	target   ledger.Pointer
	replayer *audit.Replayer
}

// stream fetches and verifies each run of entries while the previous run is being replayed and stored.
func (f *fetching) stream(ctx context.Context, from uint64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	verified := make(chan *audit.Verified)
	var fetched error
	var fetcher sync.WaitGroup
	fetcher.Go(func() {
		defer close(verified)
		fetched = f.peers.Entries(ctx, f.node, from, f.target.Size, func(entries []audit.Raw) error {
			select {
			case verified <- f.replayer.Verify(entries):
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
	})
	var taken error
	for run := range verified {
		if taken = f.take(ctx, run); taken != nil {
			cancel()
			break
		}
	}
	fetcher.Wait()
	if taken != nil {
		return taken
	}
	return fetched
}

// take replays a run of entries, and stores the confirmed ones once they are proven to lead to the target.
func (f *fetching) take(ctx context.Context, verified *audit.Verified) error {
	block, err := f.judge(func(view rules.View) (rules.Block, error) { return f.replayer.Replay(view, verified) })
	if err != nil || len(block.Entries) == 0 {
		return err
	}
	if err := f.prove(ctx); err != nil {
		return err
	}
	return f.append(block)
}

// finish stores the remaining entries. They need no consistency proof, because they must produce the target's root.
func (f *fetching) finish() error {
	end := audit.TreeHead{Size: f.target.Size, Root: f.target.Root}
	block, err := f.judge(func(view rules.View) (rules.Block, error) { return f.replayer.Finish(view, end) })
	if err != nil {
		return err
	}
	return f.append(block)
}

// judge replays on the state that the store has now, which is that of the
// replayer's head.
func (f *fetching) judge(replay func(rules.View) (rules.Block, error)) (block rules.Block, err error) {
	var refused error
	err = f.store.View(func(view rules.View) { block, refused = replay(view) })
	if err == nil && refused != nil {
		err = &notJoinedError{node: f.node, err: refused}
	}
	if err != nil {
		return rules.Block{}, err
	}
	return block, nil
}

// prove demands that what the replayer has reached is a prefix of the target.
func (f *fetching) prove(ctx context.Context) error {
	reached := f.replayer.TreeHead()
	if reached.Size == f.target.Size {
		if reached.Root == f.target.Root {
			return nil
		}
		return &notJoinedError{node: f.node, err: fmt.Errorf("%d entries have root %v, the target %v", reached.Size, reached.Root, f.target.Root)}
	}
	proof, err := f.peers.Consistency(ctx, f.node, reached.Size, f.target.Size)
	if err != nil {
		return err
	}
	if err := merkle.VerifyConsistency(reached.Size, f.target.Size, reached.Root, f.target.Root, proof); err != nil {
		return &notJoinedError{node: f.node, err: fmt.Errorf("no proof that %d entries with root %v are the beginning of the %d with root %v: %w",
			reached.Size, reached.Root, f.target.Size, f.target.Root, err)}
	}
	return nil
}

func (f *fetching) append(block rules.Block) error {
	if len(block.Entries) == 0 {
		return nil
	}
	if err := f.store.Append(block); err != nil {
		return err
	}
	f.metrics.caughtUp.Add(float64(len(block.Entries)))
	f.grew()
	return nil
}
