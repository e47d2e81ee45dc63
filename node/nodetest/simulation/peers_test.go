package simulation

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	callBytes   = 500
	callTimeout = 30 * time.Second
	runEntries  = 50 // of a catch-up
)

// peers takes the place of gRPC between nodes.
type peers struct{ from *process }

// call carries a request to a node, has it served there, and carries the answer back.
func call[T any](ctx context.Context, from *process, node string, serve func(context.Context, *process) (T, error)) (none T, _ error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	members := *from.cluster.machines.Load()
	to := members[slices.IndexFunc(members, func(m *member) bool { return m.name == node })].process.Load()
	if to == nil || from.endpoint.Send(ctx, to.endpoint, callBytes) != nil || !to.listening.Load() {
		return none, &consensus.NotLeaderError{}
	}
	defer context.AfterFunc(to.ctx, cancel)()
	defer context.AfterFunc(from.ctx, cancel)()
	answer, err := serve(ctx, to)
	if to.endpoint.Send(ctx, from.endpoint, callBytes) != nil {
		return none, consensus.ErrOutcomeUnknown
	}
	return answer, err
}

// callReplica is call for requests that need raft. serve keeps its own results, which
// count only without an error.
func (p peers) callReplica(ctx context.Context, node string, serve func(context.Context, *process) error) error {
	_, err := call(ctx, p.from, node, func(ctx context.Context, to *process) (any, error) {
		if !to.started.Load() {
			return nil, consensus.ErrCatchingUp
		}
		return nil, serve(ctx, to)
	})
	return err
}

func (p peers) Propose(ctx context.Context, node string, s ledger.Submission, wait contract.Wait) (outcome ledger.Outcome, entry consensus.EntryID, err error) {
	err = p.callReplica(ctx, node, func(ctx context.Context, to *process) error {
		outcome, entry, err = to.replica.Propose(ctx, s, wait)
		return err
	})
	return outcome, entry, err
}

func (p peers) ReadIndex(ctx context.Context, node string) (entry consensus.EntryID, err error) {
	err = p.callReplica(ctx, node, func(ctx context.Context, to *process) error {
		entry, err = to.replica.ReadIndex(ctx)
		return err
	})
	return entry, err
}

func (p peers) Consistency(ctx context.Context, node string, from, size uint64) (proof []merkle.Hash, err error) {
	err = p.callReplica(ctx, node, func(_ context.Context, to *process) error {
		proof, err = to.replica.Consistency(from, size)
		return err
	})
	return proof, err
}

func (p peers) Entries(ctx context.Context, node string, from, end uint64, each func([]audit.Raw) error) error {
	for ; from < end; from += runEntries {
		var run []audit.Raw
		err := p.callReplica(ctx, node, func(_ context.Context, to *process) error {
			return to.replica.Entries(from, min(from+runEntries, end), func(entry []byte, openings []ledger.Opening) error {
				run = append(run, rawEntry(entry, openings))
				return nil
			})
		})
		if err == nil {
			err = each(run)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func rawEntry(entry []byte, openings []ledger.Opening) audit.Raw {
	raw := audit.Raw{Entry: bytes.Clone(entry)}
	for _, o := range openings {
		raw.Openings = append(raw.Openings, &custodyv1.Opening{Field: o.Field, Salt: o.Salt[:], Value: o.Value})
	}
	return raw
}

func (p peers) rejoin(node string) error {
	return p.callReplica(p.from.ctx, node, func(ctx context.Context, to *process) error { return to.replica.Rejoin(ctx, p.from.id) })
}

func (p peers) Finalize(ctx context.Context, node string, size uint64) error {
	return p.callReplica(ctx, node, func(ctx context.Context, to *process) error {
		to.cosigner.Want(size)
		_, err := to.replica.WaitFinal(ctx, size)
		return err
	})
}

func (p peers) Cosign(ctx context.Context, node string, note []byte) (*custodyv1.CosignResponse, error) {
	return call(ctx, p.from, node, func(ctx context.Context, to *process) (*custodyv1.CosignResponse, error) {
		return to.cosigner.Cosign(ctx, p.from.name, note), nil
	})
}

func (p peers) PrepareCosign(ctx context.Context, node string, size uint64, root merkle.Hash) {
	_, _ = call(ctx, p.from, node, func(_ context.Context, to *process) (any, error) {
		to.cosigner.PrepareCosign(p.from.name, size, root)
		return nil, nil
	})
}

func (p peers) Heads(ctx context.Context, node string, request *custodyv1.HeadsRequest) (*custodyv1.HeadsResponse, error) {
	return call(ctx, p.from, node, func(_ context.Context, to *process) (*custodyv1.HeadsResponse, error) {
		return to.cosigner.Heads(p.from.name, request)
	})
}

func (p peers) AskState(ctx context.Context, node string, request *custodyv1.StateRequest, answered func(*custodyv1.StateResponse, error)) {
	go func() {
		ctx, cancel := context.WithTimeout(ctx, 3*time.Second) // as a real call has
		defer cancel()
		answered(call(ctx, p.from, node, func(ctx context.Context, to *process) (*custodyv1.StateResponse, error) {
			return to.cosigner.State(ctx, request)
		}))
	}()
}

func (peers) Proposals(context.Context, string, string, uint64, uint64) ([]*custodyv1.SignedProposal, error) {
	return nil, errors.ErrUnsupported
}
