package syncing

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// copyLateFilings copies the entries in which the business filed or withdrew a document on goods that it had already
// sold. A former owner's history of an item may not show these entries, so they are fetched by event id.
func (s *Syncer) copyLateFilings(ctx context.Context) error {
	uncopied, err := s.Book.UncopiedFilings()
	if err != nil {
		return err
	}
	for events := range slices.Chunk(uncopied, syncBatch) {
		entries := make([]client.Entry, len(events))
		lost := make([]bool, len(events))
		askers, ctx := errgroup.WithContext(ctx)
		askers.SetLimit(records.ParallelRequests)
		for i, event := range events {
			askers.Go(func() (err error) {
				entries[i], lost[i], err = s.entryOf(ctx, event)
				if _, refused := errors.AsType[*client.Refused](err); refused { // the next sync asks again
					return nil
				}
				return err
			})
		}
		if err := askers.Wait(); err != nil {
			return err
		}
		err := s.Book.UpdateCopy(func(t *book.Tx) error {
			for i, entry := range entries {
				if lost[i] {
					t.ForgetLateFiling(events[i])
				} else if entry.Event != nil && entry.Event.ID == events[i] {
					t.CopyFiling(entry.Event, entry.Index)
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// entryOf fetches the entry of an event. isLost reports that the ledger does not have the event.
func (s *Syncer) entryOf(ctx context.Context, event ledger.EventID) (entry client.Entry, isLost bool, err error) {
	receipt, _, err := s.Client.Receipt(ctx, event, client.Linearizable)
	if err != nil {
		return client.Entry{}, false, err
	}
	if receipt == nil {
		return client.Entry{}, true, nil
	}
	entry, err = s.Client.Entry(ctx, receipt.Index)
	return entry, false, err
}
