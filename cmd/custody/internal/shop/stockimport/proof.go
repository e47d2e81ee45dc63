package stockimport

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/client"
)

// proversCount is how many proofs are fetched at a time.
const proversCount = 16

// ErrUnproven says that rows have a receipt and no proof.
var ErrUnproven = errors.New("nodes say that they are recorded, and none could show a final proof of it in time")

// prove marks the rows that are proven final: a node can write a receipt for anything.
func (r *run) prove(ctx context.Context, all []*outgoing) error {
	rows := slices.DeleteFunc(slices.Clone(all), func(out *outgoing) bool { return out.answer.Receipts == nil })
	slices.SortFunc(rows, func(a, b *outgoing) int { return cmp.Compare(b.receipt().Index, a.receipt().Index) })
	provers, ctx := errgroup.WithContext(ctx)
	provers.SetLimit(proversCount)
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].receipt().Index == rows[n-1].receipt().Index-1 {
			n++
		}
		chain := rows[:n]
		provers.Go(func() error { return r.proveChain(ctx, chain) })
		rows = rows[n:]
	}
	return provers.Wait()
}

func (o *outgoing) receipt() ledger.Receipt { return o.answer.Receipts[0] }

// proveChain proves consecutive entries, the last first. A proven entry holds the hash of the
// one before it, so only the two ends of a chain need a proof from a node.
func (r *run) proveChain(ctx context.Context, chain []*outgoing) error {
	var entry *ledger.Entry // proven last
	for i, out := range chain {
		if entry != nil && i+1 < len(chain) {
			entry = entryBefore(entry, out, chain[i+1].receipt().Leaf)
		} else {
			entry = nil
		}
		if entry == nil {
			state, err := r.Client.ReceiptState(ctx, client.ReceiptQuery{Event: out.event.ID(), Signed: &out.event, WaitFinal: true})
			if err != nil {
				return err
			}
			if state.Proof == nil {
				return ErrUnproven
			}
			if entry, err = ledger.DecodeEntry(state.Proof.Entry); err != nil {
				return err
			}
		}
		out.proven = true
	}
	return nil
}

// entryBefore builds a row's entry from its receipt, and gives it if next holds its hash.
// Registrations of one party that follow each other have the same links.
func entryBefore(next *ledger.Entry, out *outgoing, prev merkle.Hash) *ledger.Entry {
	entry := &ledger.Entry{Kind: ledger.KindEvent, Index: next.Index - 1, RecordedAt: out.receipt().RecordedAt, Prev: prev, Links: next.Links, Signed: out.event}
	if encoded, err := entry.Encode(); err != nil || merkle.LeafHash(encoded) != next.Prev {
		return nil
	}
	return entry
}
