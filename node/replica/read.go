package replica

import (
	"context"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Read gives a snapshot of the ledger that is as fresh as the consistency asks
// for, linearizable if it is nil. The caller closes it.
//
// The errors are *consensus.NotLeaderError while no leader is known or none
// confirms itself, ErrCatchingUp, ErrStopped, or that of ctx: a size that the
// ledger does not reach is waited for until ctx ends. For the consistency final
// it is what this node has applied; the caller has waited for its size.
func (r *Replica) Read(ctx context.Context, consistency *custodyv1.Consistency) (*store.Snapshot, error) {
	started := time.Now()
	label, err := r.fresh(ctx, consistency)
	if err != nil {
		return nil, err
	}
	r.metrics.reads.WithLabelValues(label).Observe(time.Since(started).Seconds())
	return r.store.Snapshot(), nil
}

// fresh waits until this node's ledger meets the consistency level, and returns the level's label for the metrics.
func (r *Replica) fresh(ctx context.Context, consistency *custodyv1.Consistency) (label string, err error) {
	if err := r.live(); err != nil {
		return "", err
	}
	switch level := consistency.GetLevel().(type) {
	case *custodyv1.Consistency_AtLeastSize:
		return "at_least_size", r.WaitSize(ctx, level.AtLeastSize)
	case *custodyv1.Consistency_Stale:
		if level.Stale {
			return "stale", nil
		}
	case *custodyv1.Consistency_Final:
		if level.Final {
			return "final", nil
		}
	}
	return "linearizable", r.linearize(ctx)
}

// linearize returns when this node has applied everything that was
// acknowledged anywhere before the call.
func (r *Replica) linearize(ctx context.Context) error {
	entry, err := r.node.ReadIndex(ctx)
	var elsewhere *consensus.NotLeaderError
	if errors.As(err, &elsewhere) && elsewhere.Leader != "" && elsewhere.Leader != r.self.Node {
		entry, err = r.leader.Wait(ctx)
	}
	if err != nil {
		return err
	}
	return r.node.WaitCommitted(ctx, entry)
}

// ReadIndex is consensus.Node.ReadIndex: it answers at the leader only.
func (r *Replica) ReadIndex(ctx context.Context) (consensus.EntryID, error) {
	return r.node.ReadIndex(ctx)
}

// leaderReadTimeout bounds one question to the leader.
const leaderReadTimeout = 2 * time.Second

func (r *Replica) readIndexFromLeader(ctx context.Context) (entry consensus.EntryID, err error) {
	ctx, cancel := context.WithTimeout(ctx, leaderReadTimeout)
	defer cancel()
	if leader := r.node.Leader(); leader == "" || leader == r.self.Node {
		entry, err = r.node.ReadIndex(ctx)
	} else {
		entry, err = r.peers.ReadIndex(ctx, leader)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = &consensus.NotLeaderError{}
	}
	return entry, err
}

// Applied gives the last raft entry that this node has applied.
func (r *Replica) Applied() consensus.EntryID {
	at := r.store.Position()
	return consensus.EntryID{Index: at.Index, Term: at.Term}
}

// Committed handles another node's message that an entry is committed, and briefly waits for the entry to be
// applied. Only the leader of the entry's term is believed. Otherwise this node could apply an entry that the
// cluster later drops.
func (r *Replica) Committed(ctx context.Context, node string, entry consensus.EntryID) {
	if r.node.Term() != entry.Term || r.node.Leader() != node {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, committedWait)
	defer cancel()
	_ = r.node.WaitCommitted(ctx, entry) // raft says the same a little later
}

// committedWait bounds the wait for an entry that is still on its way here.
const committedWait = 100 * time.Millisecond

// WaitSize returns when the ledger has at least size entries.
func (r *Replica) WaitSize(ctx context.Context, size uint64) error {
	return r.sizes.Wait(ctx, size, nil)
}
