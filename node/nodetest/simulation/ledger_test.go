package simulation

import (
	"context"
	"syscall"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// watchedLedger is the store as consensus sees it. Delay and a full disk are injected here
// and not in the files, where Pebble would wait holding mutexes and stop virtual time.
type watchedLedger struct {
	consensus.Ledger
	machine consensus.Machine
	p       *process
}

func (w watchedLedger) Apply(position ledger.Position, commands []consensus.Command) ([]any, error) {
	w.p.wait(time.Duration(w.p.applyDelay.Load()))
	if w.p.ledgerFull.Load() {
		return nil, syscall.ENOSPC
	}
	results, err := w.machine.Apply(position, commands)
	if size, root := w.Head(); err == nil && w.p.alive() {
		w.p.cluster.history.applied(w.p.name, position, audit.TreeHead{Size: size, Root: root})
	}
	return results, err
}

func (w watchedLedger) SetTarget(target ledger.Pointer) error {
	if w.p.ledgerFull.Load() {
		return syscall.ENOSPC
	}
	w.p.cluster.trace("%s catches up to raft entry %d", w.p.name, target.Index)
	return w.Ledger.SetTarget(target)
}

// cosignedLedger is the store as cosigning sees it, and the replica once that has started.
type cosignedLedger struct {
	*store.Store
	p *process
}

func (l cosignedLedger) SignHead(size uint64, root merkle.Hash, now uint64) (uint64, error) {
	at, err := l.Store.SignHead(size, root, now)
	l.p.withDisks(func() {
		if err == nil && l.p.alive() {
			l.p.signedSize.Store(size)
			l.p.cluster.history.sawHead("signed heads: "+l.p.name, size, root)
		}
	})
	return at, err
}

func (l cosignedLedger) Policy() (ledger.Policy, error)      { return l.Store.Policy(), nil }
func (l cosignedLedger) PolicyFor(size uint64) ledger.Policy { return l.Governance().For(size) }

func (l cosignedLedger) Final() ([]byte, error) {
	final, _ := l.Store.Final()
	return final.Note, nil
}

func (l cosignedLedger) RootAt(size uint64) (merkle.Hash, error) {
	tree := l.Snapshot()
	defer tree.Close()
	return merkle.RootAt(tree, size)
}

func (l cosignedLedger) Consistency(from, to uint64) ([]merkle.Hash, error) {
	tree := l.Snapshot()
	defer tree.Close()
	return merkle.ConsistencyProof(tree, from, to)
}

func (l cosignedLedger) Live() error {
	if !l.p.started.Load() {
		return consensus.ErrCatchingUp
	}
	return l.p.replica.Live()
}

func (l cosignedLedger) Leader() string {
	if !l.p.started.Load() {
		return ""
	}
	return l.p.replica.Leader()
}

func (l cosignedLedger) Leading() (leading bool) {
	if l.p.started.Load() {
		_, leading = l.p.replica.Leading()
	}
	return leading
}

func (l cosignedLedger) WaitSize(ctx context.Context, size uint64) error {
	return l.p.replica.WaitSize(ctx, size)
}

func (l cosignedLedger) WaitFinal(ctx context.Context, size uint64) error {
	_, err := l.p.replica.WaitFinal(ctx, size)
	return err
}

func (l cosignedLedger) ProposeFinal(ctx context.Context, note []byte) error {
	l.p.cluster.noteFinal(l.p, note)
	return l.p.replica.ProposeFinal(ctx, note)
}

// Proposals serve the investigation of a fork, at which a run has already failed.
func (cosignedLedger) Proposals(string, uint64, uint64) []*custodyv1.SignedProposal { return nil }
func (cosignedLedger) ProposalTerms(string, int) []uint64                           { return nil }
