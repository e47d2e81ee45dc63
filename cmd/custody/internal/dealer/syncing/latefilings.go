package syncing

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/node/client"
)

// copyLateFilings copies what the business has filed or withdrawn on sold goods, where no history has shown it.
func (s *Syncer) copyLateFilings(ctx context.Context) error {
	uncopied, err := s.Book.UncopiedFilings()
	if err != nil {
		return err
	}
	for events := range slices.Chunk(uncopied, syncBatch) {
		entries, lost := make([]client.Entry, len(events)), make([]bool, len(events))
		askers, ctx := errgroup.WithContext(ctx)
		askers.SetLimit(records.ParallelRequests)
		for i, event := range events {
			askers.Go(func() error {
				receipt, _, err := s.Client.Receipt(ctx, event, client.Linearizable)
				if lost[i] = receipt == nil && err == nil; receipt != nil && err == nil {
					entries[i], err = s.Client.Entry(ctx, receipt.Index)
				}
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
