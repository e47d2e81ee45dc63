package syncing

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// findLateNews asks a node for late news: entries since the last sync that change an item's summary without naming
// the item, such as a supplier's amendment of its lot. If no node answers, u.late stays nil, and recheckSummaries finds
// the changes gradually.
func (u *update) findLateNews(ctx context.Context) {
	u.records.KeepSummaryVersion()
	mark := records.LateNewsOf(u.Book)
	since := max(mark.Size, u.followed.Load())
	if mark.Version < signed.Version2 || since == u.size {
		return
	}
	_ = records.AwaitNews(ctx, u.Book, u.Client, func(ctx context.Context) error {
		changed, err := u.Client.ListChangedSummaries(ctx, u.Book.Party, since)
		if err == nil {
			changed.All = changed.All || changed.Size < since // a recovery has shortened the ledger
			u.late = &changed
		}
		return err
	})
}

// hasLateNews reports whether the sync has found summaries that are out of date.
func (u *update) hasLateNews() bool { return u.late != nil && (u.late.All || len(u.late.Items) > 0) }

// keepLateNews marks the summaries that late news has changed as stale, and stores how far late news is known.
func (u *update) keepLateNews(t *book.Tx) {
	if u.late == nil {
		return
	}
	u.records.SetLateNews(t, records.LateNewsMark{Version: u.Client.SummaryVersion(), Size: u.late.Size})
	if u.late.All {
		t.OutdateRecords(true)
	} else if len(u.late.Items) > 0 {
		t.OutdateSummaries(u.late.Items...)
		t.NoteLateNews(u.late.Items...)
	}
}

// followsLateNews reports whether a node has reported all late news up to the last sync.
func (s *Syncer) followsLateNews() bool {
	mark := records.LateNewsOf(s.Book)
	return mark.Version >= signed.Version2 && max(mark.Size, s.followed.Load()) >= s.Synced()
}
