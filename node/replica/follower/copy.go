package follower

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	confirmEvery = time.Second
	fetchTimeout = 20 * time.Second
	// batchPause lets entries gather, which bounds the calls that a busy node answers.
	batchPause = 10 * time.Millisecond
	retryPause = 250 * time.Millisecond
)

// ErrContradicted is wrapped by the error of Run when the node's entries break a rule, or
// do not fit the copy or a final checkpoint.
var ErrContradicted = errors.New("what the node gave does not fit this follower's ledger")

// Run copies until ctx ends. It outlasts a node that is down and a full disk. After an
// error the copy must no longer be served.
func (f *Follower) Run(ctx context.Context) error {
	c, err := newCopier(f)
	if err != nil {
		return err
	}
	for ctx.Err() == nil {
		pause, err := c.step(ctx)
		if err != nil {
			return err
		}
		f.publish(c.progress)
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
	return nil
}

// copier is the state of Run.
type copier struct {
	Config
	progress
	replayer *audit.Replayer
	// The leader confirmed confirmedSize in a call that began at confirmedAt.
	confirmedAt time.Time
	judged      []byte // the last note
}

func newCopier(f *Follower) (*copier, error) {
	snapshot := f.store.Snapshot()
	defer snapshot.Close()
	frontier, err := merkle.LoadFrontier(snapshot.Size(), snapshot)
	if err != nil {
		return nil, err
	}
	genesis, _ := f.store.Genesis()
	replayer := audit.NewReplayer(genesis, f.store.LedgerID(), snapshot.Head(), frontier)
	replayer.RecordEffects()
	return &copier{Config: f.config, replayer: replayer}, nil
}

// next is the first entry that was not fetched yet.
func (c *copier) next() uint64 { return c.replayer.TreeHead().Size + uint64(c.replayer.Pending()) }

// step fetches and stores once, and says how long to pause.
func (c *copier) step(ctx context.Context) (time.Duration, error) {
	var response *custodyv1.FetchResponse
	if response, c.err = c.fetch(ctx); c.err != nil {
		if ctx.Err() == nil {
			c.Logger.Warn("replication from source node failed", "error", c.err)
		}
		return retryPause, nil
	}
	if err := c.storeEntries(response); err != nil {
		return 0, err
	}
	size, _ := c.Store.Head()
	if err := c.storeFinal(response.Final, size == response.Size); err != nil {
		return 0, err
	}
	if size >= c.confirmedSize {
		c.complete = c.confirmedAt
	}
	if size < response.Size && len(response.Entries) > 0 {
		return 0, nil
	}
	return batchPause, nil
}

func (c *copier) fetch(ctx context.Context) (*custodyv1.FetchResponse, error) {
	if err := c.CheckSpace(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	began := time.Now()
	// A confirmed size is reached before the next is asked for: under load, the goal would
	// otherwise move away for ever.
	confirm := c.complete.Equal(c.confirmedAt) && began.Sub(c.confirmedAt) >= confirmEvery
	final, _ := c.Store.Final()
	response, err := c.Source.Fetch(ctx, &custodyv1.FetchRequest{From: c.next(), Linearizable: confirm, FinalSize: final.Size})
	if err != nil {
		return nil, errors.New(status.Convert(err).Message())
	}
	if confirm {
		c.confirmedAt, c.confirmedSize = began, response.Size
		c.source, c.pass = response.Status, response.Pass
	}
	return response, nil
}

func (c *copier) storeEntries(response *custodyv1.FetchResponse) error {
	if len(response.Root) != merkle.HashSize {
		return fmt.Errorf("%w: a root of %d bytes", ErrContradicted, len(response.Root))
	}
	raw := make([]audit.Raw, len(response.Entries))
	for i, entry := range response.Entries {
		raw[i].Entry = entry
	}
	verified := c.replayer.Verify(raw)
	err := c.replay(func(view rules.View) (rules.Block, error) { return c.replayer.Replay(view, verified) })
	if err != nil || c.next() < response.Size {
		return err
	}
	head := audit.TreeHead{Size: response.Size, Root: merkle.Hash(response.Root)}
	return c.replay(func(view rules.View) (rules.Block, error) { return c.replayer.Finish(view, head) })
}

// replay runs the rules on the stored state and stores the result.
func (c *copier) replay(run func(rules.View) (rules.Block, error)) error {
	var block rules.Block
	var finding error
	if err := c.Store.View(func(view rules.View) { block, finding = run(view) }); err != nil {
		return err
	}
	if finding != nil {
		return fmt.Errorf("%w: %w", ErrContradicted, finding)
	}
	return c.Store.Copy(block)
}

// storeFinal passes over a note that is not final. Before the copy has caught up, it may
// merely be too early for it.
func (c *copier) storeFinal(note []byte, caughtUp bool) error {
	if bytes.Equal(note, c.judged) {
		return nil
	}
	outcome, err := c.Store.CopyFinal(note)
	if outcome.Contradicted != nil {
		err = outcome.Contradicted
	}
	if _, diverged := errors.AsType[*store.DivergedError](err); diverged {
		return fmt.Errorf("%w: %w", ErrContradicted, err)
	}
	if caughtUp || outcome.Refused == nil {
		c.judged = note
	}
	return err
}
