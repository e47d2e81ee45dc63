package dealer

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Whole describes the action that an event is the first of.
type Whole struct {
	Shipment string         `json:"shipment,omitzero"` // empty for a new one
	Text     string         `json:"text"`
	Accepted []CodedWarning `json:"accepted,omitzero"`
}

// Action makes a batch one step for a person, such as sending a shipment: it has one question and one result, and is
// recorded as one group. Its batch may have no plans, and then changes only the book. All functions must be set.
type Action struct {
	ID             string // becomes Outcome.Shipment; empty for a new one
	Question, Text string
	Source         any            // the feature's own plan
	Notes          []book.Note    // written with the events, or alone
	Sale           ledger.EventID // the waiting sale whose customer Text names, if any

	// Recheck runs after the decision, which may have taken long.
	Recheck func() error
	// Store runs in the transaction of the notes, if there are no plans.
	Store func(*book.Tx)
	// Finish runs once the plans are recorded, and returns a text to add to the outcome, or "".
	Finish func(context.Context) string
}

// commitAction carries out an approved action. It then posts what the other side needs; if that fails, Sync retries.
func (s *Service) commitAction(ctx context.Context, b *Batch, op Operation) (Outcome, error) {
	a := b.Action
	if len(b.Plans) == 0 {
		result, err := s.storeAction(ctx, b, op.Key)
		if err != nil {
			return Outcome{}, err
		}
		s.hooks.AfterCommit(ctx, true)
		return outcomeOf([]*Result{result}), nil
	}
	first := *b.Plans[0]
	first.Change().Notes = slices.Concat(first.Change().Notes, a.Notes)
	first.Whole = &Whole{Shipment: a.ID, Text: a.Text, Accepted: coded(b.Warnings)}
	results, err := s.commitPlans(ctx, op, slices.Concat([]*Plan{&first}, b.Plans[1:]))
	if err != nil {
		return Outcome{}, err
	}
	outcome := outcomeOf(results)
	outcome.Text = words.Join(" ", outcome.Text, a.Finish(ctx))
	return outcome, nil
}

// storeAction carries out an action without events, and keeps its result for a repeat in the same transaction.
func (s *Service) storeAction(ctx context.Context, b *Batch, key RequestKey) (*Result, error) {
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
		result := &Result{BookOnly: true, Summary: Summary{
			Title: "Note it in your book", Text: a.Text, Shipment: a.ID, Concerns: b.Concerns, Accepted: coded(b.Warnings),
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
	if key.ID == "" { // it need not wait for a sender
		return store()
	}
	return s.Once(ctx, key, store)
}
