package syncing

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// addPartAcceptance makes the history of a part that the business accepted begin with the offer and the acceptance.
// Both are also in the history of the lot, but nodes may no longer show the lot to the business.
func (u *update) addPartAcceptance(ctx context.Context, f *records.Record) error {
	for _, part := range f.Parts {
		if err := u.addPartAcceptance(ctx, part); err != nil {
			return err
		}
	}
	isUnchangedPart := len(f.History) == 0 && f.View.Registration == nil && f.View.Output == nil && u.IsMe(f.View.RegisteredBy)
	if isUnchangedPart && len(f.View.CreatedBy) == len(ledger.EventID{}) { // records.Fetch skips a history of one entry
		if err := u.prependEntry(ctx, f, ledger.EventID(f.View.CreatedBy)); err != nil {
			return err
		}
	}
	if len(f.History) == 0 || f.History[0].Event.Party != u.Book.Party {
		return nil
	}
	accept, ok := f.History[0].Event.Body.(*custodyv1.Accept)
	if !ok {
		return nil
	}
	offer := ledger.EventID(accept.Offer)
	if known, err := u.Book.OfferOf(offer); known != nil || err != nil {
		return err
	}
	return u.prependEntry(ctx, f, offer)
}

// prependEntry puts an event before an item's history. A refusal is no error: it would stop every later sync.
func (u *update) prependEntry(ctx context.Context, f *records.Record, event ledger.EventID) error {
	entry, _, err := u.entryOf(ctx, event)
	if _, refused := errors.AsType[*client.Refused](err); refused {
		return nil
	}
	if err == nil && entry.Event != nil && entry.Event.ID == event {
		f.History = slices.Insert(f.History, 0, entry)
	}
	return err
}
