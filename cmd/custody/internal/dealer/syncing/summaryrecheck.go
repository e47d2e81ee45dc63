package syncing

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// Nodes of earlier releases announce no news that touches no entry of an item, such as an amendment of its lot, and no
// node does for goods that are only offered. Syncs compare such summaries with signed ones in turn.
const (
	rechecksPerSync = 200
	recheckPause    = time.Second // for each item, once a process has rechecked recheckBurst of them
	recheckBurst    = 1_000
	summaryExpiry   = 24 * time.Hour
)

// changesUnannounced reports whether goods have a lot, a later owner, or a document that may expire.
func changesUnannounced(s *summary.Summary) bool {
	return s.SoldOutside() || slices.ContainsFunc(s.Parts, func(p summary.Part) bool { return p.Derived || len(p.Documents) > 0 })
}

func digestOf(s *signed.Summary) string { return business.Digest(book.JSONText(s.Body)) }

// recheckSummaries makes those summaries stale that differ from today's. The caller holds s.summarizing.
func (s *Syncer) recheckSummaries(ctx context.Context, items []ledger.ItemID) error {
	limit := cmp.Or(len(items), rechecksPerSync)
	ahead := max(s.recheckedUntil.Sub(s.Now()), 0)
	if len(items) == 0 && ahead > recheckBurst*recheckPause {
		return nil
	}
	if len(items) == 0 && s.followsLateNews() {
		offered, err := s.Book.Rows(book.In(book.Offered).Brief())
		if len(offered) == 0 {
			return err
		}
		for _, row := range offered {
			items = append(items, row.ID)
		}
		limit = rechecksPerSync
	}
	size := s.Synced()
	due, err := s.Book.SummariesToRecheck(size, limit, items...)
	if len(due) == 0 {
		return err
	}
	s.recheckedUntil = s.Now().Add(ahead + time.Duration(len(due))*recheckPause)
	var today map[ledger.ItemID]*signed.Summary
	err = records.AwaitNews(ctx, s.Book, func(ctx context.Context) (err error) {
		today, err = s.Client.Summaries(ctx, due...)
		return err
	})
	if err != nil {
		if from, _ := s.Client.Confidential(ctx); from == 0 || ctx.Err() != nil { // the entries would say nothing new
			return ctx.Err()
		}
	}
	same := map[ledger.ItemID]bool{}
	err = s.Book.Summaries(due, func(item ledger.ItemID, body []byte) error {
		var cached struct{ Digest string }
		err := json.Unmarshal(body, &cached)
		same[item] = today[item] != nil && cached.Digest == digestOf(today[item])
		return err
	})
	if err != nil {
		return err
	}
	return s.Book.UpdateCopy(func(t *book.Tx) error {
		for _, item := range due {
			if same[item] {
				t.ConfirmSummary(item, size)
			} else {
				t.OutdateSummaries(item)
			}
		}
		return nil
	})
}
