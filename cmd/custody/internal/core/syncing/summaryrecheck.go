package syncing

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// Some changes to a summary are not announced: no node reports late news for goods that are only offered.
// Each sync therefore compares a few cached summaries with freshly signed summaries.
const (
	rechecksPerSync = 200
	// A process may recheck recheckBurst summaries at once, and after that one summary per recheckPause.
	recheckPause = time.Second
	recheckBurst = 1_000
	// summaryExpiry is the lifetime of a cached summary that may change unannounced.
	summaryExpiry = 24 * time.Hour
)

// changesUnannounced reports whether a summary may change without a new entry on its item: the goods come from a lot,
// were sold outside the ledger, or have a document that may expire.
func changesUnannounced(s *summary.Summary) bool {
	mayChange := func(p summary.Part) bool { return p.Derived || len(p.Documents) > 0 }
	return s.SoldOutside() || slices.ContainsFunc(s.Parts, mayChange)
}

func digestOf(s *signed.Summary) string { return business.Digest(book.JSONText(s.Body)) }

// recheckSummaries marks the cached summaries as stale that differ from the nodes' current summaries. Without items,
// it checks the summaries that were checked longest ago. The caller holds s.summarizing.
func (s *Syncer) recheckSummaries(ctx context.Context, items []ledger.ItemID) error {
	// Choose the summaries, within the rate limit. While nodes report late news, only offered goods need a recheck.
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

	// Fetch the current summaries. If that fails under confidential trade, the missing summaries become stale. On an
	// open ledger they are kept, because reading the items' entries instead would show nothing new.
	var today map[ledger.ItemID]*signed.Summary
	err = records.AwaitNews(ctx, s.Book, s.Client, func(ctx context.Context) (err error) {
		today, err = s.Client.Summaries(ctx, due...)
		return err
	})
	if err != nil {
		if from, _ := s.Client.Confidential(ctx); from == 0 || ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return s.confirmSummaries(due, today, size)
}

// confirmSummaries compares the cached summaries of the due items with today's. It confirms equal summaries as of a
// ledger size, and marks the others as stale.
func (s *Syncer) confirmSummaries(due []ledger.ItemID, today map[ledger.ItemID]*signed.Summary, size uint64) error {
	same := map[ledger.ItemID]bool{}
	err := s.Book.Summaries(due, func(item ledger.ItemID, body []byte) error {
		var cached struct{ Digest string }
		if err := json.Unmarshal(body, &cached); err != nil {
			return err
		}
		same[item] = today[item] != nil && cached.Digest == digestOf(today[item])
		return nil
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
