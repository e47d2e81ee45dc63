package syncing

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// withUsedUp adds the items from which the business made the records, and the items from which it made those. No list
// of a node has used-up items, but their histories have the purchase of a lot and the sales of its parts. The caller
// stores all records in one transaction, because a repeated sync does not look behind an item that the book has.
func (u *update) withUsedUp(ctx context.Context, found []*records.Record) ([]*records.Record, error) {
	for latest := found; len(latest) > 0; found = append(found, latest...) {
		usedBy := map[ledger.ItemID]uint64{}
		if err := u.findInputs(ctx, latest, usedBy); err != nil || len(usedBy) == 0 {
			return found, err
		}
		ids := slices.Collect(maps.Keys(usedBy))
		known, err := u.Book.Rows(book.WithID(ids...))
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			u.stale[id] = nil
		}
		for _, row := range known {
			if row.Entry >= usedBy[row.ID] {
				delete(usedBy, row.ID)
			}
		}
		if latest, err = records.FetchEach(ctx, slices.Collect(maps.Keys(usedBy)), u.fetchStale); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// findInputs adds the inputs from which the business made some records to usedBy, each with the index of the entry
// that used it. It skips the items that this sync fetches anyway.
func (u *update) findInputs(ctx context.Context, found []*records.Record, usedBy map[ledger.ItemID]uint64) error {
	for _, f := range found {
		if f == nil {
			continue
		}
		if err := u.findInputs(ctx, f.Parts, usedBy); err != nil {
			return err
		}
		work, err := u.ownWorkBehind(ctx, f)
		if err != nil {
			return err
		}
		for _, input := range work.GetInputs() {
			id := wire.ItemID(input.GetItem())
			if _, isFetched := u.stale[id]; !isFetched {
				usedBy[id] = max(usedBy[id], f.View.RegisteredIndex)
			}
		}
	}
	return nil
}

// ownWorkBehind returns the event by which the business made an item from others, or nil.
func (u *update) ownWorkBehind(ctx context.Context, f *records.Record) (*custodyv1.Transform, error) {
	if f.View.GetOutput() == nil || wire.PartyID(f.View.RegisteredBy) != u.Book.Party {
		return nil, nil
	}
	history := f.History
	if history == nil { // the record of an item that has not changed since then has no history
		for entry, err := range u.Client.History(ctx, f.ID, client.Linearizable) {
			if wire.RefusedFor(err, contract.ReasonNotFound) || errors.Is(err, client.ErrPartial) { // a recovery may have lost the item
				break
			}
			if err != nil {
				return nil, err
			}
			history = append(history, entry)
		}
	}
	for _, entry := range history {
		if entry.Index == f.View.RegisteredIndex {
			work, _ := entry.Event.Body.(*custodyv1.Transform)
			return work, nil
		}
	}
	return nil, nil
}
