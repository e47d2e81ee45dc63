package outbox

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// commitAction carries out an approved action, and then posts its mail to the other side. If posting fails, the next
// sync tries again.
func (s *Outbox) commitAction(ctx context.Context, b *planning.Batch, op Operation) (Outcome, error) {
	a := b.Action
	if len(b.Plans) == 0 {
		result, err := s.storeAction(ctx, b, op.Key)
		if err != nil {
			return Outcome{}, err
		}
		s.hooks.AfterCommit(ctx, true)
		return outcomeOf([]*Result{result}), nil
	}
	// The first plan carries the action's notes and description, so that they are stored with the request.
	first := *b.Plans[0]
	first.Change().Notes = slices.Concat(first.Change().Notes, a.Notes)
	first.Whole = &planning.Whole{Shipment: a.ID, Text: a.Text, Accepted: business.CodedWarnings(b.Warnings)}
	results, err := s.commitPlans(ctx, op, slices.Concat([]*planning.Plan{&first}, b.Plans[1:]))
	if a.IfRefused != "" && errors.Is(err, client.ErrRefused) {
		alone := *a
		alone.Text = words.Join(" ", a.Text, a.IfRefused)
		return s.commitAction(ctx, &planning.Batch{Action: &alone, Warnings: b.Warnings}, op)
	}
	if err != nil {
		return Outcome{}, err
	}
	outcome := outcomeOf(results)
	outcome.Text = words.Join(" ", outcome.Text, a.Finish(ctx))
	return outcome, nil
}

// storeAction carries out an action without events, and keeps its result for a repeat in the same transaction.
func (s *Outbox) storeAction(ctx context.Context, b *planning.Batch, key planning.RequestKey) (*Result, error) {
	a := b.Action
	store := func() (*Result, error) {
		if a.Sale != (ledger.EventID{}) { // two tills must not both find the piece unsold
			unlock, err := s.Book.LockWaitingSales(ctx)
			if err != nil {
				return nil, err
			}
			defer unlock()
			if err := a.Recheck(); err != nil {
				return nil, err
			}
		}
		result := &Result{BookOnly: true, Summary: planning.Summary{
			Title: "Note it in your book", Text: a.Text, Shipment: a.ID,
			Concerns: b.Concerns, Accepted: business.CodedWarnings(b.Warnings),
		}}
		at := s.Now()
		return result, s.Book.Update(func(tx *book.Tx) error {
			for _, n := range a.Notes {
				n.Write(tx, at)
			}
			a.Store(tx)
			return StoreResults(tx, key, a.Sale, []*Result{result})
		})
	}
	if key.ID == "" { // without a request id there is no repeat to detect, so the outbox need not be locked
		return store()
	}
	return s.Once(ctx, key, store)
}
