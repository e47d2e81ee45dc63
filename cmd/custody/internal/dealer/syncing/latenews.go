package syncing

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// findLateNews asks which summaries the entries since the last sync have changed without naming their goods.
// If no node tells, they are rechecked in turn.
func (u *update) findLateNews(ctx context.Context) {
	u.records.KeepSummaryVersion()
	mark := records.LateNewsOf(u.Book)
	since := max(mark.Size, u.followed.Load())
	if mark.Version < signed.Version2 || since == u.size {
		return
	}
	_ = records.AwaitNews(ctx, u.Book, func(ctx context.Context) error {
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

func (u *update) keepLateNews(t *book.Tx) {
	if u.late == nil {
		return
	}
	if u.records.SetLateNews(t, records.LateNewsMark{Version: u.Client.SummaryVersion(), Size: u.late.Size}); u.late.All {
		t.OutdateRecords(true)
	} else if len(u.late.Items) > 0 {
		t.OutdateSummaries(u.late.Items...)
	}
}

// followsLateNews reports whether a node has told of all late news up to the last sync.
func (s *Syncer) followsLateNews() bool {
	mark := records.LateNewsOf(s.Book)
	return mark.Version >= signed.Version2 && max(mark.Size, s.followed.Load()) >= s.Synced()
}
