package dealer

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
)

// This file has the sequences that use both directions of the core, so that neither direction has to call the other.

// SyncLedger sends the pending requests again, and then brings the book's copy of the ledger up to date.
// It exchanges no mail, and signs nothing.
func (s *Service) SyncLedger(ctx context.Context) error {
	if err := s.Flush(ctx); err != nil {
		return err
	}
	_, err := s.CopyLedger(ctx)
	return err
}

// SyncCopy runs shop.Service.SyncCopy, which syncs the book, exchanges mail and records queued sales.
func (s *Service) SyncCopy(ctx context.Context) error { return s.hooks.SyncCopy(ctx) }

// Sync is SyncCopy, and also refreshes the summaries of the goods that have changed.
func (s *Service) Sync(ctx context.Context) error {
	if err := s.SyncCopy(ctx); err != nil {
		return err
	}
	return s.SyncSummaries(ctx)
}

// SyncBook syncs and backs up the private book, however long that takes, and then calls Sync. A front end that stays
// open calls it every half minute or so, and after each change. While syncing is off, it only calls Sync.
func (s *Service) SyncBook(ctx context.Context) error {
	if syncer := s.BookSyncer(); syncer != nil {
		if err := syncer.Background(ctx); err != nil {
			return err
		}
	}
	if s.OwnBackup != nil {
		defer s.BackUp(ctx)
	}
	return s.Sync(ctx)
}

// StartPlan starts a plan on the current state of an item. It first sends the pending requests again, since one of
// them may change the item.
func (s *Service) StartPlan(ctx context.Context, t Target) (*Plan, error) {
	if err := s.Flush(ctx); err != nil {
		return nil, err
	}
	return s.fetchPlan(ctx, t, t.Prev != ledger.EventID{})
}

// StartPlanAbout is StartPlan for an event that does not advance the item, so that the node need not show the item.
func (s *Service) StartPlanAbout(ctx context.Context, t Target) (*Plan, error) {
	if err := s.Flush(ctx); err != nil {
		return nil, err
	}
	return s.fetchPlan(ctx, t, true)
}

// WhileLotsRest calls read with an up-to-date copy of the ledger, while no operation with TakesPart runs on this
// computer. The stock number of a lot then names its present rest. It must not be called from an Operation.
func (s *Service) WhileLotsRest(ctx context.Context, read func() error) error {
	unlock, err := s.Book.LockLots(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	if err := s.SyncLedger(ctx); err != nil {
		return err
	}
	return read()
}
