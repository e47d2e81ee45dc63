package outbox

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/ledger"
)

// checkNumbers refuses plans whose numbers are not free any more. The caller holds the outbox's lock.
func (s *Outbox) checkNumbers(plans []*planning.Plan, mark planning.NumberMark) error {
	requests, err := s.pending()
	if err != nil {
		return err
	}
	return s.planner.CheckNumbers(plans, mark, requests)
}

// StoreLabel changes what the book says of an item. It gives a stock number under the outbox's lock, as a request does.
func (s *Outbox) StoreLabel(ctx context.Context, item ledger.ItemID, l business.Label) error {
	private, err := s.Book.PrivateOf(item)
	if err != nil {
		return err
	}
	if keepsNumber := l.Stock == "" || l.Stock == private.Stock; keepsNumber { // it need not wait for a node that is slow
		return s.WriteLabel(item, l)
	}
	unlock, err := s.Book.LockOutbox(ctx, true)
	if err != nil {
		return err
	}
	defer unlock()
	if err := s.CheckLabel(item, l); err != nil { // first, because it names the other goods
		return err
	}
	mark, err := s.planner.MarkNumbers(ctx, false)
	if err != nil {
		return err
	}
	requests, err := s.pending()
	if err != nil {
		return err
	}
	if err := s.planner.CheckStockNumber(l.Stock, []ledger.ItemID{item}, mark, requests); err != nil {
		return err
	}
	return s.WriteLabel(item, l)
}
