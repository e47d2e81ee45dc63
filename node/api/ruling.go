package api

import (
	"bytes"
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// disputeEnd returns how the dispute in an entry ended. It returns nil if the entry holds no dispute, the dispute is
// open, or the caller neither opened it nor reads everything. The party may have lost sight of the item, so it gets
// the outcome and not the ruling's entry.
func (s *ledgerService) disputeEnd(ctx context.Context, snapshot *store.Snapshot, index uint64) (end *custodyv1.DisputeEnd, err error) {
	c, f := s.guard.identify(ctx)
	if f != nil {
		return nil, f
	}
	_, _, opened, err := snapshot.Event(index)
	if err != nil {
		return nil, err
	}
	dispute, ok := opened.Body.(*custodyv1.Dispute)
	if !ok || c.kind != access.Reader && c.party != opened.Party {
		return nil, nil
	}
	if c.party != opened.Party {
		s.guard.noteRead(ctx, c, readlog.Read{What: "receipts", From: index, To: index + 1})
	}
	item, _ := snapshot.Item(ledger.ItemID(dispute.Item))
	for _, open := range item.Disputes {
		if open.Event == opened.ID {
			return nil, nil
		}
	}
	err = snapshot.ItemEntries(item.ID, index+1, func(index uint64, _ []byte) (bool, error) {
		_, entry, event, err := snapshot.Event(index)
		if err != nil {
			return false, err
		}
		if ruling, _ := event.Body.(*custodyv1.Ruling); bytes.Equal(ruling.GetDispute(), opened.ID[:]) {
			end = &custodyv1.DisputeEnd{Outcome: ruling.Outcome, RecordedAtMs: entry.RecordedAt}
		}
		return end == nil, nil
	})
	return end, err
}
